/**
 * The node. {@link io.dsfm.ratis.node.DsfmNode} starts and stops it, and {@code NodeParts} assembles its components
 * from the subpackages. {@code NodeEvents} receives the Raft replica's events, and {@code NodeBackend}
 * serves the client port. The subpackages form layers, from {@code input} at the top to {@code log} at the bottom;
 * {@code ArchitectureTest} lists and enforces them.
 */
@NullMarked
package io.dsfm.ratis.node;

import org.jspecify.annotations.NullMarked;
