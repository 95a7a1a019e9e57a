package io.dsfm.ratis.api.json;

import io.dsfm.ratis.api.call.Admission;
import io.dsfm.ratis.api.call.Answer;
import io.dsfm.ratis.api.call.CallOptions;
import io.dsfm.ratis.api.call.CallReporter;
import io.dsfm.ratis.api.call.Methods;
import io.dsfm.ratis.api.call.Refusal;
import io.dsfm.ratis.api.call.UnaryMethod;
import io.dsfm.ratis.api.http.RequestHead;
import io.dsfm.ratis.api.http.RequestSize;
import io.dsfm.ratis.api.token.TokenAuthenticator;
import io.dsfm.ratis.api.token.TokenAuthenticator.Verdict;
import io.dsfm.ratis.tls.Caller;
import io.grpc.Status;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Checks the head of an HTTP request, so that a request that cannot succeed is refused before its body arrives.
 *
 * <p>Threading: thread-safe.
 * @param worker converts large messages, one at a time, so that they neither stall the event loop nor add up in memory
 * @param tokens null if the port takes no tokens
 */
public record JsonApi(
        Methods methods,
        Admission admission,
        RequestSize jsonSize,
        RequestSize protoSize,
        Executor worker,
        @Nullable TokenAuthenticator tokens) {

    private static final Pattern TIMEOUT = Pattern.compile("[0-9]{1,10}");

    /** Starts a call whose head has arrived. */
    public JsonCall begin(RequestHead head, Caller caller, CallReporter reporter) throws Refusal {
        head.requireNoWebPage();
        String name = methodName(head);
        CompletableFuture<Verdict> verdict = tokens == null
                ? null
                : tokens.authenticate(name, caller, head.headers().apply(TokenAuthenticator.HEADER));
        if (verdict != null && verdict.isDone() && verdict.join().refusal() != null) {
            throw verdict.join().refusal();
        }
        UnaryMethod method = methods.find(name);
        // The refusal lists the methods, so with tokens it waits for the verdict.
        if (method == null
                && tokens == null
                && head.headers().apply(CallOptions.KEY_HEADER).isEmpty()) {
            Refusal unknown = methods.unknown(name);
            throw unknown.withHttpStatus(Response.statusOfCall(unknown.answer()));
        }
        ContentType type = ContentType.parse(head.header("content-type"));
        String version = head.header("connect-protocol-version");
        if (version != null && !version.equals("1")) {
            throw Refusal.invalidHeader("connect-protocol-version", version, "1");
        }
        boolean isGzip = isGzip(head.header("content-encoding"));
        CallOptions options = CallOptions.parse(caller, head.headers(), timeout(head.header("connect-timeout-ms")))
                .withTrace(reporter.trace());
        JsonCall call = new JsonCall(this, head.connection(), name, method, type, isGzip, options, verdict, reporter);
        call.size().require(head.contentLength());
        return call;
    }

    /** Reports a request that is refused, and returns its response. */
    public Response refuse(Refusal refusal, CallReporter reporter) {
        Answer answer = refusal.answer();
        reporter.onAnswered(answer);
        return Response.error(answer, refusal.httpStatus() == 0 ? Response.statusOf(answer) : refusal.httpStatus());
    }

    private String methodName(RequestHead head) throws Refusal {
        if (!head.method().equals("POST")) {
            String paths = tokens == null ? String.join(", /", methods.names()) : "package.Service/Method";
            Refusal refusal = new Refusal(
                    Status.Code.UNIMPLEMENTED,
                    "unsupported HTTP method: " + Refusal.quote(head.method()) + ", accepted: POST with Content-Type: "
                            + ContentType.JSON + " to /" + paths);
            throw refusal.withHttpStatus(Response.METHOD_NOT_ALLOWED);
        }
        String target = head.target();
        if (target.indexOf('?') >= 0) { // ignoring it would run the call without the fields that the caller meant
            throw Refusal.invalid(
                    "unexpected query string: " + Refusal.quote(target) + "; send the fields in the body");
        }
        return head.rpcName();
    }

    private static boolean isGzip(@Nullable String encoding) throws Refusal {
        String name = encoding == null ? "" : encoding.toLowerCase(Locale.ROOT);
        return switch (name) {
            case "", "identity" -> false;
            case "gzip" -> true;
            default ->
                throw new Refusal(
                        Status.Code.UNIMPLEMENTED,
                        "unsupported Content-Encoding: " + Refusal.quote(name) + ", accepted: gzip, identity");
        };
    }

    private static @Nullable Duration timeout(@Nullable String millis) throws Refusal {
        if (millis == null) {
            return null;
        }
        if (!TIMEOUT.matcher(millis).matches()) {
            throw Refusal.invalidHeader("connect-timeout-ms", millis, "milliseconds, as up to 10 digits");
        }
        return Duration.ofMillis(Long.parseLong(millis));
    }
}
