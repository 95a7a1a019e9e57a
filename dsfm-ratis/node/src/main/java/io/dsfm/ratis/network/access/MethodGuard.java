package io.dsfm.ratis.network.access;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.tls.Caller;
import io.dsfm.ratis.wire.Envelopes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks the method in the envelope of a service's input or query. The method decides which right a call needs, and not
 * the route: a service also executes a query that arrives as an input.
 *
 * <p>Threading: thread-safe.
 */
public final class MethodGuard {

    /** The guard of a state machine that is not a service. */
    public static final MethodGuard NO_METHODS = new MethodGuard(() -> MethodSet.EMPTY, () -> null);

    private static final int NAME_TAG = 1 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;

    private final Supplier<MethodSet> known;
    private final Supplier<@Nullable String> pending;

    /** The right that a caller lacks for a method, and the message for the caller. */
    public record Denial(Right right, String message) {}

    /**
     * Creates a guard.
     *
     * @param known the methods of all versions that the node has
     * @param pending why the names in the permissions may still be wrong, or null
     */
    public MethodGuard(Supplier<MethodSet> known, Supplier<@Nullable String> pending) {
        this.known = known;
        this.pending = pending;
    }

    /** Returns why the node must refuse, for now, the callers whose rights depend on the method; or null. */
    public @Nullable String pending() {
        return pending.get();
    }

    /** Whether the state machine is a service. The inputs of any other are arbitrary bytes, without reserved names. */
    public boolean isService() {
        return !known.get().names().isEmpty();
    }

    /** Whether the method of an input can matter for a caller that may submit. */
    public boolean checksInputsOf(Caller caller) {
        if (caller.methods() != null) {
            return true;
        }
        // Without the right to query, the caller must not reach a service's query through an input.
        return !caller.may(Right.QUERY) && isService();
    }

    /** Returns why a caller that has the route's right may not make this call, or null if it may. */
    public @Nullable Denial denial(Caller caller, Right right, ByteBuffer call) {
        if (Envelopes.isReserved(call) && isService()) {
            return reserved(right);
        }
        if (caller.methods() == null && caller.may(Right.QUERY)) {
            return null;
        }
        String method = method(call);
        if (method == null) { // reaches no handler of a service
            return caller.methods() == null ? null : denial(caller, right, "the method is not permitted", "");
        }
        return denial(caller, right, method);
    }

    /** Returns why a caller may not call this method, or null if it may. */
    public @Nullable Denial denial(Caller caller, Right right, String method) {
        if (method.indexOf(Envelopes.RESERVED) == 0 && isService()) {
            return reserved(right);
        }
        if (!permits(caller, right, method)) {
            return denial(caller, right, "the method is not permitted", method);
        }
        return known.get().queries().contains(method) && !permits(caller, Right.QUERY, method)
                ? denial(caller, Right.QUERY, "the method is a query, so it needs the right 'query'", method)
                : null;
    }

    /**
     * Returns an input's method if this node does not know it and the caller may not run it as a query; otherwise null.
     * A follower must not forward such an input, because the leader may run a version that has the query.
     */
    public @Nullable String doubtfulMethod(Caller caller, ByteBuffer input) {
        String method = checksInputsOf(caller) ? method(input) : null;
        if (method == null || permits(caller, Right.QUERY, method)) {
            return null;
        }
        Set<String> names = known.get().names();
        return names.isEmpty() || names.contains(method) ? null : method;
    }

    private static Denial reserved(Right right) {
        return new Denial(right, "the method is not permitted: names that start with '$' are reserved");
    }

    private static boolean permits(Caller caller, Right right, String method) {
        return caller.may(right)
                && (caller.methods() == null || caller.methods().test(right, method));
    }

    private static Denial denial(Caller caller, Right right, String what, String method) {
        String name = caller.identity().isEmpty() ? caller.name() : caller.identity();
        return new Denial(
                right,
                what + ": method=" + (method.matches("\\w{1,512}") ? method : "(malformed)") + ", name="
                        + (name.isEmpty() ? "(anonymous)" : name)
                        + "; the nodes' configuration gives rights and methods under 'permissions'");
    }

    /** Returns the first name, or null if there is none. The service rejects an envelope with a second one. */
    private static @Nullable String method(ByteBuffer call) {
        CodedInputStream in = CodedInputStream.newInstance(call);
        try {
            while (true) {
                int tag = (int) in.readRawVarint64();
                if (tag == NAME_TAG) {
                    return in.readString();
                }
                if (WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_START_GROUP) {
                    return null;
                }
                boolean isSkipped = in.skipField(tag);
                if (!isSkipped) {
                    return null;
                }
            }
        } catch (IOException malformed) {
            return null;
        }
    }
}
