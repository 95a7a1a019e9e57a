package io.dsfm.ratis.peers.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcServer;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.dsfm.ratis.harness.process.Polling;
import io.dsfm.ratis.peers.Cluster;
import io.dsfm.ratis.peers.ClusterClient;
import io.dsfm.ratis.peers.CountingStateMachine;
import io.dsfm.ratis.peers.Node;
import io.dsfm.ratis.peers.Server;
import io.dsfm.ratis.peers.Setup;
import io.dsfm.ratis.peers.Setup.Durability;
import io.dsfm.ratis.peers.Setup.Extent;
import io.dsfm.ratis.peers.SystemUnderTest;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * SOFAJRaft, with its default transport (Bolt) and log (RocksDB).
 *
 * <p>Options: {@code sync}; {@code electionTimeoutMs}; {@code maxElectionDelayMs}.
 */
public final class JRaftSystem implements SystemUnderTest {

    static final String GROUP = "bench-peers";

    private static final String SNAPSHOT_FILE = "state";
    private static final int BUFFER_BYTES = 64 << 10;
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(5);

    private static final Map<String, String> TUNED_ELECTION =
            Map.of("electionTimeoutMs", "150", "maxElectionDelayMs", "150");

    @Override
    public String name() {
        return "jraft";
    }

    @Override
    public List<Setup> setups() {
        return List.of(
                Setup.load("sync", "fsync (default)", Map.of()).in(Extent.QUICK).comparedAt(Durability.DISK),
                Setup.load("no sync", "page cache", Map.of("sync", "false")).comparedAt(Durability.MEMORY),
                Setup.network("sync", Durability.DISK, Map.of()),
                Setup.network("no sync", Durability.MEMORY, Map.of("sync", "false")),
                Setup.failover("election 1000-2000 ms (default)", "fsync (default)", Map.of()),
                Setup.failover("election 150-300 ms", "fsync (default)", TUNED_ELECTION)
                        .in(Extent.QUICK),
                Setup.operations("defaults", "fsync (default)", Map.of()),
                Setup.operations("short timeouts", "fsync (default)", TUNED_ELECTION)
                        .in(Extent.ON_REQUEST));
    }

    @Override
    public AutoCloseable startServer(Node node, CountingStateMachine machine) {
        Messages.register();
        Cluster cluster = node.cluster();
        RaftOptions raftOptions = new RaftOptions();
        raftOptions.setSync(cluster.option("sync", raftOptions.isSync()));
        raftOptions.setMaxElectionDelayMs(cluster.option("maxElectionDelayMs", raftOptions.getMaxElectionDelayMs()));
        NodeOptions options = new NodeOptions();
        options.setElectionTimeoutMs(cluster.option("electionTimeoutMs", options.getElectionTimeoutMs()));
        options.setInitialConf(configuration(cluster));
        options.setLogUri(node.directory().resolve("log").toString());
        options.setRaftMetaUri(node.directory().resolve("meta").toString());
        options.setSnapshotUri(node.directory().resolve("snapshots").toString());
        options.setFsm(new Machine(machine));
        options.setRaftOptions(raftOptions);

        RpcServer rpcServer = new BoltRpcServer(new com.alipay.remoting.rpc.RpcServer(node.host(), node.port(0), true));
        RaftRpcServerFactory.addRaftRequestProcessors(rpcServer);
        RaftGroupService service = new RaftGroupService(GROUP, peerId(node), options, rpcServer);
        rpcServer.registerProcessor(new Processor(service));
        service.start();
        return new RunningNode(service);
    }

    private record RunningNode(RaftGroupService service) implements Server {

        @Override
        public void snapshot() throws IOException {
            CompletableFuture<Status> done = new CompletableFuture<>();
            service.getRaftNode().snapshot(done::complete);
            Status status = done.join();
            if (!status.isOk()) {
                throw new IOException(status.toString());
            }
        }

