/** Apache Ratis as a system under test in the peer benchmark. */
@NullMarked
package io.dsfm.ratis.peers.ratis;

import org.jspecify.annotations.NullMarked;
