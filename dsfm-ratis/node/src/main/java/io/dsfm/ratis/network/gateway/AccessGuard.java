package io.dsfm.ratis.network.gateway;

import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.proto.ClientFrame;
import io.dsfm.ratis.proto.MissingRight;
import io.dsfm.ratis.proto.NodeFrame;
import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.RefusalReason;
import io.dsfm.ratis.proto.StreamEndReason;
import io.dsfm.ratis.proto.StreamEnded;
import io.dsfm.ratis.proto.StreamRecipient;
import io.dsfm.ratis.tls.Caller;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes the requests of one connection.
 *
 * <p>Threading: the connection's event loop, except for {@link #caller()}.
 */
final class AccessGuard {

    private static final String OWN_EVENTS_HINT =
            "; without 'follow', a client can subscribe only to its own events, which needs 'submit' or 'query',"
                    + " and a token or a client certificate";

    private final Denials denials;
    private volatile Caller caller = Caller.ANYBODY;
    /** Whether the client is another group's node. It submits and queries for others, so {@link CallGuard} checks the rights. */
    private boolean isPeer;

    AccessGuard(Denials denials) {
        this.denials = denials;
    }

    /** Sets the client's identity. Called before any request is checked. */
    void admit(Caller client) {
        admit(client, false);
    }

    void admit(Caller client, boolean isNodeOfPeer) {
        caller = client;
        isPeer = isNodeOfPeer;
    }

    boolean isPeer() {
        return isPeer;
    }

    Caller caller() {
        return caller;
    }

    boolean maySubmit() {
        return isPeer || caller.may(Right.SUBMIT);
    }

    /** Records that the client lacks a right, and returns the refusal. */
    Refusal.Builder lacks(Right right) {
        return Refusal.newBuilder()
                .setReason(RefusalReason.INVALID)
                .setDetail(denials.add(caller, right))
                .setMissingRight(Denials.missing(right));
    }

    /** Returns the right that a frame requires, or null for none. */
    private static @Nullable Right needed(ClientFrame frame) {
        return switch (frame.getKindCase()) {
            case OPEN_SESSION, SUBMIT, KEEP_ALIVE -> Right.SUBMIT;
            case QUERY -> Right.QUERY;
            case DEPLOY -> Right.DEPLOY;
            case INPUTS -> Right.INSPECT;
            case SUBSCRIBE -> frame.getSubscribe().getDelegated() ? Right.DELEGATE : Right.FOLLOW;
            case SNAPSHOT,
                    TRANSFER,
                    BACKUP,
                    MEMBER,
                    DIFFERENCES,
                    TRY_VERSION,
                    ACTIVATE,
                    BOOTSTRAP,
                    STOP_NOTICE,
                    SKIP,
                    DISPUTE,
                    DECIDE -> Right.ADMINISTER;
            // Every client may find the leader and read the status and schemas. Credit and unsubscribe apply to a
            // subscription that was already authorized.
            case HELLO, PING, STATUS, HISTORY, STREAM_CREDIT, UNSUBSCRIBE, KIND_NOT_SET -> null;
        };
    }

