package io.dsfm.check.judge;

import io.dsfm.check.judge.ChildReplay.Kind;
import io.dsfm.check.judge.ChildReplay.Value;
import io.dsfm.check.project.ApplicationFrames;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.statemachine.Digest64;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Collects the values of one variant in a {@link ChildReplay}. */
final class ValueProbe implements Probe {

    private final String variant;
    private final Queue<ChildReplay.Query> queries;
    private final Restores restores;

    /** Concurrent, because a replay that has timed out may still add to it. */
    private final Queue<Value> values = new ConcurrentLinkedQueue<>();

    ValueProbe(String variant, List<ChildReplay.Query> queries, Restores restores) {
        this.variant = variant;
        this.queries = new ArrayDeque<>(queries);
        this.restores = restores;
    }

    @Override
    public void beforeEntry(Replica replica, InputBatch entry) {
        restores.beforeEntry(replica, entry);
    }

    @Override
    public void onState(Replica replica) {
        long sequence = replica.sequence();
        add(Kind.STATE, sequence, 0, bytes(replica.resultDigest()));
        while (!queries.isEmpty() && queries.element().sequence() <= sequence) {
            ask(replica, queries.remove());
        }
        if (Long.bitCount(sequence) <= 1) { // at powers of two, so that a long log costs few snapshots
            ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
            try {
                replica.machine().writeSnapshot(snapshot);
            } catch (IOException | RuntimeException | AssertionError e) {
                throw new Found(ApplicationFrames.describe(e), e);
            }
            add(Kind.SNAPSHOT, sequence, 0, bytes(Digest64.of(snapshot.toByteArray())));
        }
    }

    private void ask(Replica replica, ChildReplay.Query query) {
        try {
            add(
                    Kind.ANSWER,
                    replica.sequence(),
                    query.call(),
                    replica.query(query.caller(), query.bytes()).clone());
        } catch (RuntimeException | StackOverflowError | AssertionError e) {
            add(
                    Kind.FAILURE,
                    replica.sequence(),
                    query.call(),
                    ApplicationFrames.describe(e).getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Adds the outputs of the finished replay, and returns all values in the order in which they arose. */
    List<Value> values(Transcript transcript) {
        transcript.steps().forEach(step -> add(Kind.OUTPUT, step.sequence(), 0, step.output()));
        Transcript.Stop stop = transcript.stop();
        if (stop != null) {
            add(Kind.FAILURE, stop.sequence(), 0, stop.description().getBytes(StandardCharsets.UTF_8));
        }
        return values.stream()
                .sorted(Comparator.comparingLong(Value::sequence).thenComparing(value -> value.kind() != Kind.OUTPUT))
                .toList();
    }

    private void add(Kind kind, long sequence, int call, byte[] bytes) {
        values.add(new Value(variant, kind, sequence, call, bytes));
    }

    private static byte[] bytes(long digest) {
        return ByteBuffer.allocate(Long.BYTES).putLong(digest).array();
    }
}
