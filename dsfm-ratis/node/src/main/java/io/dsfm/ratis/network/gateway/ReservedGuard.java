package io.dsfm.ratis.network.gateway;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.network.access.CallerPolicy;
import io.dsfm.ratis.network.access.MethodGuard;
import io.dsfm.ratis.proto.Calls;
import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.RefusalReason;
import io.dsfm.ratis.tls.Caller;
import io.dsfm.ratis.wire.Envelopes;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes a service's inputs and queries with reserved names on one connection. The service trusts what they say.
 *
 * <pre>
 * $Found, $Open, $Reply   the group's own nodes, by their proof
 * $Call                   a node of the group that it names, whose permissions then apply to the called method
 * $Continue, $Resolve     the right 'administer'
 * $Outbox                 the right 'inspect', or the proof
 * $Describe               everybody
 * </pre>
 *
 * <p>A node's voucher for a caller is no proof, because that caller has chosen the bytes.
 *
 * <p>Threading: the connection's event loop.
 */
final class ReservedGuard {

    private final NodeService node;
    private final CallerPolicy callers;
    private final AccessGuard guard;
    private final Denials denials;

    /** The sender of the last accepted call, and its permissions. A connection rarely has more than one. */
    private String sender = "";

    private @Nullable Caller senderRights;

    ReservedGuard(NodeService node, CallerPolicy callers, AccessGuard guard, Denials denials) {
        this.node = node;
        this.callers = callers;
        this.guard = guard;
        this.denials = denials;
    }

    Refusal.@Nullable Builder checkQuery(ByteBuffer query, String voucher) {
        return switch (Envelopes.name(query)) {
            case "$Describe" -> null;
            case "$Outbox" -> voucher.isEmpty() ? requireRight(Right.INSPECT) : requireProof(voucher);
            default -> deny(Right.QUERY, "the name is reserved, and is no query");
        };
    }

    /** A full heap refuses only calls. Replies must pass, because they drain the backlog. */
    Refusal.@Nullable Builder checkInput(SubmitReader request) {
        String voucher = request.voucher();
        Refusal.Builder refusal = switch (Envelopes.name(request.input())) {
            case "$Found", "$Open", "$Reply" -> requireProof(voucher);
            case "$Call" -> checkCall(request, voucher);
            case "$Continue", "$Resolve" -> checkControl(voucher);
            default -> deny(Right.SUBMIT, "the name is reserved, and is no command");
        };
        return refusal == null ? node.refusalOfCalls() : refusal;
    }

    private Refusal.@Nullable Builder checkControl(String voucher) {
        Refusal.Builder refusal = voucher.isEmpty() ? requireRight(Right.ADMINISTER) : requireProof(voucher);
        return refusal == null ? node.refusalOfShard() : refusal;
    }

    private Refusal.@Nullable Builder checkCall(SubmitReader request, String voucher) {
        Calls.Call call = parse(Envelopes.body(request.input()));
        if (call == null) {
            return deny(Right.SUBMIT, "malformed call; accepted: the shortest encoding of a Call with a group's name");
        }
        Refusal.Builder refusal = voucher.isEmpty() ? checkSender(call) : requireProof(voucher);
        if (refusal == null) {
            refusal = node.refusalOfShard();
        }
        boolean runsMethod = call.getItem().getNumber() != 0 && call.getDenial().isEmpty();
        if (refusal != null || !runsMethod) {
            return refusal;
        }
        refusal = checkMethod(call.getFrom(), call.getItem().getMethod());
        return refusal == null ? node.refusalForHeap(request, guard.caller()) : refusal;
    }

    /** Returns null for an encoding that the service's parser could read differently, such as a repeated field. */
    private static Calls.@Nullable Call parse(byte[] body) {
        try {
            Calls.Call call = Calls.Call.parseFrom(body);
            boolean isPlain =
                    call.getSerializedSize() == body.length && hasOwnTypes(call) && hasOwnTypes(call.getItem());
            boolean hasNames = isName(call.getFrom()) && (call.getFromGroup().isEmpty() || isName(call.getFromGroup()));
            return isPlain && hasNames ? call : null;
        } catch (InvalidProtocolBufferException e) {
            return null;
        }
    }

    /** Protobuf keeps a known field with another wire type among the unknown ones. */
    private static boolean hasOwnTypes(Message message) {
        for (int number : message.getUnknownFields().asMap().keySet()) {
            if (message.getDescriptorForType().findFieldByNumber(number) != null) {
                return false;
            }
        }
        return true;
    }

    private static boolean isName(String text) {
        return NodeConfigReader.NAME.matcher(text).matches();
    }

    private Refusal.@Nullable Builder checkSender(Calls.Call call) {
        String why = callers.groups().whyNotSender(guard.caller(), call.getFrom(), call.getFromGroup());
        return why == null ? null : deny(Right.SUBMIT, why);
    }

    private Refusal.@Nullable Builder checkMethod(String from, String method) {
        if (senderRights == null || !sender.equals(from)) {
            sender = from;
            senderRights = callers.ofGroup(from);
        }
        MethodGuard.Denial denial = node.methodGuard().denial(senderRights, Right.SUBMIT, method);
        return CallGuard.refusalOfMethod(node, denials, senderRights, denial);
    }

    private Refusal.@Nullable Builder requireRight(Right right) {
        return guard.caller().may(right) ? null : guard.lacks(right);
    }

    private Refusal.@Nullable Builder requireProof(String voucher) {
        if (guard.caller().keyOwner().isEmpty() && callers.isProof(voucher)) {
            return null;
        }
        String why = "only the group's own nodes may use this reserved name";
        // A restarted node's first input can overtake its handshake, so an unknown proof is refused only for now.
        return CallerPolicy.looksLikeProof(voucher)
                ? Refusal.newBuilder().setReason(RefusalReason.BUSY).setDetail(why)
                : deny(Right.SUBMIT, why);
    }

    private Refusal.Builder deny(Right right, String why) {
        return Refusal.newBuilder().setReason(RefusalReason.INVALID).setDetail(denials.add(guard.caller(), right, why));
    }
}
