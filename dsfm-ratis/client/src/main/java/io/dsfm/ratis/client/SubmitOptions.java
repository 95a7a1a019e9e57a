package io.dsfm.ratis.client;

import static java.util.Objects.requireNonNull;

import io.dsfm.ratis.wire.IdempotencyKeys;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The options of one submitted input. Start with {@link #DEFAULT}.
 *
 * @param release the release level, which applies if it is stricter than the group's; null for the group's
 * @param deadline how long to wait for the result; null for the client's default. Zero or less is refused
 * @param idempotencyKey 1 to 255 printable ASCII characters, or null. While the group retains the key, the same input
 *     under the same key gets the first result without being executed again, through any client of the same caller
 * @param caller the certificate name that the key belongs to; empty for this client's own. Where clients have
 *     certificates, only a node may name another caller
 * @param voucher Internal: how a node names the caller of a forwarded call; otherwise empty
 */
public record SubmitOptions(
        @Nullable Release release,
        @Nullable Duration deadline,
        @Nullable String idempotencyKey,
        String caller,
        String voucher) {

    /** The group's release level, the client's deadline, and no idempotency key. */
    public static final SubmitOptions DEFAULT = new SubmitOptions(null, null, null, "");

    /**
     * Checks the key and the caller.
     *
     * @throws IllegalArgumentException if either is malformed
     */
    public SubmitOptions {
        requireNonNull(caller, "caller");
        String problem = idempotencyKey == null ? null : IdempotencyKeys.problem(idempotencyKey, caller);
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
    }

    /** Creates the options of a client's own call. */
    public SubmitOptions(
            @Nullable Release release, @Nullable Duration deadline, @Nullable String idempotencyKey, String caller) {
        this(release, deadline, idempotencyKey, caller, "");
    }

    /** Returns a copy with this release level. */
    public SubmitOptions withRelease(@Nullable Release value) {
        return new SubmitOptions(value, deadline, idempotencyKey, caller, voucher);
    }

    /** Returns a copy with this deadline. */
    public SubmitOptions withDeadline(@Nullable Duration value) {
        return new SubmitOptions(release, value, idempotencyKey, caller, voucher);
    }

    /** Returns a copy with this idempotency key. */
    public SubmitOptions withIdempotencyKey(@Nullable String value) {
        return new SubmitOptions(release, deadline, value, caller, voucher);
    }

    /** Returns a copy whose key belongs to this caller. */
    public SubmitOptions withCaller(String value) {
        return new SubmitOptions(release, deadline, idempotencyKey, value, voucher);
    }
}
