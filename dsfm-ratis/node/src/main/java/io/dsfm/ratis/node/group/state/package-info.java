/**
 * Compares state digests among all instances of the group, and blames by majority. It never judges outputs, and does not know
 * how snapshots are written.
 */
@NullMarked
package io.dsfm.ratis.node.group.state;

import org.jspecify.annotations.NullMarked;
