package io.dsfm.ratis.api.grpc;

import io.dsfm.ratis.api.v1.Position;
import io.dsfm.ratis.api.v1.Result;
import io.dsfm.ratis.api.v1.SubscribeResponse;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.ResultStream;
import io.dsfm.ratis.client.StreamEndedException;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.stream.StreamResult;
import io.dsfm.ratis.wire.Transport;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.Status.Code;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * A call of {@code dsfm.v1.Group/Subscribe}: copies a {@link ResultStream} to the caller. It takes results only while
 * the caller has room for them, so HTTP/2 flow control reaches the node that serves the stream.
 *
 * <p>Threading: the port's event loop, which also runs the result stream.
 *
 * <p>Invariants: every result up to a response's position was sent in that response or before, or is filtered out.
 */
final class ResultFeed extends EndableCall<byte[], byte[]> {

    /** The flow-control window towards the node, and the size at which a response ends. */
    private static final int WINDOW_BYTES = 64 << 10;

    private static final long NOTHING_SENT = -1;

    private final String owner;
    private final boolean mayFollow;
    private final Selection selection;
    private final BooleanSupplier isService;
    private final ResultStream stream;
    private long sentSequence = NOTHING_SENT;
    private boolean isPumping;

    /**
     * Subscribes.
     *
     * @param owner whose share the subscription counts against
     * @param mayFollow whether the caller has the right {@code follow}
     * @param group how to reach the group
     * @param transport a transport on the port's event loop
     */
    ResultFeed(
            ServerCall<byte[], byte[]> call,
            String owner,
            boolean mayFollow,
            Selection selection,
            BooleanSupplier isService,
            ClientOptions group,
            Transport transport) {
        super(call);
        this.owner = owner;
        this.mayFollow = mayFollow;
        this.selection = selection;
        this.isService = isService;
        StreamOptions options = StreamOptions.builder(group.addresses())
                .group(group.group())
                .groupId(group.groupId())
                .tls(group.tls())
                .from(selection.from())
                .filter(selection.filter())
                .windowBytes(WINDOW_BYTES)
                .build();
        this.stream = ResultStream.open(options, transport, selection.chainDigest(), this::pump);
    }

    String owner() {
        return owner;
    }

    boolean mayFollow() {
        return mayFollow;
    }

    /** The headers wait for the first position, because a caller may take them as the signal to submit. */
    @Override
    void onOpened() {}

    @Override
    void pump() {
        if (isPumping) {
            return;
        }
        isPumping = true;
        try {
            while (!isEnded && isReady() && sendNext()) {
                // until the buffer is empty or the caller is behind
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // cannot happen, since taking never waits
        } finally {
            isPumping = false;
        }
    }

    /** Sends at most one response, and returns whether more results may be buffered. */
    private boolean sendNext() throws InterruptedException {
        String groupId = stream.groupId();
        if (!groupId.isEmpty() && !selection.groupId().isEmpty() && !groupId.equals(selection.groupId())) {
            end(otherHistory("groupId=" + selection.groupId() + ", accepted: " + groupId));
            return false;
        }
        SubscribeResponse.Builder response = SubscribeResponse.newBuilder();
        StreamEndedException ended = null;
        boolean isFull = false;
        try {
            isFull = fill(response);
        } catch (StreamEndedException e) {
            ended = e;
        }
        long sequence = stream.nextSequence() - 1;
        if (sequence > sentSequence && stream.newestSequence() != ResultStream.UNKNOWN) {
            if (sentSequence == NOTHING_SENT) {
                sendHeaders(new Metadata());
            }
            sentSequence = sequence;
            sendMessage(
                    response.setPosition(position(groupId, sequence)).build().toByteArray());
        }
        if (ended != null) {
            end(status(ended));
        }
        return isFull;
    }

    private boolean fill(SubscribeResponse.Builder response) throws InterruptedException {
        boolean hasMessages = isService.getAsBoolean();
        for (int bytes = 0; bytes < WINDOW_BYTES; ) {
            StreamResult taken = stream.take(Duration.ZERO);
            if (taken == null) {
                return false;
            }
            bytes += taken.encoded().length;
            Result result = selection.convert(taken, hasMessages);
            if (result != null) {
                response.addResults(result);
            }
        }
        return true;
    }

    private Position.Builder position(String groupId, long sequence) {
        Position.Builder position = Position.newBuilder()
                .setGroupId(groupId.isEmpty() ? selection.groupId() : groupId)
                .setSequence(sequence);
        Long digest = sequence == selection.from() - 1 ? selection.chainDigest() : stream.chainDigest();
        return digest == null ? position : position.setChainDigest(digest);
    }

    private static Status status(StreamEndedException ended) {
        String why = String.valueOf(ended.getMessage());
        return switch (ended.reason()) {
            case TOO_OLD ->
                Replies.status(
                        Code.OUT_OF_RANGE,
                        "the results are no longer retained, set from_oldest or regenerate them with 'dsfm replay': "
                                + why);
            case TOO_SLOW ->
                Replies.status(
                        Code.RESOURCE_EXHAUSTED, "the subscriber was too slow, resume after the last position: " + why);
            case CONTRADICTED -> otherHistory(why);
            case REFUSED ->
                Replies.status(ended.missing() == null ? Code.INVALID_ARGUMENT : Code.PERMISSION_DENIED, why);
            case CLOSED -> Replies.status(Code.UNAVAILABLE, why);
        };
    }

    private static Status otherHistory(String detail) {
        return Replies.status(
                Code.FAILED_PRECONDITION,
                "the group has another history than the subscriber, for example after a restore from a backup;"
                        + " rebuild the subscriber's data: " + detail);
    }

    @Override
    void onClosed() {
        if (!isEnded) {
            super.onClosed();
            stream.close();
        }
    }
}
