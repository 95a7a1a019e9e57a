package io.dsfm.ratis.api.grpc;

import io.dsfm.ratis.api.call.Refusal;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.protobuf.services.ProtoReflectionService;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import java.util.List;

/**
 * The reflection services of grpc-java, with their calls tracked as {@link OpenStreams}. Interactive tools keep such a
 * call open.
 *
 * <p>Threading: the port's event loop.
 */
final class Reflection implements ServerInterceptor {

    private final OpenStreams streams;

    private Reflection(OpenStreams streams) {
        this.streams = streams;
    }

    /** Returns versions v1 and v1alpha. */
    @SuppressWarnings("deprecation") // many clients still speak only v1alpha
    static List<ServerServiceDefinition> services(OpenStreams streams) {
        Reflection tracker = new Reflection(streams);
        return List.of(
                ServerInterceptors.intercept(ProtoReflectionServiceV1.newInstance(), tracker),
                ServerInterceptors.intercept(ProtoReflectionService.newInstance(), tracker));
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        try {
            streams.requireRoom();
        } catch (Refusal refusal) {
            Replies.fail(call, refusal.answer());
            return new ServerCall.Listener<>() {};
        }
        TrackedCall<Q, R> tracked = new TrackedCall<>(call);
        ServerCall.Listener<Q> listener = next.startCall(tracked, headers);
        streams.add(tracked);
        return new SimpleForwardingServerCallListener<>(listener) {
            @Override
            public void onCancel() {
                streams.remove(tracked);
                super.onCancel();
            }

            @Override
            public void onComplete() {
                streams.remove(tracked);
                super.onComplete();
            }
        };
    }

    /** Ignores what the service sends after the port has ended the call. */
    private static final class TrackedCall<Q, R> extends SimpleForwardingServerCall<Q, R>
            implements OpenStreams.Stream {

        private boolean isEnded;

        TrackedCall(ServerCall<Q, R> call) {
            super(call);
        }

        @Override
        public void sendHeaders(Metadata headers) {
            if (!isEnded) {
                super.sendHeaders(headers);
            }
        }

        @Override
        public void sendMessage(R message) {
            if (!isEnded) {
                super.sendMessage(message);
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (!isEnded) {
                isEnded = true;
                super.close(status, trailers);
            }
        }

        @Override
        public void pump() {}

        @Override
        public void end(Status status) {
            close(status, new Metadata());
        }

        @Override
        public void onClosed() {
            isEnded = true;
        }
    }
}
