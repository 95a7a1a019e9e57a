package io.dsfm.ratis.api.call;

import io.grpc.Status;

/** A call was refused before it was forwarded, so it was not executed. Has no stack trace, because callers cause it. */
public final class Refusal extends Exception {

    private static final long serialVersionUID = 1;
    private static final int QUOTED_CHARS_MAX = 80;

    private final transient Answer answer;
    private final int httpStatus;

    public Refusal(Status.Code code, String message) {
        this(Answer.notExecuted(code, message), 0);
    }

    private Refusal(Answer answer, int httpStatus) {
        super(answer.message(), null, false, false);
        this.answer = answer;
        this.httpStatus = httpStatus;
    }

    /** Returns the refusal of a request that no retry can get past a size limit. */
    public static Refusal tooLarge(String message) {
        return new Refusal(Answer.tooLarge(message), 0);
    }

    public static Refusal invalid(String message) {
        return new Refusal(Status.Code.INVALID_ARGUMENT, message);
    }

    public static Refusal invalidHeader(String name, String value, String accepted) {
        return invalid("invalid header: " + name + "=" + quote(value) + ", accepted: " + accepted);
    }

    public Refusal withHttpStatus(int status) {
        return new Refusal(answer, status);
    }

    /** Returns an HTTP status that is more specific than the code's, or 0. */
    public int httpStatus() {
        return httpStatus;
    }

    public Answer answer() {
        return answer;
    }

    /** Quotes a caller's text for a message. Long text is cut off, so that the message fits into a trailer. */
    public static String quote(String text) {
        if (text.codePointCount(0, text.length()) <= QUOTED_CHARS_MAX) {
            return '"' + text + '"';
        }
        return '"' + text.substring(0, text.offsetByCodePoints(0, QUOTED_CHARS_MAX)) + "\"...";
    }
}
