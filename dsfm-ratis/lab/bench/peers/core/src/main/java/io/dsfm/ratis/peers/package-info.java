/** The peer benchmark: measures any {@link io.dsfm.ratis.peers.SystemUnderTest} with the same service and loads. */
@NullMarked
package io.dsfm.ratis.peers;

import org.jspecify.annotations.NullMarked;
