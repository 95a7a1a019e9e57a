package io.dsfm.ratis.api.method;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.dsfm.ratis.api.call.Refusal;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.network.access.MethodGuard;
import io.dsfm.ratis.network.api.ApiHost;
import io.dsfm.ratis.tls.Caller;
import io.dsfm.service.Rejection;
import io.dsfm.service.wire.Canonical;
import io.grpc.Status.Code;
import java.nio.ByteBuffer;

/** What a call must pass before it is forwarded. The leader trusts these checks. */
public final class Checks {

    private Checks() {}

    public static void requireRight(ApiHost host, Caller caller, Right right) throws Refusal {
        if (!caller.may(right)) {
            throw new Refusal(Code.PERMISSION_DENIED, host.deny(caller, right));
        }
    }

    /** Refuses an input or query that is too large, or whose method the caller may not call. */
    static void requireCall(ApiHost host, Caller caller, Right right, byte[] call) throws Refusal {
        requireSize(host, call.length);
        MethodGuard guard = host.methodGuard();
        MethodGuard.Denial denial = guard.denial(caller, right, ByteBuffer.wrap(call));
        if (denial != null) {
            host.onDenied(caller, denial.right(), denial.message());
            throw new Refusal(Code.PERMISSION_DENIED, denial.message());
        }
        String pending = caller.methods() == null ? null : guard.pending();
        if (pending != null) {
            throw new Refusal(Code.UNAVAILABLE, pending + "; retry on another node");
        }
    }

    /** Refuses an input that could be a query in a version that this node lacks, unless the caller may run it. */
    static void requireKnownMethod(ApiHost host, Caller caller, byte[] input) throws Refusal {
        String method = host.methodGuard().doubtfulMethod(caller, ByteBuffer.wrap(input));
        if (method != null) {
            String unknown = "unknown method: " + Refusal.quote(method);
            throw host.isSchemaInDoubt()
                    ? new Refusal(
                            Code.UNAVAILABLE,
                            "this node may not have reached the active version, retry on another node: " + unknown)
                    : new Refusal(Code.UNIMPLEMENTED, unknown);
        }
    }

    /** Refuses a request that makes an input or query of more than the group's limit. */
    static void requireSize(ApiHost host, int sizeBytes) throws Refusal {
        int limitBytes = host.config().limits().inputBytes();
        if (sizeBytes > limitBytes) {
            throw Refusal.tooLarge("request too large: inputBytes=" + sizeBytes
                    + ", accepted: up to limits.input-bytes=" + limitBytes);
        }
    }

    /** Returns the canonical encoding of a request, or refuses one that is malformed or nested too deeply. */
    static byte[] canonical(Message prototype, byte[] request) throws Refusal {
        try {
            return Canonical.request(prototype, request);
        } catch (Rejection e) {
            throw Refusal.invalid(String.valueOf(e.getMessage()));
        }
    }

    /** Parses a request of one of the port's own methods. */
    @SuppressWarnings("unchecked") // a message's parser returns the message's class
    public static <M extends Message> M parse(M prototype, byte[] request) throws Refusal {
        try {
            return (M) prototype.getParserForType().parseFrom(canonical(prototype, request));
        } catch (InvalidProtocolBufferException e) {
            throw Refusal.invalid(
                    "malformed " + prototype.getDescriptorForType().getFullName() + ": " + e.getMessage());
        }
    }
}
