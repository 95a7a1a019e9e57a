package io.dsfm.ratis.wire;

import io.netty.channel.ConnectTimeoutException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;

/** Describes a failed connection attempt in plain words. The caller adds the address. */
public final class ConnectFailure {

    private ConnectFailure() {}

    /** Returns the reason, starting with "cannot connect". */
    public static String describe(Throwable cause) {
        if (cause instanceof UnknownHostException || cause instanceof UnresolvedAddressException) {
            return "cannot connect: unknown host";
        }
        if (cause instanceof ConnectTimeoutException) {
            return "cannot connect: timed out";
        }
        String message = String.valueOf(cause.getMessage());
        if (cause instanceof ConnectException && message.contains("Connection refused")) {
            return "cannot connect: connection refused";
        }
        return "cannot connect: " + message;
    }
}
