/**
 * The peer network over TCP. Each node opens one connection to every other node for its requests and one-way messages;
 * replies return on the same connection. Independent of Raft.
 */
@NullMarked
package io.dsfm.ratis.network.peer;

import org.jspecify.annotations.NullMarked;
