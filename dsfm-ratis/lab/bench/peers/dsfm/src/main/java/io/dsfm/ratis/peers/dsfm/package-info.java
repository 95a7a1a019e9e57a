/** DSFM as a system under test in the peer benchmark. */
@NullMarked
package io.dsfm.ratis.peers.dsfm;

import org.jspecify.annotations.NullMarked;
