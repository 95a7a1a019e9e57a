package io.dsfm.ratis.network.gateway;

import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.config.Tokens;
import io.dsfm.ratis.network.access.MethodGuard;
import io.dsfm.ratis.proto.Query;
import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.RefusalReason;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Checks the voucher, the method and the idempotency key of each input and query on one connection. */
record CallGuard(NodeService node, AccessGuard guard, Denials denials) implements SubmitGate.Guard {

    @Override
    public @Nullable Refusal check(SubmitReader request) {
        Refusal.Builder refusal = request.skip() ? null : checkCaller(request);
        if (refusal == null && request.hasKey()) {
            refusal = checkKey(request);
        }
        if (refusal == null) {
            refusal = node.refusalForHeap(request, guard.caller());
        }
        return refusal == null
                ? null
                : refusal.setClientId(request.clientId())
                        .setRequestNumber(request.requestNumber())
                        .build();
    }

    /**
     * Completes the refusal of a request that follows a refused one. If a full heap would refuse it too, the client can
     * then fail its whole window at once, instead of one request per round trip.
     */
    @Override
    public Refusal explain(SubmitReader request, Refusal predecessorRefused) {
        // The refusal must not reveal whether another caller's key exists.
        boolean mayLookUp = !request.hasKey() || checkKey(request) == null;
        Refusal.Builder full = mayLookUp ? node.refusalForHeap(request, guard.caller()) : null;
        return full == null || !full.getHeapFull()
                ? predecessorRefused
                : full.mergeFrom(predecessorRefused).build();
    }

    @Nullable
    Refusal check(Query query) {
        Refusal.Builder refusal = query.getVoucher().isEmpty()
                ? checkMethod(Right.QUERY, query.getQuery().asReadOnlyByteBuffer())
                : checkVoucher(query.getVoucher());
        return refusal == null
                ? null
                : refusal.setCorrelationId(query.getCorrelationId()).build();
    }

    private Refusal.@Nullable Builder checkCaller(SubmitReader request) {
        Refusal.Builder refusal = null;
        if (request.hasVoucher()) {
            refusal = checkVoucher(request.voucher());
        } else if (node.methodGuard().checksInputsOf(guard.caller())) {
            refusal = checkMethod(Right.SUBMIT, request.input());
        }
        boolean hasCaller = request.hasVoucher() || !guard.caller().identity().isEmpty();
        return refusal == null && hasCaller ? node.refusalOfCallers() : refusal;
    }

    /** The refusal is temporary, because a restarted node's first call can overtake its handshake. */
    private Refusal.@Nullable Builder checkVoucher(String voucher) {
        return guard.caller().keyOwner().isEmpty() && node.isGenuine(voucher)
                ? null
                : refusal(RefusalReason.BUSY, "only a node that is connected to this one may name a caller");
    }

    private Refusal.@Nullable Builder checkMethod(Right right, ByteBuffer call) {
        MethodGuard.Denial denial = node.methodGuard().denial(guard.caller(), right, call);
        if (denial != null) {
            return refusal(RefusalReason.INVALID, denials.add(guard.caller(), denial.right(), denial.message()))
                    .setMethodDenied(true);
        }
        return guard.caller().methods() == null
                ? null
                : refusal(RefusalReason.BUSY, node.methodGuard().pending());
    }

    private Refusal.@Nullable Builder checkKey(SubmitReader request) {
        String owner = request.keyOwner();
        String own = guard.caller().keyOwner();
        boolean isOfAnotherToken = owner.startsWith(Tokens.PREFIX) && !owner.equals(own);
        if (isOfAnotherToken && !request.hasVoucher() && node.hasCallers()) {
            return refusal(RefusalReason.INVALID, "the idempotency keys of a token can be used only with that token");
        }
        boolean namesAnotherOwner = !owner.isEmpty() && !owner.equals(own);
        boolean mayUseAnyKey = own.isEmpty();
        if (namesAnotherOwner && !mayUseAnyKey) {
            return refusal(
                    RefusalReason.INVALID,
                    "only a node's certificate may use the idempotency keys of another caller: name=" + own);
        }
        return refusal(RefusalReason.KEYS_UNSUPPORTED, node.whyNoKeys());
    }

    /** Returns null if there is no {@code detail}, and so nothing to refuse. */
    private static Refusal.@Nullable Builder refusal(RefusalReason reason, @Nullable String detail) {
        return detail == null ? null : Refusal.newBuilder().setReason(reason).setDetail(detail);
    }
}
