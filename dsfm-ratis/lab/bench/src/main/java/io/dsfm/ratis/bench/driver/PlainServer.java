package io.dsfm.ratis.bench.driver;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.netty.NettyConfigKeys;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/** A plain Ratis server: one log entry per request, executed at commit on the apply thread. It takes no snapshots. */
public final class PlainServer {

    /** What the server replicates. */
    public interface Application {

        /** The log entry for a request. Called on the leader, by any thread. */
        default ByteString toEntry(ByteString request) {
            return request;
        }

        /** Executes a committed entry, and returns the reply. Called by one thread, in log order. */
        byte[] apply(long index, ByteBuffer entry);
    }

    private PlainServer() {}

    /** Sets the server's address, for either transport, and its storage directory. */
    public static void setLocation(RaftProperties properties, String host, int port, Path storage) {
        GrpcConfigKeys.Server.setHost(properties, host);
        GrpcConfigKeys.Server.setPort(properties, port);
        NettyConfigKeys.Server.setHost(properties, host);
        NettyConfigKeys.Server.setPort(properties, port);
        RaftServerConfigKeys.setStorageDir(properties, List.of(storage.toFile()));
    }

    /** Starts a server from a builder that has everything but the state machine. */
    public static RaftServer start(RaftServer.Builder builder, Application application) throws IOException {
        RaftServer server = builder.setStateMachine(new Machine(application)).build();
        server.start();
        return server;
    }

    private static final class Machine extends BaseStateMachine {
        private final Application application;

        Machine(Application application) {
            this.application = application;
        }

        @Override
        public TransactionContext startTransaction(RaftClientRequest request) {
            return TransactionContext.newBuilder()
                    .setStateMachine(this)
                    .setClientRequest(request)
                    .setServerRole(RaftPeerRole.LEADER)
                    .setLogData(application.toEntry(request.getMessage().getContent()))
                    .build();
        }

        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
            LogEntryProto entry = transaction.getLogEntry();
            ByteBuffer data = entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer();
            byte[] reply = application.apply(entry.getIndex(), data);
            updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
            return CompletableFuture.completedFuture(Message.valueOf(UnsafeByteOperations.unsafeWrap(reply)));
        }

        /** Returns an empty reply, for {@link PlainClient#awaitLeader}. */
        @Override
        public CompletableFuture<Message> query(Message request) {
            return CompletableFuture.completedFuture(Message.EMPTY);
        }
    }
}
