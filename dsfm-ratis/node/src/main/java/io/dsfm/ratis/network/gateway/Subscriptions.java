package io.dsfm.ratis.network.gateway;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.proto.ClientFrame;
import io.dsfm.ratis.proto.NodeFrame;
import io.dsfm.ratis.proto.StreamCredit;
import io.dsfm.ratis.proto.StreamEndReason;
import io.dsfm.ratis.proto.StreamEnded;
import io.dsfm.ratis.proto.StreamResults;
import io.dsfm.ratis.proto.Subscribe;
import io.dsfm.ratis.proto.Subscribed;
import io.dsfm.ratis.tls.Caller;
import java.util.HashSet;
import java.util.Set;

/**
 * One connection's subscriptions to the result stream.
 *
 * <p>Threading: the connection's event loop, except for the {@link StreamSink} methods, which any thread may call.
 *
 * <p>Invariants: there are at most {@link #SUBSCRIPTIONS_MAX}, and each one's credit is capped so that together they
 * fit the connection's send buffer.
 */
final class Subscriptions implements StreamSink {

    static final int SUBSCRIPTIONS_MAX = 16;

    private final GatewayContext gateway;
    private final ConnectionPublisher publisher;
    private final Connection connection;
    private final Set<Long> open = new HashSet<>();
    private volatile Caller subscriber = Caller.ANYBODY;

    Subscriptions(GatewayContext gateway, ConnectionPublisher publisher, Connection connection) {
        this.gateway = gateway;
        this.publisher = publisher;
        this.connection = connection;
    }

    /** Handles the frame, or returns false if it is not about a subscription. */
    boolean onFrame(ClientFrame frame) {
        switch (frame.getKindCase()) {
            case SUBSCRIBE -> onSubscribe(frame.getSubscribe());
            case STREAM_CREDIT -> onCredit(frame.getStreamCredit());
            case UNSUBSCRIBE -> {
                long id = frame.getUnsubscribe().getSubscriptionId();
                if (open.remove(id)) {
                    gateway.node().unsubscribe(id, this);
                }
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    void onClosed() {
        if (!open.isEmpty()) {
            open.clear();
            gateway.node().unsubscribe(this);
        }
    }

    private void onSubscribe(Subscribe subscribe) {
        long id = subscribe.getSubscriptionId();
        if (open.size() == SUBSCRIPTIONS_MAX || open.contains(id)) {
            boolean isDuplicate = open.contains(id);
            send(NodeFrame.newBuilder()
                    .setStreamEnded(StreamEnded.newBuilder()
                            .setSubscriptionId(id)
                            .setReason(isDuplicate ? StreamEndReason.STREAM_INVALID : StreamEndReason.STREAM_TOO_MANY)
                            .setResumeSequence(subscribe.getFromSequence())
                            .setDetail(
                                    isDuplicate
                                            ? "duplicate subscription id: subscriptionId=" + id
                                            : "too many subscriptions on one connection: accepted: "
                                                    + SUBSCRIPTIONS_MAX)));
            return;
        }
        open.add(id);
        subscriber = connection.caller();
        Subscribe.Builder granted = subscribe.toBuilder().setCreditBytes(bounded(subscribe.getCreditBytes()));
        if (subscribe.hasRecipient()) {
            granted.setRecipient(AccessGuard.resolve(subscribe.getRecipient(), subscriber));
        }
        gateway.node().subscribe(granted.build(), this);
    }

    private void onCredit(StreamCredit credit) {
        long id = credit.getSubscriptionId();
        if (open.contains(id)) {
            // Only the balance is capped. A result above the cap leaves a debt, which one grant must be able to repay.
            long bytes = credit.getCreditBytes();
            long granted = bytes < 0 ? Integer.MAX_VALUE : Math.min(bytes, Integer.MAX_VALUE);
            gateway.node().credit(id, granted, creditMax(), this);
        }
    }

    private long bounded(long creditBytes) {
        return creditBytes < 0 ? creditMax() : Math.min(creditBytes, creditMax());
    }

    private long creditMax() {
        return gateway.limits().connectionBytes() / (2 * SUBSCRIPTIONS_MAX);
    }

    @Override
    public Caller subscriber() {
        return subscriber;
    }

    @Override
    public void onSubscribed(Subscribed subscribed) {
        connection.execute(() ->
                send(NodeFrame.newBuilder().setSubscribed(subscribed.toBuilder().setCreditMaxBytes(creditMax()))));
    }

    @Override
    public void onResults(long subscriptionId, ByteString records, long throughSequence, long chainDigest) {
        connection.execute(() -> {
            if (open.contains(subscriptionId)) {
                send(NodeFrame.newBuilder()
                        .setStreamResults(StreamResults.newBuilder()
                                .setSubscriptionId(subscriptionId)
                                .setRecords(records)
                                .setThroughSequence(throughSequence)
                                .setChainDigest(chainDigest)));
            }
        });
    }

    @Override
    public void onEnded(StreamEnded ended) {
        connection.execute(() -> {
            open.remove(ended.getSubscriptionId());
            send(NodeFrame.newBuilder().setStreamEnded(ended));
        });
    }

    private void send(NodeFrame.Builder frame) {
        publisher.send(frame.build());
        publisher.flush();
    }
}
