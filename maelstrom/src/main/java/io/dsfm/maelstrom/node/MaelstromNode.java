package io.dsfm.maelstrom.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.maelstrom.protocol.ErrorCode;
import io.dsfm.maelstrom.protocol.Message;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.node.NodeFailedException;
import io.dsfm.ratis.node.NodeStartException;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The program that Maelstrom starts for each node. It reads messages from standard input, starts a DSFM node on
 * {@code init}, and exits when the input closes. {@link NodeOptions} lists its settings.
 *
 * <p>Beyond Maelstrom's requests, it accepts those of the built-in harness, which {@code docs/node.md} lists.
 *
 * <p>The reply to {@code init} waits for the DSFM node, but only as long as Maelstrom's timeout allows. After that, the
 * node keeps starting in the background, and {@link StartingGroup} holds the operations. Replying immediately would be
 * simpler, but Maelstrom starts the test on the reply, so every run would lose its first operations to the startup.
 *
 * <p>Threading: the main thread reads the input. Another thread starts the DSFM node.
 *
 * <p>Failure: exits with 0 at the end of input, 1 if the node fails to start or fails later, 2 for invalid
 * settings, and 3 if it cannot restore its snapshot.
 */
public final class MaelstromNode implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MaelstromNode.class);
    private static final int EXIT_FAILED = 1;
    private static final int EXIT_USAGE = 2;
    private static final int EXIT_NOT_RESTORED = 3;
    private static final long CLOSE_MILLIS = 5_000;

    /** Leaves time to flush the output and delete the data within {@link #CLOSE_MILLIS}. */
    private static final long CLOSE_STARTING_MILLIS = 3_000;
    /**
     * The JVM's uptime at which {@code init} is answered even if the node is still starting. Maelstrom waits for ten
     * seconds, and the rest is for launching the JVM and writing the reply on a busy machine.
     */
    private static final long INIT_UPTIME_MILLIS = 7_000;

    private final NodeOptions options;
    private final ProtocolWriter out;
    private final LongSupplier uptimeMillis;
    private final CompletableFuture<GroupNode> group = new CompletableFuture<>();
    /** Null until {@code init}. */
    private volatile @Nullable RequestHandler requests;

    private volatile @Nullable DataDirectory data;
    private String self = "";

    MaelstromNode(NodeOptions options, ProtocolWriter out, LongSupplier uptimeMillis) {
        this.options = options;
        this.out = out;
        this.uptimeMillis = uptimeMillis;
    }

    /** Runs until standard input closes. */
    public static void main(String[] arguments) {
        OutputStream protocol = new FileOutputStream(FileDescriptor.out);
        System.setOut(System.err); // keep stray output out of the protocol
        NodeOptions options;
        try {
            options = NodeOptions.of(System.getenv());
        } catch (IllegalArgumentException e) {
            LOG.error("cannot start node: {}", e.getMessage());
            exit(EXIT_USAGE);
            return;
        }
        MaelstromNode node = new MaelstromNode(
                options,
                new ProtocolWriter(protocol, System::nanoTime),
                ManagementFactory.getRuntimeMXBean()::getUptime);
        Runtime.getRuntime().addShutdownHook(new Thread(node::close, "close"));
        new ProtocolReader(System.in, node::onMessage).run();
        LOG.info("standard input closed, exiting");
        exit(0);
    }

    private static void exit(int code) {
        CompletableFuture.delayedExecutor(CLOSE_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
                .execute(() -> Runtime.getRuntime().halt(code));
        System.exit(code);
    }

    void onMessage(Message message) {
        RequestHandler handler = requests;
        String type = message.type();
        if (type.equals("init")) {
            onInit(message);
        } else if (handler == null) {
            // Peers retry, and clients must not send requests before init.
            LOG.debug("ignoring a message before init: src={}, type={}", message.source(), type);
        } else if (!message.destination().equals(self)) {
            LOG.warn(
                    "ignoring a message for another node: src={}, dest={}, type={}",
                    message.source(),
                    message.destination(),
                    type);
        } else if (type.startsWith("dsfm_")) {
            onGroupMessage(message, handler);
        } else {
            handler.onMessage(message);
        }
    }

    /** Handles a message from a peer, or an extra request. */
    private void onGroupMessage(Message message, RequestHandler handler) {
        if (!group.isDone() || group.isCompletedExceptionally()) {
            // Peers retry. Their messages have no msg_id, so they get no reply.
            reply(message, Message.error(ErrorCode.TEMPORARILY_UNAVAILABLE, "the node has not started"));
            return;
        }
        GroupNode started = group.join();
        ObjectNode body = message.body();
        ObjectNode ok = Message.newBody(message.type() + "_ok");
        switch (message.type()) {
            case "dsfm_clock_jump" -> {
                long millis = body.path("offset_millis").longValue();
                started.setClock(millis);
                LOG.info("clock offset changed: offsetMillis={}", millis);
                reply(message, ok);
            }
            case "dsfm_snapshot" -> {
                started.snapshot().whenComplete(MaelstromNode::logSnapshot);
                reply(message, ok);
            }
            case "dsfm_status" -> reply(message, ok.put("fit", started.isFitToLead()));
            case "dsfm_links" -> {
                List<String> closed = Message.texts(body.path("closed"));
                LOG.info("links changed: closed={}", closed);
                started.closeLinks(closed);
                reply(message, ok);
            }
            case "dsfm_members" -> replyLater(message, started.admin().status().thenApply(MaelstromNode::members));
            case "dsfm_change" -> {
                String action = body.path("action").asText();
                String node = body.path("node").asText();
                replyLater(message, started.admin().change(action, node).thenApply(done -> ok));
            }
            case PeerRpc.ASK, PeerRpc.TELL, PeerRpc.ANSWER -> started.onPeerMessage(message);
            default -> handler.onMessage(message);
        }
    }

    private static void logSnapshot(@Nullable Long index, @Nullable Throwable failure) {
        if (failure == null) {
            LOG.info("requested snapshot taken: index={}", index);
        } else {
            LOG.info("requested snapshot not taken: {}", failure.toString());
        }
    }

    /**
     * Replies only to the first {@code init}. Maelstrom then closes the client that sent it, and stops reading from a
     * node that writes to a closed client.
     */
    private void onInit(Message message) {
        if (requests != null) {
            LOG.warn("ignoring a repeated init: src={}", message.source());
            return;
        }
        ObjectNode body = message.body();
        self = body.path("node_id").asText("");
        List<String> all = Message.texts(body.path("node_ids"));
        StartingGroup operations = new StartingGroup(group.thenApply(GroupNode::operations), System::nanoTime);
        try {
            GroupNode.requireGroup(self, all);
            requests = new RequestHandler(self, operations, options, out, System::nanoTime);
        } catch (IllegalArgumentException e) {
            refuseInit(message, e);
            return;
        }
        Daemons.start("start", () -> start(all));
        // The built-in harness has a longer timeout, and injects faults only into a node that has started.
        boolean awaitsStart = body.path("dsfm_await_start").asBoolean();
        long waitMillis = awaitsStart ? Long.MAX_VALUE : INIT_UPTIME_MILLIS - uptimeMillis.getAsLong();
        try {
            group.get(waitMillis, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            LOG.warn("answering init while the node is still starting, operations may fail until then: node={}", self);
        } catch (ExecutionException e) {
            refuseInit(message, e.getCause());
            return;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        }
        ObjectNode ok = Message.newBody("init_ok");
        reply(message, awaitsStart ? ok.put("dsfm_started", true) : ok);
        Daemons.start("watch", this::watch);
    }

    private void start(List<String> all) {
        try {
            DataDirectory chosen = DataDirectory.of(options, self);
            data = chosen;
            long run = chosen.nextRun(System.currentTimeMillis());
            group.complete(new GroupNode(self, all, chosen.directory(), run, options, out));
        } catch (IOException
                | ConfigException
                | DamagedDataException
                | NodeStartException
                | RuntimeException
                | Error e) {
            group.completeExceptionally(e);
        }
    }

    private void refuseInit(Message init, Throwable failure) {
        reply(init, error(failure));
        exitNotStarted(failure);
    }

    private void exitNotStarted(Throwable failure) {
        LOG.error("cannot start node: node={}, {}", self, failure.getMessage(), failure);
        exit(EXIT_FAILED);
    }

    private void watch() {
        try {
            group.get().awaitTermination();
        } catch (ExecutionException e) {
            exitNotStarted(e.getCause());
        } catch (NodeStartException e) {
            LOG.error("cannot restore the state", e);
            exit(EXIT_NOT_RESTORED);
        } catch (NodeFailedException e) {
            LOG.error("node failed", e);
            exit(EXIT_FAILED);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static ObjectNode members(Status status) {
        ObjectNode body = Message.newBody("dsfm_members_ok")
                .put("leads", status.getLeaderReady())
                .put("term", status.getTerm())
                .put("last_index", status.getLastLogIndex())
                .put("commit_index", status.getCommitIndex());
        ArrayNode voters = body.putArray("voters");
        ArrayNode learners = body.putArray("learners");
        status.getMembersList().forEach(member -> (member.getVotes() ? voters : learners).add(member.getNode()));
        return body;
    }

    private static ObjectNode error(Throwable failure) {
        return Message.error(ErrorCode.CRASH, failure.getMessage());
    }

    private void replyLater(Message message, CompletableFuture<ObjectNode> body) {
        var unused = body.exceptionally(failure -> error(ErrorMapping.cause(failure)))
                .thenAccept(done -> reply(message, done));
    }

    private void reply(Message message, ObjectNode body) {
        JsonNode id = message.body().get("msg_id");
        if (id != null) {
            out.accept(new Message(self, message.source(), body.set("in_reply_to", id)));
        }
    }

    /** Stops the node, flushes pending output, and deletes temporary data. */
    @Override
    public synchronized void close() {
        try {
            if (requests != null) {
                requests.close();
                closeGroup();
            }
            out.close();
            if (data != null) {
                data.deleteIfTemporary();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            LOG.warn("cannot delete the temporary directory: {}", e.toString());
        }
    }

    private void closeGroup() throws InterruptedException {
        try {
            group.get(CLOSE_STARTING_MILLIS, TimeUnit.MILLISECONDS).close();
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("no started node to close: {}", e.toString());
        }
    }
}
