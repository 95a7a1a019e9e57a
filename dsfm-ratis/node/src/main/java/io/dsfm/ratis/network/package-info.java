/**
 * A node's ports: for clients, for the other nodes, for HTTP and for the API port, and who may use them. It knows
 * nothing of Raft or execution.
 */
@NullMarked
package io.dsfm.ratis.network;

import org.jspecify.annotations.NullMarked;
