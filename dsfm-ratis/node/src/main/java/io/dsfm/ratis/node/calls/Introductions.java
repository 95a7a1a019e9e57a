package io.dsfm.ratis.node.calls;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.dsfm.ratis.client.ShardDescriptions;
import io.dsfm.ratis.config.NamedGroup;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.ShardMap;
import io.dsfm.ratis.network.access.GroupPolicy;
import io.dsfm.ratis.proto.Calls;
import io.dsfm.ratis.wire.Envelopes;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Keeps calls within their deployment, although another deployment may use the same group names. A courier introduces its group
 * on each new client, by a query, and sends nothing if either side objects.
 *
 * <pre>
 * the sender checks     that a shard of its map has recorded the same group ids
 * the receiver checks   that its files give the sender's name to that group, and unless it has accepted the history id:
 *                         with addresses for that name, that the sender's group answers there
 *                         without, that any changed history id belongs to a group that has lost history
 * </pre>
 *
 * <p>Threading: the links' event loop; any thread may call the public methods.
 */
public final class Introductions {
    private static final Logger LOG = LoggerFactory.getLogger(Introductions.class);
    private static final String DESCRIBE = "$Describe";
    private static final String NO_OBJECTION = "";

    /** Any client may send an introduction, and each search opens connections. */
    private static final int SEARCHES_MAX = 64;

    /** What the checks need to know about the own group, while this node leads it. */
    public interface Node {
        String groupId();

        /** Whether the group has ever been restored or recovered by force, or has had results revoked. */
        boolean hasLostHistory();
    }

    private final NodeConfig config;
    private final GroupPolicy policy;
    private final GroupLinks links;
    private final LocalReads reads;
    private final Node node;
    private final RateLimitedWarning warning = new RateLimitedWarning();
    private int searches;

    public Introductions(NodeConfig config, GroupLinks links, LocalReads reads, Node node) {
        this.config = config;
        this.policy = new GroupPolicy(config);
        this.links = links;
        this.reads = reads;
        this.node = node;
    }

    /** The sender's side: a {@link GroupLink.Handshake} before a call. */
    void introduce(Calls.Call call, GroupLink link, Consumer<@Nullable Throwable> done) {
        String peer = call.getTo();
        Seeds seeds = links.seeds(peer);
        var unused = readPairs()
                .thenCompose(own -> ask(
                        Calls.Description.parser(), answer -> link.query(DESCRIBE, introduction(call, own), answer)))
                .thenCompose(other -> objectionToReceiver(peer, other))
                .whenComplete((objection, failure) -> {
                    if (failure != null) {
                        seeds.onNoAnswer();
                        done.accept(cause(failure));
                    } else if (objection.isEmpty()) {
                        done.accept(null);
                    } else {
                        String message = objection + ": peer=" + peer + ", addresses=" + seeds.current();
                        warning.log(LOG, Level.WARN, peer, "calls are held back: " + message);
                        seeds.onWrongGroup();
                        done.accept(new IOException(message));
                    }
                });
    }

    private Calls.Introduction introduction(Calls.Call call, Calls.Pairs own) {
        return Calls.Introduction.newBuilder()
                .setFrom(call.getFrom())
                .setFromGroup(config.group())
                .setSenderHistory(call.getSenderHistory())
                .setReceiverHistory(call.getReceiverHistory())
                .setGroupId(node.groupId())
                .setHasLostHistory(hasLostHistory(own))
                .build();
    }

    private CompletableFuture<String> objectionToReceiver(String peer, Calls.Description other) {
        if (!isShard(peer)) {
            return completedFuture(other.getObjection());
        }
        // An open shard knows that all of its peers have recorded the ids, even those that are not open yet.
        return ask(Calls.Description.parser(), answer -> reads.read(DESCRIBE, Empty.getDefaultInstance(), answer))
                .thenApply(own -> own.getFounded()
                                .getGroupIdsList()
                                .equals(other.getFounded().getGroupIdsList())
                        ? other.getObjection()
                        : ShardDescriptions.otherDeployment(
                                peer, own.getFounded().getName()));
    }

    public static boolean isIntroduction(byte[] query) {
        ByteBuffer envelope = ByteBuffer.wrap(query);
        return Envelopes.isReserved(envelope)
                && Envelopes.name(envelope).equals(DESCRIBE)
                && Envelopes.body(envelope).length > 0;
    }

