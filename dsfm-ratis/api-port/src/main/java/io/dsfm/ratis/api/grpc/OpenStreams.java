package io.dsfm.ratis.api.grpc;

import io.dsfm.ratis.api.call.Answer;
import io.dsfm.ratis.api.call.Refusal;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The open calls of one streaming method. Bounds their number, and ends them at shutdown, which would otherwise wait
 * for them in vain.
 *
 * <p>Threading: the port's event loop, except for {@link #count}.
 */
final class OpenStreams {

    /** A call that sends responses until it is ended. */
    interface Stream {

        /** Sends what the caller has room for. Called when that may have changed, and at every tick. */
        void pump();

        /** Ends the call with this status, unless it is already over. */
        void end(Status status);

        /** The call is over, so nothing more may be sent. */
        void onClosed();
    }

    interface Opener {
        Stream open(ServerCall<byte[], byte[]> call, byte[] request) throws Refusal;
    }

    private static final Status SHUTTING_DOWN =
            Status.UNAVAILABLE.withDescription("this node is shutting down, reconnect to another node");

    private final String kind;
    private final int limit;
    private final Set<Stream> streams = new HashSet<>();
    private volatile int count;
    private boolean isDraining;

    /** Creates an empty set; {@code kind} names its streams in messages. */
    OpenStreams(String kind, int limit) {
        this.kind = kind;
        this.limit = limit;
    }

    int count() {
        return count;
    }

    void requireRoom() throws Refusal {
        if (isDraining) {
            throw new Refusal(SHUTTING_DOWN.getCode(), String.valueOf(SHUTTING_DOWN.getDescription()));
        }
        if (streams.size() >= limit) {
            throw new Refusal(
                    Status.Code.RESOURCE_EXHAUSTED, "too many " + kind + " on this node: accepted: up to " + limit);
        }
    }

    void add(Stream stream) {
        streams.add(stream);
        count = streams.size();
    }

    void remove(Stream stream) {
        streams.remove(stream);
        count = streams.size();
        stream.onClosed();
    }

    void onTick() {
        List.copyOf(streams).forEach(Stream::pump);
    }

    void drain() {
        isDraining = true;
        List.copyOf(streams).forEach(stream -> stream.end(SHUTTING_DOWN));
    }

    /** Returns the handler of a method with one request and a stream of responses. */
    ServerCallHandler<byte[], byte[]> handler(Opener opener) {
        return (ServerCall<byte[], byte[]> call, Metadata headers) -> {
            call.request(1);
            return new Events(call, opener);
        };
    }

    private final class Events extends ServerCall.Listener<byte[]> {

        private final ServerCall<byte[], byte[]> call;
        private final Opener opener;
        private boolean hasRequest;
        private @Nullable Stream stream;

        Events(ServerCall<byte[], byte[]> call, Opener opener) {
            this.call = call;
            this.opener = opener;
        }

        @Override
        public void onMessage(byte[] request) {
            hasRequest = true;
            try {
                requireRoom();
                Stream opened = opener.open(call, request);
                stream = opened;
                add(opened);
                call.sendHeaders(new Metadata());
                opened.pump();
            } catch (Refusal refusal) {
                Replies.fail(call, refusal.answer());
            }
        }

        @Override
        public void onHalfClose() {
            if (!hasRequest) {
                Replies.fail(call, Answer.notExecuted(Status.Code.INVALID_ARGUMENT, "the call has no request message"));
            }
        }

        @Override
        public void onReady() {
            if (stream != null) {
                stream.pump();
            }
        }

        @Override
        public void onCancel() {
            onComplete();
        }

        @Override
        public void onComplete() {
            if (stream != null) {
                remove(stream);
            }
        }
    }
}
