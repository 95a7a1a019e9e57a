package io.dsfm.service.client;

import io.dsfm.ratis.client.Result;
import io.dsfm.service.Code;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The service rejected a call, which therefore changed nothing. A command still uses up its request number. */
@SuppressWarnings("OverrideThrowableToString") // The message must stay as it was given, without the code.
public final class RejectedException extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final String method;
    private final Code code;
    private final transient @Nullable Result result;

    RejectedException(String method, Code code, String message, @Nullable Result result) {
        super(message);
        this.method = method;
        this.code = code;
        this.result = result;
    }

    /** The name of the rpc; empty if the input was too malformed to name one. */
    public String method() {
        return method;
    }

    /** Why the call was rejected. */
    public Code code() {
        return code;
    }

    /** The result of the rejected command, with its request number and sequence. Empty for a query or a bare reply. */
    public Optional<Result> result() {
        return Optional.ofNullable(result);
    }

    @Override
    public String toString() {
        return getClass().getName() + ": " + method + ": " + code + ": " + getMessage();
    }
}
