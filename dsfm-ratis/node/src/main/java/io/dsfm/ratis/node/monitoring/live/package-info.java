/**
 * The live page, which shows the whole group in a browser from any node. It polls the other nodes as a client, only
 * while a browser is connected, and knows nothing of Raft.
 */
@NullMarked
package io.dsfm.ratis.node.monitoring.live;

import org.jspecify.annotations.NullMarked;
