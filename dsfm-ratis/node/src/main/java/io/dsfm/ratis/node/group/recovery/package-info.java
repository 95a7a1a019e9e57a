/**
 * Recovery after an unclean shutdown. At release levels {@code covered} and {@code local} a node acknowledges entries
 * before it fsyncs them, so a crash can lose entries that a quorum counted on. This package records what the node
 * acknowledged and whether it shut down cleanly, and restricts its votes until it has those entries again.
 */
@NullMarked
package io.dsfm.ratis.node.group.recovery;

import org.jspecify.annotations.NullMarked;
