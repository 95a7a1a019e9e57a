/** Aeron Cluster as a system under test in the peer benchmark. */
@NullMarked
package io.dsfm.ratis.peers.aeron;

import org.jspecify.annotations.NullMarked;