    /** The receiver's side: returns the service's reply to an introduction, with this node's objection if it has one. */
    public CompletableFuture<byte[]> answer(byte[] query, byte[] reply) {
        Calls.Introduction sender;
        Calls.Description own;
        try {
            sender = Calls.Introduction.parseFrom(Envelopes.body(ByteBuffer.wrap(query)));
            own = ShardDescriptions.decode(reply);
        } catch (IOException e) {
            return completedFuture(reply); // no node has asked, or the service has no calls
        }
        return readPairs()
                .thenComposeAsync(pairs -> objectionToSender(sender, pairs), links.loop())
                .thenApply(objection -> ServiceWire.request(
                        DESCRIBE, own.toBuilder().setObjection(objection).build()));
    }

    private CompletableFuture<String> objectionToSender(Calls.Introduction sender, Calls.Pairs own) {
        String name = sender.getFrom();
        String unexpected = policy.whyUnexpected(name, sender.getFromGroup());
        if (unexpected != null) {
            return completedFuture(unexpected);
        }
        long accepted = own.getPairsList().stream()
                .filter(pair -> pair.getPeer().equals(name))
                .mapToLong(Calls.Pair::getPeerHistory)
                .findFirst()
                .orElse(0);
        boolean onlyForwards = sender.getSenderHistory() == 0;
        // The recorded group ids identify a shard, but its restored copies share them.
        boolean isOriginalShard = isShard(name) && !sender.getHasLostHistory();
        if (onlyForwards || isOriginalShard || sender.getSenderHistory() == accepted) {
            return completedFuture(NO_OBJECTION);
        }
        NamedGroup listed = config.network().group(name).orElse(null);
        return listed == null || listed.addresses().isEmpty()
                ? completedFuture(compareHistories(sender, accepted, own))
                : search(listed, sender.getGroupId());
    }

    private String compareHistories(Calls.Introduction sender, long accepted, Calls.Pairs own) {
        String remedy =
                "; correct the sender's addresses, or if that group was created again, list the sender's addresses under 'calls' in the receiver's files";
        if (accepted != 0 && !sender.getHasLostHistory()) {
            return "the receiver has calls with another group named " + sender.getFrom() + remedy;
        }
        boolean expectsOther = sender.getReceiverHistory() != 0 && sender.getReceiverHistory() != own.getHistory();
        if (expectsOther && !hasLostHistory(own)) {
            return "the sender has calls with another group named " + config.group() + remedy;
        }
        if (accepted == 0) {
            warnOfUnidentified(sender);
        }
        return NO_OBJECTION;
    }

    /** A refusal would stop every new pair whose receiver does not list its sender, which is a valid configuration. */
    private void warnOfUnidentified(Calls.Introduction sender) {
        warning.log(
                LOG,
                Level.WARN,
                "unidentified " + sender.getFrom(),
                "accepting the first calls of a group that may belong to another deployment: name=" + sender.getFrom()
                        + ", groupId=" + sender.getGroupId() + "; compare the id with the sender's 'dsfm status', and"
                        + " list the sender's addresses under 'calls' in this group's files");
    }

    private CompletableFuture<String> search(NamedGroup listed, String groupId) {
        if (searches >= SEARCHES_MAX) {
            return completedFuture("the receiver is checking too many new senders");
        }
        CompletableFuture<?> found = links.find(listed, groupId);
        searches++;
        return found.handle((reply, failure) -> {
            searches--;
            if (failure == null) {
                return NO_OBJECTION;
            }
            warning.log(
                    LOG,
                    Level.WARN,
                    listed.name(),
                    "refused calls from a group that does not answer at its configured addresses: name=" + listed.name()
                            + ", groupId=" + groupId + ", cause="
                            + cause(failure).getMessage());
            return "the receiver does not find group id " + groupId + " at its addresses for " + listed.name()
                    + ", so they may belong to different deployments; check the addresses in the files of both";
        });
    }

    /** A pair starts a stream with each loss, which reveals a choice that the log no longer has. */
    private boolean hasLostHistory(Calls.Pairs own) {
        return node.hasLostHistory() || own.getPairsList().stream().anyMatch(pair -> pair.getSentCount() > 1);
    }

    private boolean isShard(String name) {
        ShardMap map = config.network().shards();
        return map != null && map.names().contains(name);
    }

    private CompletableFuture<Calls.Pairs> readPairs() {
        Calls.OutboxRequest all = Calls.OutboxRequest.newBuilder().setAll(true).build();
        return ask(Calls.Pairs.parser(), answer -> reads.read("$Outbox", all, answer));
    }

    private static <T> CompletableFuture<T> ask(Parser<T> parser, Consumer<GroupLink.Callback> request) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        request.accept((response, failure) -> {
            if (response == null) {
                answer.completeExceptionally(failure);
                return;
            }
            try {
                answer.complete(parser.parseFrom(response));
            } catch (InvalidProtocolBufferException e) {
                answer.completeExceptionally(e);
            }
        });
        return answer;
    }

    private static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException ? failure.getCause() : failure;
    }
}
