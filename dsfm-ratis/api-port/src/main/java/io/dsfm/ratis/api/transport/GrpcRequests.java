package io.dsfm.ratis.api.transport;

import com.google.common.net.PercentEscaper;
import io.dsfm.ratis.api.call.Refusal;
import io.dsfm.ratis.api.http.RequestHead;
import io.dsfm.ratis.api.http.RequestSize;
import io.grpc.Status;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Checks the wire format of gRPC requests. grpc-java would reject the same requests, but could not tell the caller that
 * they were not executed.
 */
final class GrpcRequests {

    /** A message's prefix: a flag for compression, and its length. */
    static final int PREFIX_BYTES = 5;

    static final String TIMEOUT_HEADER = "grpc-timeout";

    private static final String CONTENT_TYPE = "application/grpc";
    private static final Pattern TIMEOUT = Pattern.compile("([0-9]{1,8})([numSMH])");
    private static final long TIMEOUT_VALUE_MAX = 99_999_999;

    /** Leaves printable ASCII as it is, except for the percent sign. */
    private static final PercentEscaper MESSAGE = new PercentEscaper(" !\"#$&'()*+,-./:;<=>?@[\\]^_`{|}~", false);

    private GrpcRequests() {}

    static boolean isGrpc(RequestHead head) {
        String type = head.header("content-type");
        if (type == null || !head.method().equals("POST")) {
            return false;
        }
        int parameters = type.indexOf(';');
        String name = (parameters < 0 ? type : type.substring(0, parameters)).toLowerCase(Locale.ROOT);
        return name.equals(CONTENT_TYPE) || name.equals(CONTENT_TYPE + "+proto");
    }

    /** Whether the method is server reflection, the only one whose client sends a stream of messages. */
    static boolean isReflection(RequestHead head) {
        return head.target().startsWith("/grpc.reflection.");
    }

    /** Returns whether the request's messages may be compressed with gzip. */
    static boolean isGzip(RequestHead head) throws Refusal {
        String encoding = head.header("grpc-encoding");
        if (encoding != null && !encoding.equals("gzip") && !encoding.equals("identity")) {
            throw new Refusal(
                    Status.Code.UNIMPLEMENTED,
                    "unsupported grpc-encoding: " + Refusal.quote(encoding) + ", accepted: gzip, identity");
        }
        return "gzip".equals(encoding);
    }

    /** Returns the call's timeout, or {@code Long.MAX_VALUE} if it has none. */
    static long timeoutNanos(RequestHead head) throws Refusal {
        String timeout = head.header(TIMEOUT_HEADER);
        if (timeout == null) {
            return Long.MAX_VALUE;
        }
        Matcher parts = TIMEOUT.matcher(timeout);
        if (!parts.matches()) {
            throw Refusal.invalidHeader(TIMEOUT_HEADER, timeout, "a value such as 500m or 5S");
        }
        TimeUnit unit = switch (parts.group(2)) {
            case "n" -> TimeUnit.NANOSECONDS;
            case "u" -> TimeUnit.MICROSECONDS;
            case "m" -> TimeUnit.MILLISECONDS;
            case "S" -> TimeUnit.SECONDS;
            case "M" -> TimeUnit.MINUTES;
            default -> TimeUnit.HOURS;
        };
        return unit.toNanos(Long.parseLong(parts.group(1)));
    }

    /** Formats a timeout, or returns null if it is so long that the time to receive a request does not matter. */
    static @Nullable String formatTimeout(long nanos) {
        long millis = TimeUnit.NANOSECONDS.toMillis(nanos);
        return millis > TIMEOUT_VALUE_MAX ? null : millis + "m";
    }

    /** Checks a body that is still arriving, so that an oversized message is refused by its prefix. */
    static void checkPart(IncomingBody body, RequestSize size) throws Refusal {
        if (body.length() >= PREFIX_BYTES) {
            long declared = body.unsignedInt(1);
            size.require(declared);
            if (body.length() > PREFIX_BYTES + declared) {
                throw notOneMessage();
            }
        }
    }

    /** Returns a complete body that passed {@link #checkPart}, if it is one message that fits after decompression. */
    static byte[] take(IncomingBody body, RequestSize size, boolean isGzip) throws Refusal {
        if (body.length() < PREFIX_BYTES || body.length() != PREFIX_BYTES + body.unsignedInt(1)) {
            throw notOneMessage();
        }
        byte[] bytes = body.take();
        if (bytes[0] == 1 && isGzip) {
            size.gunzip(bytes, PREFIX_BYTES);
        } else if (bytes[0] != 0) {
            throw new Refusal(
                    Status.Code.INTERNAL, "the message is marked as compressed, but grpc-encoding is not gzip");
        }
        return bytes;
    }

    private static Refusal notOneMessage() {
        return new Refusal(Status.Code.INTERNAL, "the request must consist of exactly one complete gRPC message");
    }

    static Http2Headers trailers(Refusal refusal) {
        Http2Headers trailers = new DefaultHttp2Headers()
                .status("200")
                .set("content-type", CONTENT_TYPE)
                .set("grpc-accept-encoding", "gzip")
                .setInt("grpc-status", refusal.answer().code().value())
                .set("grpc-message", MESSAGE.escape(refusal.answer().message()));
        refusal.answer().forEachHeader(trailers::set);
        return trailers;
    }
}
