package io.dsfm.ratis.client;

import io.dsfm.ratis.tls.TlsFailure;
import io.netty.handler.codec.DecoderException;

/** Describes link failures for error messages. The caller adds the address. */
final class LinkFailure {

    private LinkFailure() {}

    static String handshake(Throwable cause) {
        return "TLS handshake failed: " + TlsFailure.describe(cause);
    }

    /** Describes the failure of an established connection. */
    static String connected(Throwable cause, boolean isWelcomed) {
        if (TlsFailure.isTls(cause)) {
            return handshake(cause);
        }
        if (!isWelcomed && cause instanceof DecoderException) {
            return "the peer does not speak the client protocol: is this a node's raft-address instead of its client-address?";
        }
        return "connection failed: " + cause.getMessage();
    }
}
