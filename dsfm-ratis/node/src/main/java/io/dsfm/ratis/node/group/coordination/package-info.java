/**
 * Connects recovery, joining, membership and elections: the messages that nodes exchange in addition to Raft's, and
 * the periodic tick that drives those packages.
 */
@NullMarked
package io.dsfm.ratis.node.group.coordination;

import org.jspecify.annotations.NullMarked;
