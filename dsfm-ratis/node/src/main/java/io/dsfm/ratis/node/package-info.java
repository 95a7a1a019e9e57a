/**
 * The running node. {@link io.dsfm.ratis.node.DsfmNode} starts and stops it, and {@code NodeParts} creates one
 * assembly per concern, such as {@code GroupParts}, from the components in the subpackages.
 * {@code NodeEvents} receives the Raft replica's events, and {@code NodeBackend}
 * routes the clients' requests. This package only wires; {@code ArchitectureTest} lists the subpackages in the order in
 * which they may use each other.
 */
@NullMarked
package io.dsfm.ratis.node;

import org.jspecify.annotations.NullMarked;
