package io.dsfm.demo.check;

import io.dsfm.ratis.bench.PlainResult;
import io.dsfm.ratis.client.Result;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.StateMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.PrimitiveIterator;
import java.util.PriorityQueue;

/**
 * Verifies a run using only the clients' journals. Each input must have exactly one result. The sequences of all
 * results must be 1, 2, 3, ... without gaps, and must follow each client's submission order. The outputs must equal,
 * byte for byte, those of a fresh engine that executes the same inputs in the same order.
 *
 * <p>A gap is a violation even if no result is lost, because it could hide an input that was executed twice. Therefore
 * no other clients may have used the group.
 *
 * <p>Threading: one thread, after the journals are sealed.
 */
public final class Verifier {

    private static final int MAX_DESCRIBED = 3;

    /** The kinds of violation, as defined by {@link Verdict}. */
    private enum Kind {
        LOST,
        DUPLICATED,
        GAP,
        CONTRADICTED,
        REORDERED,
        REVERSED
    }

    /** A journal's next result in the order of sequences, and the results after it. */
    private record Head(long sequence, int client, int arrival, PrimitiveIterator.OfInt rest) {}

    private final List<Journal> journals;
    /** A fresh engine outside the group, which computes the expected outputs. */
    private final StateMachine model;

    private final PlainResult outputs = new PlainResult();
    private final PriorityQueue<Head> heads =
            new PriorityQueue<>(Comparator.comparingLong(Head::sequence).thenComparingInt(Head::client));
    private final Map<Kind, Long> counts = new EnumMap<>(Kind.class);
    private final Map<Kind, Integer> described = new EnumMap<>(Kind.class);
    private final List<String> findings = new ArrayList<>();

    /** For each journal, which request numbers have a result. */
    private final BitSet[] answered;

    /** For each journal, the highest request number seen so far. */
    private final long[] highestRequest;

    private Result previous = new Result(0, 0, 0, 0, new byte[0], List.of());

    private record Context(long index, long sequence, long timestampNanos, long clientId) implements InputContext {}

    private Verifier(List<Journal> journals, StateMachine fresh) {
        this.journals = journals;
        this.model = fresh;
        this.answered = new BitSet[journals.size()];
        Arrays.setAll(answered, i -> new BitSet(journals.get(i).submitted() + 1));
        this.highestRequest = new long[journals.size()];
    }

    /**
     * Verifies a run.
     *
     * @param journals the sealed journals of all clients
     * @param fresh an engine in its initial state
     * @throws IOException if a journal cannot be read
     */
    public static Verdict verify(List<Journal> journals, StateMachine fresh) throws IOException {
        Verifier verifier = new Verifier(journals, fresh);
        verifier.walk();
        return verifier.verdict();
    }

    /** Visits the results of all journals in the order of their sequences. */
    private void walk() throws IOException {
        for (int client = 0; client < journals.size(); client++) {
            advance(client, journals.get(client).inSequence().iterator());
        }
        for (Head head = heads.poll(); head != null; head = heads.poll()) {
            check(head.client, journals.get(head.client).result(head.arrival));
            advance(head.client, head.rest);
        }
    }

    private void advance(int client, PrimitiveIterator.OfInt arrivals) {
        if (arrivals.hasNext()) {
            int arrival = arrivals.nextInt();
            heads.add(new Head(journals.get(client).sequence(arrival), client, arrival, arrivals));
        }
    }

    /** Counts violations that share one description, and keeps the first few descriptions of each kind. */
    private void violation(Kind kind, long count, String text) {
        counts.merge(kind, count, Long::sum);
        int descriptions = described.merge(kind, 1, Integer::sum);
        if (descriptions <= MAX_DESCRIBED) {
            findings.add(text);
        }
    }

    private void check(int client, byte[] encoded) throws IOException {
        Journal journal = journals.get(client);
        Result result = ResultCodec.decode(encoded);
        String name = "client=" + journal.clientId() + ", request=" + result.requestNumber() + ", sequence="
                + result.sequence();
        boolean wasSubmitted = result.requestNumber() >= 1 && result.requestNumber() <= journal.submitted();
        boolean isSequenceTaken = result.sequence() == previous.sequence();
        if (wasSubmitted && answered[client].get((int) result.requestNumber())) {
            violation(Kind.DUPLICATED, 1, "a second result: " + name);
        } else if (isSequenceTaken) {
            violation(Kind.DUPLICATED, 1, "a second use of a sequence: " + name);
        }
        if (!wasSubmitted) {
            violation(Kind.CONTRADICTED, 1, "a result for an input that was never submitted: " + name);
        } else {
            answered[client].set((int) result.requestNumber());
        }
        checkOrder(client, result, name);
        if (wasSubmitted && !isSequenceTaken) {
            replay(journal, result, encoded, name);
        }
        previous = result;
    }

    private void checkOrder(int client, Result result, String name) {
        long missing = result.sequence() - previous.sequence() - 1;
        if (missing > 0) {
            violation(
                    Kind.GAP,
                    missing,
                    "no result has these sequences: from=" + (previous.sequence() + 1) + ", to="
                            + (result.sequence() - 1));
        }
        if (result.requestNumber() < highestRequest[client]) {
            violation(
                    Kind.REORDERED, 1, "executed after a later input, request=" + highestRequest[client] + ": " + name);
        }
        highestRequest[client] = Math.max(highestRequest[client], result.requestNumber());
        if (result.index() < previous.index() || result.timestampNanos() < previous.timestampNanos()) {
            violation(
                    Kind.REVERSED,
                    1,
                    "index or timestamp goes backwards: " + name + ", index=" + result.index() + " after "
                            + previous.index() + ", timestampNanos=" + result.timestampNanos() + " after "
                            + previous.timestampNanos());
        }
    }

    private void replay(Journal journal, Result result, byte[] encoded, String name) throws IOException {
        Context context = new Context(result.index(), result.sequence(), result.timestampNanos(), journal.clientId());
        outputs.begin(context);
        model.execute(
                context, ByteBuffer.wrap(journal.input(result.requestNumber())).asReadOnlyBuffer(), outputs);
        byte[] expected = ResultCodec.encode(result, outputs);
        if (!Arrays.equals(expected, encoded)) {
            violation(
                    Kind.CONTRADICTED,
                    1,
                    "the result differs from the model's: " + name + ", expected=" + hex(expected) + ", found="
                            + hex(encoded));
        }
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }

    private Verdict verdict() {
        long submitted = 0;
        long acknowledged = 0;
        for (int i = 0; i < answered.length; i++) {
            Journal journal = journals.get(i);
            submitted += journal.submitted();
            acknowledged += answered[i].cardinality();
            for (int request = answered[i].nextClearBit(1);
                    request <= journal.submitted();
                    request = answered[i].nextClearBit(request + 1)) {
                violation(Kind.LOST, 1, "no result: client=" + journal.clientId() + ", request=" + request);
            }
        }
        return new Verdict(
                submitted,
                acknowledged,
                counts.getOrDefault(Kind.LOST, 0L),
                counts.getOrDefault(Kind.DUPLICATED, 0L),
                counts.getOrDefault(Kind.GAP, 0L),
                counts.getOrDefault(Kind.CONTRADICTED, 0L),
                counts.getOrDefault(Kind.REORDERED, 0L),
                counts.getOrDefault(Kind.REVERSED, 0L),
                previous.sequence(),
                List.copyOf(findings));
    }
}
