/**
 * Sends the messages of {@code peer.proto}, and converts the values that several of them share. Knows nothing of sockets
 * or of the protocols that use the messages.
 */
@NullMarked
package io.dsfm.ratis.network.message;

import org.jspecify.annotations.NullMarked;
