package io.dsfm.ratis.api.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.ratis.api.call.Answer;
import io.dsfm.ratis.api.call.Fate;
import io.dsfm.service.text.JsonMessages;
import io.grpc.Status;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** A response of the Connect protocol. Its headers have lower-case names, and exclude those that frame the body. */
public record Response(int status, Map<String, String> headers, byte[] body) {

    private static final int NOT_FOUND = 404;
    static final int METHOD_NOT_ALLOWED = 405;
    static final int UNSUPPORTED_MEDIA_TYPE = 415;

    static Response success(Answer answer, String contentType, byte[] body) {
        return new Response(statusOf(answer), headersOf(answer, contentType), body);
    }

    /** Returns the response to a call that failed, with the HTTP status of its code. */
    public static Response error(Answer answer) {
        return error(answer, statusOf(answer));
    }

    /** Returns the response to a request for which HTTP has a more specific status than its code's. */
    public static Response error(Answer answer, int status) {
        String code = answer.code() == Status.Code.CANCELLED
                ? "canceled"
                : answer.code().name().toLowerCase(Locale.ROOT);
        String body = "{\"code\": \"" + code + "\", \"message\": " + JsonMessages.quote(answer.message()) + "}\n";
        Map<String, String> headers = headersOf(answer, ContentType.JSON);
        if (status == METHOD_NOT_ALLOWED) {
            headers.put("allow", "POST");
        } else if (answer.code() == Status.Code.UNAUTHENTICATED) {
            headers.put("www-authenticate", "Bearer");
        } else if (status == UNSUPPORTED_MEDIA_TYPE) {
            headers.put("accept-post", ContentType.JSON + ", " + ContentType.PROTO);
        }
        return new Response(status, headers, body.getBytes(UTF_8));
    }

    private static Map<String, String> headersOf(Answer answer, String contentType) {
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put("content-type", contentType);
        answer.forEachHeader(headers::put);
        return headers;
    }

    /** Like {@link #statusOf}, for a call whose head is valid. An unknown method is then the only refusal with its code. */
    static int statusOfCall(Answer answer) {
        boolean isUnknownMethod = answer.code() == Status.Code.UNIMPLEMENTED && answer.fate() == Fate.NOT_EXECUTED;
        return isUnknownMethod ? NOT_FOUND : statusOf(answer);
    }

    static int statusOf(Answer answer) {
        return switch (answer.code()) {
            case OK -> 200;
            case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> 400;
            case UNAUTHENTICATED -> 401;
            case PERMISSION_DENIED -> 403;
            case NOT_FOUND -> NOT_FOUND;
            case ALREADY_EXISTS, ABORTED -> 409;
            case RESOURCE_EXHAUSTED -> answer.isTooLarge() ? 413 : 429;
            case CANCELLED -> 499;
            case UNKNOWN, INTERNAL, DATA_LOSS -> 500;
            case UNIMPLEMENTED -> 501;
            case UNAVAILABLE -> 503;
            case DEADLINE_EXCEEDED -> 504;
        };
    }
}
