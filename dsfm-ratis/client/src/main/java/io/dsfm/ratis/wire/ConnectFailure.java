package io.dsfm.ratis.wire;

import io.netty.channel.ConnectTimeoutException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;

/** Tells why a connection attempt has failed. */
public final class ConnectFailure {

    /** Precedes the error number in the messages of Netty's native transport. The text after it is localized. */
    private static final String NATIVE_ERROR = "failed with error(";
    /** Linux's {@code ECONNREFUSED}. Netty's own constant cannot be read without the native library. */
    private static final String NATIVE_REFUSAL = NATIVE_ERROR + "-111)";

    private ConnectFailure() {}

    /**
     * Whether nothing listens at the address. The type of the exception does not tell: the native transport throws a
     * {@link ConnectException} for most errors, even if the peer has accepted the connection and then reset it.
     */
    public static boolean isRefused(Throwable cause) {
        if (!(cause instanceof ConnectException) || cause instanceof ConnectTimeoutException) {
            return false;
        }
        String message = String.valueOf(cause.getMessage());
        return !message.contains(NATIVE_ERROR) || message.contains(NATIVE_REFUSAL);
    }

    /** Returns the reason in plain words, starting with "cannot connect". The caller adds the address. */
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
