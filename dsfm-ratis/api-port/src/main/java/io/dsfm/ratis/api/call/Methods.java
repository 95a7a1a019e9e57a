package io.dsfm.ratis.api.call;

import io.grpc.Status;
import java.util.List;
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

    /** Counts a finished call in the port's metrics. A protocol reports each call once, including those it refuses. */
    default void onAnswered(Answer answer, long elapsedNanos) {}
}
