package io.dsfm.service;

import com.google.protobuf.Message;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * How a call that was {@linkplain Context#send(String, Message) sent} has ended: with a response, or with a rejection. A
 * rejected call has had no effect on the receiver.
 *
 * <p>Threading: immutable.
 *
 * @param <T> the type of the response
 */
public final class Outcome<T extends Message> {

    private final @Nullable T response;
    private final @Nullable Code code;
    private final String message;

    private Outcome(@Nullable T response, @Nullable Code code, String message) {
        this.response = response;
        this.code = code;
        this.message = message;
    }

    /** Returns the outcome of a call that has succeeded. */
    public static <T extends Message> Outcome<T> ok(T response) {
        return new Outcome<>(Objects.requireNonNull(response, "response"), null, "");
    }

    /** Returns the outcome of a call that was rejected. */
    public static <T extends Message> Outcome<T> rejected(Code code, String message) {
        return new Outcome<>(null, Objects.requireNonNull(code, "code"), Objects.requireNonNull(message, "message"));
    }

    /** Whether the call has succeeded. */
    public boolean isOk() {
        return code == null;
    }

    /**
     * Returns the response.
     *
     * @throws IllegalStateException if the call was rejected
     */
    public T response() {
        if (response == null) {
            throw new IllegalStateException("a rejected call has no response: " + this + "; check isOk() first");
        }
        return response;
    }

    /** Why the call was rejected, or null if it has succeeded. */
    public @Nullable Code code() {
        return code;
    }

    /** The rejection's message, or an empty string if the call has succeeded. */
    public String message() {
        return message;
    }

    @Override
    public String toString() {
        return code == null ? "OK" : code + ": " + message;
    }
}
