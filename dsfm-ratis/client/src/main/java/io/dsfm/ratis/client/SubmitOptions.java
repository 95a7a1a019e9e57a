package io.dsfm.ratis.client;

import static java.util.Objects.requireNonNull;

import io.dsfm.ratis.wire.Delegation;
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
 * @param caller the name that the key belongs to; empty for the input's caller. It does not change the input's caller,
 *     as {@link #onBehalfOf} does. Where clients have certificates, only a node may name another owner
 * @param voucher Internal: how a node or {@link #onBehalfOf} names the caller of a forwarded call; otherwise empty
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
     * @throws IllegalArgumentException if either is malformed, or the key would not belong to the caller of
     *     {@link #onBehalfOf}
     */
    public SubmitOptions {
        requireNonNull(caller, "caller");
        String problem = idempotencyKey == null ? null : IdempotencyKeys.problem(idempotencyKey, caller);
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
        if (Delegation.isVoucher(voucher) && !caller.isEmpty() && !caller.equals(Delegation.caller(voucher))) {
            throw new IllegalArgumentException("a key belongs to the caller on whose behalf it is used: onBehalfOf="
                    + Delegation.caller(voucher) + ", withCaller=" + caller + "; remove withCaller");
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

    /**
     * Returns a copy whose idempotency key belongs to this name. <b>This only names the key's owner.</b> The state machine
     * still sees this client as the caller, and without a key the name is ignored, with a warning. To act for another caller, use
     * {@link #onBehalfOf}.
     */
    public SubmitOptions withCaller(String value) {
        return new SubmitOptions(release, deadline, idempotencyKey, value, voucher);
    }

    /**
     * Returns a copy for a gateway that acts for another caller. The state machine sees that name as the input's caller,
     * and the idempotency key belongs to it.
     *
     * <p>The client needs the right {@code delegate} for the name, and both must be permitted to make the call. Otherwise
     * this input alone fails with a {@link NotPermittedException}. A leader that is too old for delegation gets no such
     * input, which fails with a {@link RefusedException}.
     *
     * @param name the name in the caller's certificate, or {@code token:} and its subject
     * @throws IllegalArgumentException if the name is malformed, or is that of a node or a group
     */
    public SubmitOptions onBehalfOf(String name) {
        return new SubmitOptions(release, deadline, idempotencyKey, caller, Delegation.voucher(name));
    }
}
