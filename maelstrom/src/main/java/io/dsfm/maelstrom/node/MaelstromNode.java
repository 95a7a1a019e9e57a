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
import io.dsfm.ratis.thread.Daemons;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The program that Maelstrom starts for each node. It reads messages from standard input, starts a DSFM node on
 * {@code init}, and exits when the input closes. {@link NodeOptions} lists its settings.
 *
 * <p>Beyond Maelstrom's requests, it accepts those of the built-in harness, which {@code docs/node.md} lists.
 *
 * <p>Threading: the main thread reads the input.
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

    private final NodeOptions options;
    private final ProtocolWriter out;
    private @Nullable GroupNode group;
    private @Nullable DataDirectory data;
    private String self = "";

    MaelstromNode(NodeOptions options, ProtocolWriter out) {
        this.options = options;
        this.out = out;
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
        MaelstromNode node = new MaelstromNode(options, new ProtocolWriter(protocol, System::nanoTime));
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
        GroupNode started = group;
        String type = message.type();
        if (type.equals("init")) {
            onInit(message);
        } else if (started == null) {
            // Peers retry, and clients must not send requests before init.
            LOG.debug("ignoring a message before init: src={}, type={}", message.source(), type);
        } else if (!message.destination().equals(self)) {
            LOG.warn(
                    "ignoring a message for another node: src={}, dest={}, type={}",
                    message.source(),
                    message.destination(),
                    type);
        } else {
            dispatch(started, message);
        }
    }

    private void dispatch(GroupNode started, Message message) {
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
            default -> started.onMessage(message);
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
        if (group != null) {
            LOG.warn("ignoring a repeated init: src={}", message.source());
            return;
        }
        ObjectNode body = message.body();
        self = body.path("node_id").asText("");
        List<String> all = Message.texts(body.path("node_ids"));
        try {
            DataDirectory chosen = DataDirectory.of(options, self);
            data = chosen;
            long run = chosen.nextRun(System.currentTimeMillis());
            GroupNode started = new GroupNode(self, all, chosen.directory(), run, options, out);
            group = started;
            Daemons.start("watch", () -> watch(started));
        } catch (IOException
                | ConfigException
                | DamagedDataException
                | NodeStartException
                | IllegalArgumentException e) {
            LOG.error("cannot start node: node={}, {}", self, e.getMessage(), e);
            reply(message, error(e));
            exit(EXIT_FAILED);
            return;
        }
        reply(message, Message.newBody("init_ok"));
    }

    private static void watch(GroupNode started) {
        try {
            started.awaitTermination();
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
            if (group != null) {
                group.close();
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
}
