package io.dsfm.ratis.api.call;

import io.grpc.Status;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The unary methods that the port serves. They change when another version of the application is activated.
 *
 * <p>Threading: thread-safe.
 */
public interface Methods {

    /** Returns the method named {@code package.Service/Method}, or null if there is none. */
    @Nullable
    UnaryMethod find(String fullName);

    /** Returns the full names of all methods. */
    List<String> names();

    /** Returns the refusal of a call for which {@link #find} returned null. */
    default Refusal unknown(String fullName) {
        return new Refusal(
                Status.Code.UNIMPLEMENTED,
                "unknown method: " + Refusal.quote(fullName) + ", accepted: " + String.join(", ", names()));
    }

    /** Returns the command as the version that executed a log entry declares it; null if that is not another version. */
    default @Nullable UnaryMethod findAt(String fullName, long index) {
        return null;
    }

    /**
     * Returns a call's final answer. If the active version's schema is why the call was refused, and another version has
     * executed its idempotency key, it repeats the call with that version's method, which gets the first result.
     *
     * @param answer the answer under the active version
     * @param repeat runs on any thread, and must not block
     */
    default CompletableFuture<Answer> orFirstResult(
            Answer answer,
            String fullName,
            CallOptions options,
            Function<UnaryMethod, CompletableFuture<Answer>> repeat) {
        return CompletableFuture.completedFuture(answer);
    }

    default Tracing tracing() {
        return Tracing.OFF;
    }

    /** Counts a finished call in the port's metrics. Only {@link CallReporter} calls this. */
    default void onAnswered(Answer answer, long elapsedNanos) {}
}