    /** Returns the frames that reject the request, or null if it is permitted. */
    @Nullable
    List<NodeFrame> refusal(ClientFrame frame) {
        Right needed = frame.getQuery().hasTables() ? Right.INSPECT : needed(frame);
        boolean isPartOfDeploy = frame.hasDifferences() || frame.hasTryVersion() || frame.hasActivate();
        boolean isAllowedAsDeploy = isPartOfDeploy && caller.may(Right.DEPLOY);
        boolean isForOthers = isPeer && needed == Right.SUBMIT;
        if (needed == null || isAllowedAsDeploy || isForOthers || isForOwnEvents(frame) || caller.may(needed)) {
            return null;
        }
        Refusal refusal = lacks(needed).build();
        if (frame.hasSubscribe()) {
            boolean needsHint = needed == Right.FOLLOW && frame.getSubscribe().hasRecipient();
            StreamEnded ended = StreamEnded.newBuilder()
                    .setSubscriptionId(frame.getSubscribe().getSubscriptionId())
                    .setReason(StreamEndReason.STREAM_INVALID)
                    .setResumeSequence(frame.getSubscribe().getFromSequence())
                    .setDetail(refusal.getDetail() + (needsHint ? OWN_EVENTS_HINT : ""))
                    .setMissingRight(refusal.getMissingRight())
                    .build();
            return List.of(NodeFrame.newBuilder().setStreamEnded(ended).build());
        }
        if (frame.hasSubmit()) {
            return frame.getSubmit().getRequestsList().stream()
                    .map(request -> refusal.toBuilder()
                            .setClientId(request.getClientId())
                            .setRequestNumber(request.getRequestNumber()))
                    .map(AccessGuard::frame)
                    .toList();
        }
        Long correlationId = correlationId(frame);
        return correlationId == null
                ? List.of()
                : List.of(frame(refusal.toBuilder().setCorrelationId(correlationId)));
    }

    /** Whether the frame subscribes to the events of the authenticated client itself. A client id proves nothing. */
    private boolean isForOwnEvents(ClientFrame frame) {
        StreamRecipient wanted = frame.getSubscribe().getRecipient();
        return frame.getSubscribe().hasRecipient()
                && !frame.getSubscribe().getDelegated()
                && caller.mayReceive()
                && resolve(wanted, caller).getCaller().equals(caller.identity());
    }

    /** Returns the recipient that a subscription names, or else the subscriber. */
    static StreamRecipient resolve(StreamRecipient wanted, Caller subscriber) {
        boolean isUnnamed = wanted.getCaller().isEmpty() && wanted.getClientId() == 0;
        return isUnnamed
                ? StreamRecipient.newBuilder().setCaller(subscriber.identity()).build()
                : wanted;
    }

    /** Returns the frame's correlation id, or null if this kind of frame has none. */
    static @Nullable Long correlationId(ClientFrame frame) {
        return switch (frame.getKindCase()) {
            case OPEN_SESSION -> frame.getOpenSession().getCorrelationId();
            case QUERY -> frame.getQuery().getCorrelationId();
            case INPUTS -> frame.getInputs().getCorrelationId();
            case STATUS -> frame.getStatus().getCorrelationId();
            case SNAPSHOT -> frame.getSnapshot().getCorrelationId();
            case TRANSFER -> frame.getTransfer().getCorrelationId();
            case BACKUP -> frame.getBackup().getCorrelationId();
            case MEMBER -> frame.getMember().getCorrelationId();
            case DIFFERENCES -> frame.getDifferences().getCorrelationId();
            case HISTORY -> frame.getHistory().getCorrelationId();
            case TRY_VERSION -> frame.getTryVersion().getCorrelationId();
            case DEPLOY -> frame.getDeploy().getCorrelationId();
            case ACTIVATE -> frame.getActivate().getCorrelationId();
            case BOOTSTRAP -> frame.getBootstrap().getCorrelationId();
            case STOP_NOTICE -> frame.getStopNotice().getCorrelationId();
            case DISPUTE -> frame.getDispute().getCorrelationId();
            case DECIDE -> frame.getDecide().getCorrelationId();
            case SKIP -> frame.getSkip().getCorrelationId();
            case PING -> frame.getPing().getCorrelationId();
            case HELLO, SUBMIT, KEEP_ALIVE, SUBSCRIBE, STREAM_CREDIT, UNSUBSCRIBE, KIND_NOT_SET -> null;
        };
    }

    private static NodeFrame frame(Refusal.Builder refusal) {
        return NodeFrame.newBuilder().setRefusal(refusal).build();
    }

    /** Records a denial that the node decided, such as the use of another client's id. */
    void onRefused(Refusal refusal) {
        if (refusal.getMissingRight() != MissingRight.MISSING_RIGHT_UNSPECIFIED) {
            denials.add(refusal.getMissingRight(), caller.name(), refusal.getDetail() + ", " + caller.description());
        }
    }
}
