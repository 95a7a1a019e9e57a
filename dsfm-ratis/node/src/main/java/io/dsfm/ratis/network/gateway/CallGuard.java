package io.dsfm.ratis.network.gateway;

import static java.util.Objects.requireNonNull;

import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.config.Tokens;
import io.dsfm.ratis.network.access.CallerPolicy;
import io.dsfm.ratis.network.access.MethodGuard;
import io.dsfm.ratis.proto.Query;
import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.RefusalReason;
import io.dsfm.ratis.tls.Caller;
import io.dsfm.ratis.wire.Delegation;
import io.dsfm.ratis.wire.Envelopes;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Checks the voucher, the method and the idempotency key of each input and query on one connection.
 *
 * <p>Threading: the connection's event loop.
 */
final class CallGuard implements SubmitGate.Guard {

    private final NodeService node;
    private final AccessGuard guard;
    private final Denials denials;
    private final @Nullable CallerPolicy callers;
    private final @Nullable ReservedGuard reserved;

    CallGuard(NodeService node, AccessGuard guard, Denials denials) {
        this.node = node;
        this.guard = guard;
        this.denials = denials;
        callers = node.callers();
        reserved = callers == null ? null : new ReservedGuard(node, callers, guard, denials);
    }

    /** Sets the client's identity. Called before any request is checked. */
    void admit(Caller client) {
        guard.admit(client, callers != null && callers.isPeer(client));
    }

    @Override
    public @Nullable Refusal check(SubmitReader request) {
        if (request.skip()) {
            return null;
        }
        Refusal.Builder refusal = isReserved(request) ? checkReserved(request) : checkOrdinary(request);
        return refusal == null ? null : addressed(refusal, request);
    }

    private static Refusal addressed(Refusal.Builder refusal, SubmitReader request) {
        return refusal.setClientId(request.clientId())
                .setRequestNumber(request.requestNumber())
                .build();
    }

    private boolean isReserved(SubmitReader request) {
        return request.hasReservedName() && node.methodGuard().isService();
    }

    private Refusal.@Nullable Builder checkReserved(SubmitReader request) {
        // The stored result of a key would be returned in place of the protocol's answer.
        return request.hasKey()
                ? refusal(RefusalReason.INVALID, "an input with a reserved name cannot have an idempotency key")
                : requireNonNull(reserved).checkInput(request);
    }

    private Refusal.@Nullable Builder checkOrdinary(SubmitReader request) {
        Refusal.Builder refusal = checkCaller(request);
        if (refusal == null && request.hasKey()) {
            refusal = checkKey(request);
        }
        if (refusal == null) {
            refusal = node.refusalOfShard();
        }
        return refusal == null ? node.refusalForHeap(request, guard.caller()) : refusal;
    }

    /**
     * Completes the refusal of a request that follows a refused one. If a full heap or its voucher would refuse it too, the
     * client can then fail all such requests in its window at once, instead of one per round trip.
     */
    @Override
    public Refusal explain(SubmitReader request, Refusal predecessorRefused) {
        boolean isForAnother = request.hasVoucher() && !request.skip() && !isReserved(request);
        Refusal.Builder denial = isForAnother ? checkVoucher(request.voucher(), Right.SUBMIT, request.input()) : null;
        if (denial != null && denial.getMethodDenied()) {
            return addressed(denial, request);
        }
        // The refusal must not reveal whether another caller's key exists.
        boolean mayLookUp = denial == null && (!request.hasKey() || checkKey(request) == null);
        // Most reserved inputs are admitted while a heap is full.
        Refusal.Builder full = mayLookUp && !isReserved(request) ? node.refusalForHeap(request, guard.caller()) : null;
        return full == null || !full.getHeapFull()
                ? predecessorRefused
                : full.mergeFrom(predecessorRefused).build();
    }

    @Nullable
    Refusal check(Query query) {
        ByteBuffer call = query.getQuery().asReadOnlyByteBuffer();
        Refusal.Builder refusal =
                Envelopes.isReserved(call) && node.methodGuard().isService()
                        ? requireNonNull(reserved).checkQuery(call, query.getVoucher())
                        : checkOrdinary(call, query.getVoucher());
        return refusal == null
                ? null
                : refusal.setCorrelationId(query.getCorrelationId()).build();
    }

    private Refusal.@Nullable Builder checkOrdinary(ByteBuffer query, String voucher) {
        boolean isForOthers = guard.isPeer() && !voucher.isEmpty();
        if (!isForOthers && !guard.caller().may(Right.QUERY)) {
            return guard.lacks(Right.QUERY);
        }
        Refusal.Builder refusal = voucher.isEmpty()
                ? checkMethod(guard.caller(), Right.QUERY, query)
                : checkVoucher(voucher, Right.QUERY, query);
        if (refusal == null && voucher.isEmpty()) {
            refusal = node.refusalOfIdentity(guard.caller());
        }
        return refusal == null ? node.refusalOfShard() : refusal;
    }

