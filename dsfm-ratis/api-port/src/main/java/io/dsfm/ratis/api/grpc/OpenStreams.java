package io.dsfm.ratis.api.grpc;

import io.dsfm.ratis.api.call.Answer;
import io.dsfm.ratis.api.call.Refusal;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The open calls of one streaming method. Bounds their number, and ends them at shutdown, which would otherwise wait
 * for them in vain.
 *
 * <p>Threading: the port's event loop, except for {@link #count}.
 */
final class OpenStreams implements ServerInterceptor {

    interface Opener {
        EndableCall<?, ?> open(ServerCall<byte[], byte[]> call, Metadata headers, byte[] request) throws Refusal;
    }

    private static final Status SHUTTING_DOWN =
            Status.UNAVAILABLE.withDescription("this node is shutting down, reconnect to another node");

    private final String kind;
    private final int limit;
    private final Set<EndableCall<?, ?>> streams = ConcurrentHashMap.newKeySet();
    private boolean isDraining;

    /** Creates an empty set; {@code kind} names its streams in messages. */
    OpenStreams(String kind, int limit) {
        this.kind = kind;
        this.limit = limit;
    }

    int count() {
        return streams.size();
    }

    <T> List<T> list(Class<T> type) {
        return streams.stream().map(type::cast).toList();
    }

    /** Ends a stream, and frees its place even if its caller does not read. */
    void end(EndableCall<?, ?> stream, Status status) {
        stream.end(status);
        remove(stream);
    }

    private void requireRoom() throws Refusal {
        if (isDraining) {
            throw new Refusal(SHUTTING_DOWN.getCode(), String.valueOf(SHUTTING_DOWN.getDescription()));
        }
        if (streams.size() >= limit) {
            throw new Refusal(
                    Status.Code.RESOURCE_EXHAUSTED, "too many " + kind + " on this node: accepted: up to " + limit);
        }
    }

    private void remove(EndableCall<?, ?> stream) {
        streams.remove(stream);
        stream.onClosed();
    }

    void onTick() {
        List.copyOf(streams).forEach(EndableCall::pump);
    }

    void drain() {
        isDraining = true;
        List.copyOf(streams).forEach(stream -> stream.end(SHUTTING_DOWN));
    }

    /** Returns the handler of a method with one request and a stream of responses. */
    ServerCallHandler<byte[], byte[]> handler(Opener opener) {
        return (ServerCall<byte[], byte[]> call, Metadata headers) -> {
            call.request(1);
            return listener(call, headers, opener);
        };
    }

    private ServerCall.Listener<byte[]> listener(ServerCall<byte[], byte[]> call, Metadata headers, Opener opener) {
        return new ServerCall.Listener<>() {
            private boolean hasRequest;
            private @Nullable EndableCall<?, ?> stream;

            @Override
            public void onMessage(byte[] request) {
                hasRequest = true;
                try {
                    requireRoom();
                    stream = opener.open(call, headers, request);
                    streams.add(stream);
                    stream.onOpened();
                    stream.pump();
                } catch (Refusal refusal) {
                    Replies.fail(call, refusal.answer());
                }
            }

            @Override
            public void onHalfClose() {
                if (!hasRequest) {
                    Replies.fail(
                            call, Answer.notExecuted(Status.Code.INVALID_ARGUMENT, "the call has no request message"));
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
        };
    }

    /** Tracks the calls of a service that has its own handlers. */
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        try {
            requireRoom();
        } catch (Refusal refusal) {
            Replies.fail(call, refusal.answer());
            return new ServerCall.Listener<>() {};
        }
        EndableCall<Q, R> tracked = new EndableCall<>(call);
        ServerCall.Listener<Q> listener = next.startCall(tracked, headers);
        streams.add(tracked);
        return new SimpleForwardingServerCallListener<>(listener) {
            @Override
            public void onCancel() {
                remove(tracked);
                super.onCancel();
            }

            @Override
            public void onComplete() {
                remove(tracked);
                super.onComplete();
            }
        };
    }
}
