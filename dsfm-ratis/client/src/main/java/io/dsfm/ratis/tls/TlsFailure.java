package io.dsfm.ratis.tls;

import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.nio.channels.ClosedChannelException;
import java.security.SignatureException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Explains TLS failures in plain words. The caller adds who the peer is. */
public final class TlsFailure {

    private static final String ALERT = "Received fatal alert: ";
    private static final int DEPTH_MAX = 10;

    private TlsFailure() {}

    /** Whether the failure was caused by TLS. */
    public static boolean isTls(Throwable thrown) {
        return find(thrown, SSLException.class) != null;
    }

    /** Whether the peer simply closed the connection. */
    public static boolean isClosed(Throwable thrown) {
        return find(thrown, ClosedChannelException.class) != null;
    }

    /** Whether the peer sent something other than TLS. A closed connection does not count. */
    public static boolean isWithoutTls(Throwable thrown) {
        return find(thrown, NotSslRecordException.class) != null;
    }

    /** Describes the failure in one sentence. */
    public static String describe(Throwable thrown) {
        if (find(thrown, NotSslRecordException.class) != null) {
            return "the peer does not use TLS";
        }
        if (find(thrown, SslHandshakeTimeoutException.class) != null) {
            return "the TLS handshake timed out";
        }
        if (find(thrown, CertificateExpiredException.class) != null) {
            return "the peer's certificate has expired (" + detail(thrown) + ")";
        }
        if (find(thrown, CertificateNotYetValidException.class) != null) {
            return "the peer's certificate is not valid yet (" + detail(thrown) + ")";
        }
        if (find(thrown, CertPathBuilderException.class) != null) {
            return "the peer's certificate is not signed by a trusted CA";
        }
        if (find(thrown, SignatureException.class) != null) {
            return "the peer's certificate is signed by a CA with a trusted name but a different key";
        }
        if (find(thrown, CertificateException.class) != null) {
            return "the peer's certificate was rejected: " + detail(thrown);
        }
        Throwable failure = find(thrown, SSLException.class);
        String message = failure == null ? "" : String.valueOf(failure.getMessage());
        int alert = message.indexOf(ALERT);
        if (alert >= 0) {
            return ofAlert(message.substring(alert + ALERT.length()));
        }
        if (isClosed(thrown)) {
            return "the connection was closed during the TLS handshake";
        }
        if (message.contains("Empty client certificate chain")) { // newer JDKs prefix the alert's name
            return "the peer presented no trusted certificate";
        }
        return "TLS failed: " + detail(thrown);
    }

    /** Describes why this side's own certificate chain was rejected. */
    static String ofChain(CertificateException refused) {
        return find(refused, CertPathBuilderException.class) == null
                ? detail(refused)
                : "it is not signed by a trusted CA";
    }

    /** Explains a TLS alert, which is all that the peer reports. */
    private static String ofAlert(String alert) {
        String name = alert.strip().toLowerCase(Locale.ROOT);
        String meaning = switch (name) {
            case "certificate_required", "bad_certificate" ->
                "it requires a trusted certificate, and this side has none";
            case "certificate_unknown", "unknown_ca" ->
                "it rejected this side's certificate (untrusted CA, wrong name, or not currently valid)";
            case "certificate_expired" -> "this side's certificate has expired according to the peer's clock";
            case "protocol_version" -> "it does not support TLS 1.3";
            case "handshake_failure" -> "it has no algorithm in common with this side";
            default -> "no further details";
        };
        return "the peer aborted the TLS handshake: " + meaning + " (alert " + name + ")";
    }

    private static String detail(Throwable thrown) {
        Throwable deepest = causes(thrown).reduce(thrown, (outer, cause) -> cause);
        return deepest instanceof DecoderException ? deepest.toString() : String.valueOf(deepest.getMessage());
    }

    private static @Nullable Throwable find(Throwable thrown, Class<? extends Throwable> kind) {
        return causes(thrown).filter(kind::isInstance).findFirst().orElse(null);
    }

    private static Stream<Throwable> causes(Throwable thrown) {
        return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause).limit(DEPTH_MAX);
    }
}