    private Refusal.@Nullable Builder checkCaller(SubmitReader request) {
        Refusal.Builder refusal = null;
        if (request.hasVoucher()) {
            refusal = checkVoucher(request.voucher(), Right.SUBMIT, request.input());
        } else if (guard.isPeer() && !guard.caller().may(Right.SUBMIT)) {
            refusal = guard.lacks(Right.SUBMIT);
        } else if (node.methodGuard().checksInputsOf(guard.caller())) {
            refusal = checkMethod(guard.caller(), Right.SUBMIT, request.input());
        }
        boolean hasCaller =
                request.hasVoucher() || !node.identityOf(guard.caller()).isEmpty();
        return refusal == null && hasCaller ? node.refusalOfCallers() : refusal;
    }

    private Refusal.@Nullable Builder checkVoucher(String voucher, Right right, ByteBuffer call) {
        if (Delegation.isVoucher(voucher)) {
            return checkDelegated(Delegation.caller(voucher), right, call);
        }
        return isOwn(voucher) ? null : checkShardVoucher(voucher, right, call);
    }

    /** A delegated call needs the permissions of both the gateway and the caller that it names. */
    private Refusal.@Nullable Builder checkDelegated(String name, Right right, ByteBuffer call) {
        Caller gateway = guard.caller();
        if (callers == null
                || !gateway.mayActFor(name)
                || !callers.ofDelegated(name).mayReceive()) {
            return refusalOfCall(denials.add(gateway, Right.DELEGATE, whyNotFor(gateway, name)))
                    .setMissingRight(Denials.missing(Right.DELEGATE));
        }
        Refusal.Builder refusal = checkShared(gateway, right, call);
        return refusal == null ? checkShared(callers.ofDelegated(name), right, call) : refusal;
    }

    private static String whyNotFor(Caller gateway, String name) {
        String problem = Delegation.problem(name);
        if (problem != null) {
            return problem;
        }
        String client = gateway.description().isEmpty() ? "" : gateway.description() + ", ";
        return "the right 'delegate' is missing for this caller: " + client + "onBehalfOf=" + name
                + "; under 'permissions', the nodes' configuration must match the caller in the client's 'for', and give"
                + " the caller rights of its own";
    }

    /** Whether a node of this group has made the voucher, and so has authorized the call. */
    private boolean isOwn(String voucher) {
        return guard.caller().keyOwner().isEmpty() && node.isGenuine(voucher);
    }

    /** The refusal of a voucher is temporary, because a restarted node's first call can overtake its handshake. */
    private Refusal.@Nullable Builder checkShardVoucher(String voucher, Right right, ByteBuffer call) {
        Caller original = callers == null ? null : callers.ofShardVoucher(guard.caller(), voucher);
        if (original == null) {
            return refusal(RefusalReason.BUSY, "only a node that is connected to this one may name a caller");
        }
        return checkShared(original, right, call);
    }

    /** Checks a call in a session that many callers share. The usual refusal for a missing right would end that session. */
    private Refusal.@Nullable Builder checkShared(Caller caller, Right right, ByteBuffer call) {
        return caller.may(right) ? checkMethod(caller, right, call) : refusalOfCall(denials.add(caller, right));
    }

    /** Returns a denial that does not affect the client's other requests. */
    private static Refusal.Builder refusalOfCall(String detail) {
        return Refusal.newBuilder()
                .setReason(RefusalReason.INVALID)
                .setDetail(detail)
                .setMethodDenied(true);
    }

    private Refusal.@Nullable Builder checkMethod(Caller caller, Right right, ByteBuffer call) {
        return refusalOfMethod(node, denials, caller, node.methodGuard().denial(caller, right, call));
    }

    /** Records and returns a denial. Without one, a restricted caller still waits until the permissions are checked. */
    static Refusal.@Nullable Builder refusalOfMethod(
            NodeService node, Denials denials, Caller caller, MethodGuard.@Nullable Denial denial) {
        if (denial != null) {
            return refusalOfCall(denials.add(caller, denial.right(), denial.message()));
        }
        return caller.methods() == null
                ? null
                : refusal(RefusalReason.BUSY, node.methodGuard().pending());
    }

    private Refusal.@Nullable Builder checkKey(SubmitReader request) {
        String owner = request.keyOwner();
        String voucher = request.voucher();
        boolean isDelegated = Delegation.isVoucher(voucher);
        String own = isDelegated ? Delegation.caller(voucher) : guard.caller().keyOwner();
        boolean isOfAnotherToken = owner.startsWith(Tokens.PREFIX) && !owner.equals(own);
        if (isOfAnotherToken && !request.hasVoucher() && node.hasCallers()) {
            return refusal(RefusalReason.INVALID, "the idempotency keys of a token can be used only with that token");
        }
        boolean namesAnotherOwner = !owner.isEmpty() && !owner.equals(own);
        boolean mayUseAnyKey = own.isEmpty() || (!isDelegated && isFromShard(request));
        if (namesAnotherOwner && !mayUseAnyKey) {
            return refusal(
                    RefusalReason.INVALID,
                    "only a node's certificate may use the idempotency keys of another caller: name=" + own);
        }
        return refusal(RefusalReason.KEYS_UNSUPPORTED, node.whyNoKeys());
    }

    private boolean isFromShard(SubmitReader request) {
        return request.hasVoucher() && callers != null && callers.groups().isShard(guard.caller());
    }

    /** Returns null if there is no {@code detail}, and so nothing to refuse. */
    private static Refusal.@Nullable Builder refusal(RefusalReason reason, @Nullable String detail) {
        return detail == null ? null : Refusal.newBuilder().setReason(reason).setDetail(detail);
    }
}
