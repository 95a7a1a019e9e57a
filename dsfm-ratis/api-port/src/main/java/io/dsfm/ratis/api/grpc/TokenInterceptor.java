package io.dsfm.ratis.api.grpc;

import io.dsfm.ratis.api.call.Methods;
import io.dsfm.ratis.api.token.TokenAuthenticator;
import io.dsfm.ratis.api.token.TokenAuthenticator.Verdict;
import io.dsfm.ratis.api.transport.Listener;
import io.dsfm.ratis.network.access.TokenGrant;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Starts a call once its token is verified, as the token's caller, and ends a stream when the token expires or its key
 * is withdrawn.
 *
 * <p>Threading: the port's event loop, which {@code loop} returns.
 */
public record TokenInterceptor(TokenAuthenticator tokens, Methods methods, Supplier<ScheduledExecutorService> loop)
        implements ServerInterceptor {

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        CompletableFuture<Verdict> verdict = tokens.authenticate(
                call.getMethodDescriptor().getFullMethodName(),
                UnaryHandler.caller(call),
                UnaryHandler.values(headers, TokenAuthenticator.HEADER));
        return verdict.isDone()
                ? start(verdict.join(), call, headers, next)
                : new Deferred<>(verdict.thenApplyAsync(
                        late -> start(late, call, headers, next),
                        Context.current().fixedContextExecutor(loop.get())));
    }

    private <Q, R> ServerCall.Listener<Q> start(
            Verdict verdict, ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (verdict.refusal() != null) {
            UnaryHandler.reporter(methods, call, headers)
                    .onAnswered(verdict.refusal().answer());
            Replies.fail(call, verdict.refusal().answer());
            return new ServerCall.Listener<>() {};
        }
        Attributes attributes = call.getAttributes().toBuilder()
                .set(Listener.CALLER, verdict.caller())
                .build();
        EndableCall<Q, R> admitted = new EndableCall<>(call) {
            @Override
            public Attributes getAttributes() {
                return attributes;
            }
        };
        ServerCall.Listener<Q> listener = next.startCall(admitted, headers);
        if (verdict.grant() != null && !call.getMethodDescriptor().getType().serverSendsOneMessage()) {
            watch(verdict.grant(), admitted, Context.current());
        }
        return listener;
    }

    private void watch(TokenGrant grant, EndableCall<?, ?> stream, Context context) {
        if (context.isCancelled()) {
            return;
        }
        String why = grant.whyEnded();
        if (why == null) {
            var unused = loop.get()
                    .schedule(() -> watch(grant, stream, context), grant.nextCheckMillis(), TimeUnit.MILLISECONDS);
        } else {
            stream.end(Status.UNAUTHENTICATED.withDescription(why));
        }
    }

    /** Holds back a call's events, in order, until its handler has started. No message arrives before that. */
    private static final class Deferred<Q> extends ServerCall.Listener<Q> {
        private CompletableFuture<ServerCall.Listener<Q>> handler;

        Deferred(CompletableFuture<ServerCall.Listener<Q>> handler) {
            this.handler = handler;
        }

        private void pass(Consumer<ServerCall.Listener<Q>> event) {
            handler = handler.whenComplete((started, failure) -> event.accept(started));
        }

        @Override
        public void onMessage(Q message) {
            pass(started -> started.onMessage(message));
        }

        @Override
        public void onHalfClose() {
            pass(ServerCall.Listener::onHalfClose);
        }

        @Override
        public void onReady() {
            pass(ServerCall.Listener::onReady);
        }

        @Override
        public void onCancel() {
            pass(ServerCall.Listener::onCancel);
        }

        @Override
        public void onComplete() {
            pass(ServerCall.Listener::onComplete);
        }
    }
}