        /** Transfers leadership first. */
        @Override
        public void close() throws InterruptedException {
            var raft = service.getRaftNode();
            if (raft.isLeader() && raft.transferLeadershipTo(PeerId.ANY_PEER).isOk()) {
                Polling.until(TRANSFER_TIMEOUT, 10, () -> isFollowing(raft.getLeaderId()));
            }
            service.shutdown();
            service.join();
        }

        private boolean isFollowing(@Nullable PeerId leader) {
            return leader != null && !leader.equals(service.getServerId());
        }
    }

    @Override
    public ClusterClient connect(Cluster cluster) {
        Messages.register();
        return new JRaftClient(configuration(cluster));
    }

    static Configuration configuration(Cluster cluster) {
        return new Configuration(
                cluster.nodes().stream().map(JRaftSystem::peerId).toList());
    }

    private static PeerId peerId(Node node) {
        return new PeerId(node.host(), node.port(0), 0);
    }

    private static final class Machine extends StateMachineAdapter {
        private final CountingStateMachine machine;

        Machine(CountingStateMachine machine) {
            this.machine = machine;
        }

        @Override
        public void onApply(Iterator entries) {
            while (entries.hasNext()) {
                // SOFAJRaft still needs the buffer's position to replicate the entry to lagging followers.
                byte[] output = machine.apply(entries.getData().duplicate());
                if (entries.done() instanceof Reply reply) {
                    reply.output = output;
                    reply.run(Status.OK());
                }
                entries.next();
            }
        }

        /** Writes a copy-on-write view on another thread, so that entries are applied meanwhile. */
        @Override
        public void onSnapshotSave(SnapshotWriter writer, Closure done) {
            CountingStateMachine.View view = machine.freeze();
            new Thread(() -> done.run(save(view, writer)), "snapshot writer").start();
        }

        private static Status save(CountingStateMachine.View view, SnapshotWriter writer) {
            try (view;
                    FileOutputStream file = new FileOutputStream(new File(writer.getPath(), SNAPSHOT_FILE))) {
                DataOutputStream out = new DataOutputStream(new BufferedOutputStream(file, BUFFER_BYTES));
                view.writeSnapshot(out);
                out.flush();
                file.getFD().sync(); // the log is truncated afterwards
            } catch (IOException e) {
                return new Status(RaftError.EIO, "%s", e);
            }
            return writer.addFile(SNAPSHOT_FILE) ? Status.OK() : new Status(RaftError.EIO, "cannot add the file");
        }

        @Override
        public boolean onSnapshotLoad(SnapshotReader reader) {
            try (InputStream file = Files.newInputStream(Path.of(reader.getPath(), SNAPSHOT_FILE))) {
                machine.restoreSnapshot(new DataInputStream(new BufferedInputStream(file, BUFFER_BYTES)));
                return true;
            } catch (IOException e) {
                e.printStackTrace();
                return false;
            }
        }
    }

    /** Passes client requests to the Raft node. */
    private record Processor(RaftGroupService service) implements RpcProcessor<Messages.Request> {

        @Override
        public void handleRequest(RpcContext context, Messages.Request request) {
            if (!service.getRaftNode().isLeader()) {
                context.sendResponse(Messages.Response.NOT_LEADER);
                return;
            }
            service.getRaftNode().apply(new Task(ByteBuffer.wrap(request.body()), new Reply(context)));
        }

        @Override
        public String interest() {
            return Messages.Request.class.getName();
        }
    }

    private static final class Reply implements Closure {
        private final RpcContext context;
        private byte[] output = {};

        Reply(RpcContext context) {
            this.context = context;
        }

        @Override
        public void run(Status status) {
            // A leader that steps down fails its requests with EPERM although the next leader may commit them.
            context.sendResponse(status.isOk() ? Messages.Response.of(output) : Messages.Response.UNKNOWN_OUTCOME);
        }
    }
}
