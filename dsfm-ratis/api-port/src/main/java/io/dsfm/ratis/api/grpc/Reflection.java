package io.dsfm.ratis.api.grpc;

import io.dsfm.ratis.api.call.Refusal;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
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
        EndableCall<Q, R> tracked = new EndableCall<>(call);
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
}
