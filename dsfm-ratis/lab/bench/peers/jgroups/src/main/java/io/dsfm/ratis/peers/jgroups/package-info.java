/** jgroups-raft as a system under test in the peer benchmark. */
@NullMarked
package io.dsfm.ratis.peers.jgroups;

import org.jspecify.annotations.NullMarked;
