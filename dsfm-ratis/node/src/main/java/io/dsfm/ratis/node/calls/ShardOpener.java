package io.dsfm.ratis.node.calls;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.proto.Calls;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Founds and opens a node's shard, and stops a node whose shard map contradicts its data. Each round starts from the group's
 * committed {@code $Describe}, so any leader continues where another has stopped.
 *
 * <pre>
 * not founded   the leader submits $Found
 * founded       once all shards are founded with the same names, the leader records their group ids by another $Found
 * recorded      once all shards have recorded the same ids, the leader submits $Open
 * open          every node opens its {@link ShardGate}, and does nothing more
 * </pre>
 *
 * <p>A shard records ids only once, and they include its own. Two groups with one name therefore cannot both open with the
 * same other shard.
 *
 * <p>A node without a shard map takes one round, once it knows that its group is founded. Until it stops, the service still
 * checks the keys.
 *
 * <p>Threading: any thread calls {@link #onTick}. A round runs on the links' event loop.
 */
public final class ShardOpener {

    private static final Logger LOG = LoggerFactory.getLogger(ShardOpener.class);
    private static final String DESCRIBE = "$Describe";
    private static final long PAUSE_MILLIS_MIN = 50;
    private static final long PAUSE_MILLIS_MAX = 1_000;

    /** What an opener needs to know about its node. */
    public interface Node {

        /** Whether the node has executed what its group had committed a moment ago. */
        boolean isCaughtUp();

        boolean isLeader();

        /** Whether the node knows its group to be founded, as a shard or not. */
        boolean isFounded();

        /** Empty until the group's first entry is committed. */
        String groupId();

        /** Returns why the protocol's inputs may not be written yet, or null. */
        @Nullable
        String whyUnsupported();

        void stop(ConfigException cause);
    }

    private final FoundingRules rules;
    private final ShardGate gate;
    private final GroupLinks links;
    private final LocalReads reads;
    private final Node node;
    /** Set during a round and the pause after it, and permanently after the last round. */
    private final AtomicBoolean isBusy = new AtomicBoolean();
    /** Why each shard has objected, or has not answered, when it was last asked; empty if it has agreed. */
    private final Map<String, String> objections = new HashMap<>();

    private long pauseMillis = PAUSE_MILLIS_MIN;
    private String awaited = "";

    public ShardOpener(NodeConfig config, ShardGate gate, GroupLinks links, LocalReads reads, Node node) {
        this.rules = new FoundingRules(config);
        this.gate = gate;
        this.links = links;
        this.reads = reads;
        this.node = node;
    }

    /** Refuses a shard map that cannot be right, whatever the data says. */
    public static void checkAtStartup(NodeConfig config, BooleanSupplier isService) throws ConfigException {
        if (config.network().shards() != null && !isService.getAsBoolean()) {
            throw FoundingRules.wrong("the application is not a service", "no shard map");
        }
        new FoundingRules(config).requireListed();
    }

    /** Starts a round, unless one is running or none is needed. */
    public void onTick() {
        boolean isNeeded = !rules.names().isEmpty() || node.isFounded();
        if (isNeeded && isBusy.compareAndSet(false, true)) {
            try {
                links.loop().execute(this::startRound);
            } catch (RejectedExecutionException e) {
                LOG.debug("the node is shutting down", e);
            }
        }
    }

    private void startRound() {
        // Before the read: a replay passes through earlier rows and versions, which say nothing about today's.
        boolean isCurrent = node.isCaughtUp();
        reads.read(DESCRIBE, Empty.getDefaultInstance(), (response, failure) -> {
            try {
                onOwn(parse(response), failure, isCurrent);
            } catch (ConfigException e) {
                node.stop(e);
            }
        });
    }

    private void onOwn(Calls.@Nullable Description own, @Nullable Throwable failure, boolean isCurrent)
            throws ConfigException {
        if (own != null && FoundingRules.isFounded(own)) {
            rules.requireSameMap(own);
            if (FoundingRules.isOpen(own) || rules.names().isEmpty()) {
                open();
            } else if (isCurrent && canSubmit()) {
                new Poll(own).start();
            } else {
                endRound();
            }
        } else if (!isCurrent || rules.names().isEmpty()) {
            endRound();
        } else if (own != null) {
            rules.requireFoundable(own);
            found();
        } else if (failure instanceof RejectedException rejected && rejected.isUnimplemented()) {
            throw FoundingRules.wrong(
                    "the service was built with a library that has no shards", "a rebuilt service, or no shard map");
        } else {
            endRound();
        }
    }

    private void open() {
        if (!awaited.isEmpty()) {
            LOG.info(
                    "the shard is open: shard={}, shards={}",
                    rules.name(),
                    rules.names().size());
        }
        gate.open();
    }

    /** Says what this node waits for if it cannot. */
    private boolean canSubmit() {
        String why = node.isLeader() ? node.whyUnsupported() : "waiting for the leader, whose status says more";
        if (why != null) {
            await(why);
        }
        return why == null;
    }

    private void found() {
        String groupId = node.groupId();
        if (!canSubmit() || groupId.isEmpty()) {
            endRound();
            return;
        }
        submit(
                "$Found",
                Calls.Found.newBuilder()
                        .setName(rules.name())
                        .setGroupId(groupId)
                        .addAllShards(rules.names())
                        .build());
    }

    private void submit(String name, MessageLite request) {
        links.own().submit(name, request, (response, failure) -> {
            if (failure == null) {
                pauseMillis = PAUSE_MILLIS_MIN;
                var unused = links.loop().schedule(this::startRound, PAUSE_MILLIS_MIN, TimeUnit.MILLISECONDS);
            } else {
                await("the input " + name + " has failed: " + failure.getMessage());
                endRoundSlowly();
            }
        });
    }

    private void await(String what) {
        gate.onWaiting(what);
        if (!what.equals(awaited)) {
            awaited = what;
            LOG.info("the shard is not open yet: shard={}, {}", rules.name(), what);
        }
    }

    private void endRound() {
        isBusy.set(false);
    }

    /** Ends a round that has sent requests in vain. */
    private void endRoundSlowly() {
        var unused = links.loop().schedule(this::endRound, pauseMillis, TimeUnit.MILLISECONDS);
        pauseMillis = Math.min(2 * pauseMillis, PAUSE_MILLIS_MAX);
    }

    private static Calls.@Nullable Description parse(@Nullable ByteString response) {
        try {
            return response == null ? null : Calls.Description.parseFrom(response);
        } catch (InvalidProtocolBufferException e) {
            return null;
        }
    }

    /** Asks every other shard once. No answer is kept for a later round, because an unopened shard may be founded again. */
    private final class Poll {

        private final Calls.Description own;
        private final Map<String, Calls.Description> agreeing = new HashMap<>();
        private int unanswered;

        Poll(Calls.Description own) {
            this.own = own;
        }

        void start() {
            agreeing.put(rules.name(), own);
            for (String shard : rules.names()) {
                if (!shard.equals(rules.name())) {
                    unanswered++;
                    objections.putIfAbsent(shard, "it has not answered yet");
                    Objects.requireNonNull(links.peer(shard))
                            .query(
                                    DESCRIBE,
                                    Empty.getDefaultInstance(),
                                    (response, failure) -> onAnswer(shard, parse(response), failure));
                }
            }
            proceed();
        }

        private void onAnswer(String shard, Calls.@Nullable Description other, @Nullable Throwable failure) {
            unanswered--;
            String objection = other == null
                    ? "it does not answer" + (failure == null ? "" : ": " + failure.getMessage())
                    : rules.objection(shard, other, own);
            objections.put(shard, objection == null ? "" : objection);
            if (other != null && objection == null) {
                agreeing.put(shard, other);
            }
            proceed();
        }

        private void proceed() {
            // A shard that has not recorded the ids may itself wait for another, which is then the one to name.
            rules.names().stream()
                    .filter(shard -> !objections.getOrDefault(shard, "").isEmpty())
                    .min(Comparator.comparing(shard -> FoundingRules.NOT_RECORDED.equals(objections.get(shard))))
                    .ifPresent(shard -> await("waiting for shard " + shard + ": " + objections.get(shard)));
            if (unanswered > 0) {
                return;
            }
            if (agreeing.size() < rules.names().size()) {
                endRoundSlowly();
            } else if (own.getFounded().getGroupIdsCount() == 0) {
                submit(
                        "$Found",
                        own.getFounded().toBuilder().addAllGroupIds(groupIds()).build());
            } else {
                submit(
                        "$Open",
                        Calls.Open.newBuilder()
                                .addAllGroupIds(own.getFounded().getGroupIdsList())
                                .build());
            }
        }

        /** The first shard's ids apply to all, whichever groups this node's addresses lead to. */
        private List<String> groupIds() {
            Calls.Found first = agreeing.get(rules.names().get(0)).getFounded();
            return first.getGroupIdsCount() > 0
                    ? first.getGroupIdsList()
                    : rules.names().stream()
                            .map(shard -> agreeing.get(shard).getFounded().getGroupId())
                            .toList();
        }
    }
}
