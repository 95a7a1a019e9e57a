package io.dsfm.ratis.faults;

import io.dsfm.ratis.client.ResultStream;
import io.dsfm.ratis.client.StreamEndedException;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.base.replica.OutputReader;
import io.dsfm.ratis.peer.MemoryLinks.Message;
import io.dsfm.ratis.peer.MemoryLinks.Part;
import io.dsfm.ratis.peer.PeerMessage;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.stored.backup.RecoverableData;
import io.dsfm.ratis.stored.history.StoredData;
import io.dsfm.ratis.stored.replay.DigestPoint;
import io.dsfm.ratis.stored.replay.Replay;
import io.dsfm.ratis.stored.replay.ReplayException;
import io.dsfm.ratis.stored.replay.ReplayListener;
import io.dsfm.ratis.stored.replay.ReplayRange;
import io.dsfm.ratis.stored.replay.ReplayStart;
import io.dsfm.ratis.stored.restore.Restore;
import io.dsfm.ratis.stored.restore.RestoreException;
import io.dsfm.ratis.stream.StreamResult;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongPredicate;

/**
 * Triggers a {@link Defect}, decides the dispute if the group halts, and checks that each sequence has one result: in replies,
 * retries, every node's stream, and a replay. Only the operator's choice may replace one.
 *
 * <p>Threading: any thread.
 */
final class Disagreement {

    private static final Duration POLL = Duration.ofMillis(100);

    private final Stage stage;
    private final Variants variants;
    private final Defect defect;
    private final boolean revokes;
    /** For each sequence, its replies, and where each was first seen. */
    private final Map<Long, Map<Journal.Reply, String>> seen = new ConcurrentSkipListMap<>();

    private final List<CompletableFuture<?>> watchers = new CopyOnWriteArrayList<>();
    /** The chain digest of the correct output in a tie. */
    private volatile long correctDigest;

    private volatile boolean hasDecided;
    private volatile boolean hasFaultyNodeLed;
    private volatile boolean isOver;

    /** {@code revokes} says whether the operator chooses the correct output, or keeps the released one. */
    Disagreement(Stage stage, Variants variants, boolean revokes) {
        this.stage = stage;
        this.variants = variants;
        this.defect = variants.defect;
        this.revokes = revokes;
        if (defect.role() == Defect.Role.FOLLOWER) {
            stage.subject = stage.followers().get(0);
        }
        variants.node = defect.role() == Defect.Role.LEADER ? stage.leader : stage.subject;
    }

    /** Returns when all instances have computed their outputs, and an operator could choose one. A write follows the tied input. */
    void causeTie() {
        stage.submitKeyed(FaultyJournal.TRIGGER)
                .thenAccept(result -> see(result.sequence(), result.reply(), "the first reply"));
        stage.write();
        Operator.require("a tie", () -> {
            Map<String, Long> digests = stage.operator.unreleasedDigests(variants.wrongSequence);
            correctDigest = digests.getOrDefault(variants.node + "/0", 0L);
            return digests.size() == stage.voters().size() * variants.names().size();
        });
    }

    /** Returns when all nodes have passed the bug. */
    void run() {
        if (!defect.isTie()) {
            stage.unavailable.add(variants.node);
        }
        stage.voters().forEach(node -> watch(() -> readStream(node, sequence -> isOver)));
        watch(this::decideIfHalted);
        if (defect.isTie()) {
            stage.write().join(); // unlike a retry, this first input after the choice needs agreement again
        }
        submit("a reply");
        stage.operator.until(this::isAgreed);
    }

    private void watch(Runnable step) {
        watchers.add(CompletableFuture.runAsync(
                () -> {
                    while (!isOver) {
                        step.run();
                        Threads.pause(POLL);
                    }
                },
                Threads::start));
    }

    private void submit(String source) {
        for (long number : List.of(FaultyJournal.TRIGGER, FaultyJournal.PROBE)) {
            stage.operator.until(() -> stage.submitKeyed(number)
                    .thenAccept(result -> see(result.sequence(), result.reply(), source))
                    .handle((done, refusal) -> refusal == null)
                    .join());
        }
    }

    private void see(long sequence, byte[] reply, String source) {
        seen.computeIfAbsent(sequence, unused -> new ConcurrentHashMap<>())
                .putIfAbsent(Journal.Reply.of(reply), source);
    }

