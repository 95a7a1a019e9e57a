/** SOFAJRaft as a system under test in the peer benchmark. */
@NullMarked
package io.dsfm.ratis.peers.jraft;

import org.jspecify.annotations.NullMarked;
