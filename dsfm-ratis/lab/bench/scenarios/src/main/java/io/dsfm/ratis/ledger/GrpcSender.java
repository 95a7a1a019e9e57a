package io.dsfm.ratis.ledger;

import io.dsfm.bench.ledger.proto.Done;
import io.dsfm.bench.ledger.proto.TransferRequest;
import io.dsfm.ratis.config.HostPort;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import java.util.concurrent.CompletableFuture;

/** One grpc-java connection to an API port. Calls complete on its event loop. */
final class GrpcSender implements AutoCloseable {

    private static final Metadata.Key<String> KEY =
            Metadata.Key.of("idempotency-key", Metadata.ASCII_STRING_MARSHALLER);
    private static final MethodDescriptor<TransferRequest, Done> TRANSFER = MethodDescriptor.newBuilder(
                    ProtoUtils.marshaller(TransferRequest.getDefaultInstance()),
                    ProtoUtils.marshaller(Done.getDefaultInstance()))
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("bench.Ledger/Transfer")
            .build();

    private final ManagedChannel channel;

    GrpcSender(HostPort address) {
        channel = NettyChannelBuilder.forAddress(address.host(), address.port(), InsecureChannelCredentials.create())
                .directExecutor()
                .disableRetry() // otherwise every call is buffered for a replay
                .build();
    }

    /** Starts a call. The future fails unless the status is OK. */
    CompletableFuture<Void> send(TransferRequest request, String key) {
        Metadata headers = new Metadata();
        headers.put(KEY, key);
        CompletableFuture<Void> done = new CompletableFuture<>();
        ClientCall<TransferRequest, Done> call = channel.newCall(TRANSFER, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        if (status.isOk()) {
                            done.complete(null);
                        } else {
                            done.completeExceptionally(status.asException());
                        }
                    }
                },
                headers);
        call.request(1);
        call.sendMessage(request);
        call.halfClose();
        return done;
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