    /** Reads from the node's oldest result on. Returns false if the stream ends first, as after a revocation. */
    private boolean readStream(String node, LongPredicate isLast) {
        StreamOptions options = StreamOptions.builder(
                        List.of(Cluster.member(node).clientAddress()))
                .from(StreamOptions.OLDEST)
                .build();
        long deadlineNanos = System.nanoTime() + Stage.BOUND.toNanos();
        try (ResultStream stream = ResultStream.open(options, stage.cluster.transport("console"))) {
            for (long sequence = 0; System.nanoTime() - deadlineNanos < 0; ) {
                StreamResult result = stream.take(POLL);
                if (result != null) {
                    sequence = result.sequence();
                    see(sequence, result.reply(), "the stream of " + node);
                }
                if (isLast.test(sequence)) {
                    return true;
                }
            }
            return false;
        } catch (StreamEndedException e) {
            return false;
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private void decideIfHalted() {
        if (defect.isTie()) {
            stage.operator.tryBreakTie(variants.wrongSequence, correctDigest);
        } else if (mayNeedAllVoters()) {
            hasDecided |= stage.operator.tryDecide(revokes, variants.wrongSequence);
        }
    }

    /** Whether a quorum may have to wait for these nodes. In a tie under {@code majority}, only one has the chosen state. */
    boolean mayWaitFor(List<String> victims) {
        return mayNeedAllVoters()
                || defect.isTie() && defect.policy() == Defect.Policy.MAJORITY && victims.contains(variants.node);
    }

    /** Whether a wrong output may hold up a quorum, until all nodes are counted and the operator has decided. */
    private boolean mayNeedAllVoters() {
        return defect.canWin() && hasFaultyNodeLed;
    }

    void onMessage(Message message) {
        if (message.type() == PeerMessage.APPEND_ENTRIES
                && message.part() != Part.REPLY
                && message.from().equals(variants.node)) {
            hasFaultyNodeLed = true;
        }
    }

    private boolean hasSeenWrongReply() {
        return seen.values().stream()
                .flatMap(replies -> replies.keySet().stream())
                .anyMatch(Disagreement::isWrong);
    }

    private static boolean isWrong(Journal.Reply reply) {
        return reply.version() < 0;
    }

    private boolean isAgreed() {
        List<Status> nodes = stage.operator.statuses(false);
        return nodes.size() == stage.voters().size()
                && nodes.stream().allMatch(Status::getReady)
                && SlowCall.isAgreed(nodes);
    }

    /** Runs after everything is healed. */
    void check() {
        stop();
        watchers.forEach(watcher -> Operator.require("the end of a watcher", watcher));
        if (hasDecided && revokes) {
            seen.values().forEach(replies -> replies.keySet().removeIf(Disagreement::isWrong));
        }
        Operator.require("late retries", CompletableFuture.runAsync(() -> submit("a late retry"), Threads::start));
        stage.commit();
        Operator.require("all nodes have the same state", this::isAgreed);
        long last = stage.operator.awaitLeader().getReleasedSequence();
        for (String node : stage.voters()) {
            Operator.require("the stream of " + node, () -> readStream(node, sequence -> sequence >= last));
            replay(node, true);
            if (!replay(node, false) && !hasSeenWrongReply()) {
                throw new AssertionError("the correct variant cannot replay the log of " + node);
            }
        }
        seen.forEach((sequence, replies) -> {
            if (replies.size() > 1) {
                throw new AssertionError("a sequence has two results: sequence=" + sequence + ", " + replies);
            }
        });
        if (hasSeenWrongReply() && (revokes || !hasDecided)) {
            throw new AssertionError("a wrong result stands, although no operator has kept it: " + seen);
        }
        if (!hasSeenWrongReply()) {
            stage.voters().forEach(this::restore);
        }
    }

    /** Returns whether the variant reproduces the node's log. */
    private boolean replay(String node, boolean isFaulty) {
        var range = new ReplayRange(ReplayRange.OLDEST, ReplayRange.END, Integer.MAX_VALUE);
        try (StoredData data = StoredData.open(stage.cluster.file(node))) {
            return new Replay(data, variants.offline(isFaulty), List.of(), range, 1 << 10, new Silent())
                    .run(outcome -> {
                        ByteBuffer reply = new OutputReader(outcome.response().output()).reply();
                        byte[] bytes = new byte[reply.remaining()];
                        reply.get(bytes);
                        see(outcome.response().sequence(), bytes, "a replay of " + node);
                    })
                    .difference()
                    .isEmpty();
        } catch (ReplayException e) {
            return false;
        } catch (IOException | ConfigException | DamagedDataException e) {
            throw new AssertionError("cannot replay " + node + ": " + e, e);
        }
    }

    private void restore(String node) {
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        try {
            RecoverableData.of(stage.cluster.file(node)).backUp(backup);
            Restore.dryRun(new ByteArrayInputStream(backup.toByteArray()), variants.offline(false));
        } catch (IOException | DamagedDataException | RestoreException e) {
            throw new AssertionError("cannot restore a backup of " + node + ": " + e, e);
        }
    }

    void stop() {
        isOver = true;
    }

    private static final class Silent implements ReplayListener {
        @Override
        public void onNote(String note) {}

        @Override
        public void onStart(ReplayStart start) {}

        @Override
        public void onDigest(DigestPoint point) {}

        @Override
        public void onProgress(long index, long sequence) {}
    }
}
