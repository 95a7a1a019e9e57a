/**
 * Translates between {@code peer.proto} and the encodings of versions up to 1.0, whose bytes must not change. No other
 * package knows those encodings.
 */
@NullMarked
package io.dsfm.ratis.network.legacy;

import org.jspecify.annotations.NullMarked;
