package io.dsfm.ratis.faults.random;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.faults.Journal;
import io.dsfm.ratis.stream.StreamResult;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Collects what replies, retries and streams have shown for each sequence.
 *
 * <p>Threading: any thread.
 */
final class Results {

    /** The type of the event that a wrong timer emits. */
    static final int WRONG_EVENT = 99;

    /** What only a stream shows of a result. A reply lacks the events of other audiences. */
    private record Streamed(long chainDigest, List<ByteString> events) {}

    private record Seen(
            ByteString reply, long index, @Nullable Streamed streamed, String source, boolean isAfterRestart) {

        boolean isCommitted() {
            return streamed != null;
        }

        boolean contradicts(Seen other) {
            boolean areStreamed = streamed != null && other.streamed != null;
            return !reply.equals(other.reply) || (areStreamed && !streamed.equals(other.streamed));
        }
    }

    final Events events = new Events();

    private final Application application;
    private final Map<Long, Set<Seen>> bySequence = new TreeMap<>();
    private final Shown shown;
    private long lastCommittedSequence;
    private long revokedFrom = Long.MAX_VALUE;
    private boolean isAfterRestart;
    private @Nullable String wrong;
    private @Nullable String broken;

    /** Learns of each input that a client has seen. */
    interface Shown {
        void onShown(long number, boolean isStreamed, String source);
    }

    Results(Application application, Shown shown) {
        this.application = application;
        this.shown = shown;
    }

    void onAnswer(List<Long> journal, String source) {
        if (!journal.isEmpty()) {
            shown.onShown(journal.get(journal.size() - 1), false, source);
        }
    }

    /** The highest sequence that a stream has shown. */
    synchronized long lastCommittedSequence() {
        return lastCommittedSequence;
    }

    void onReply(Result result, String source) {
        see(result.sequence(), result.index(), result.reply(), null, source);
    }

    void onStreamed(StreamResult result, String source) {
        List<ByteString> payloads = result.events().stream()
                .map(event -> ByteString.copyFrom(event.payload()))
                .toList();
        see(result.sequence(), result.index(), result.reply(), new Streamed(result.chainDigest(), payloads), source);
        for (ByteString payload : payloads) {
            Call call = Call.in(payload.asReadOnlyByteBuffer());
            if (call != null && call.has(Call.SETS_TIMER)) {
                events.onTimerFired(call.number(), result.sequence(), result.timestampNanos());
            }
        }
        events.onStreamed(result.sequence());
        if (result.events().stream().anyMatch(event -> event.type() == WRONG_EVENT)) {
            onWrong("a timer's event in " + source + ": sequence=" + result.sequence());
        }
    }

    private synchronized void see(long sequence, long index, byte[] reply, @Nullable Streamed streamed, String source) {
        bySequence
                .computeIfAbsent(sequence, unused -> new LinkedHashSet<>())
                .add(new Seen(ByteString.copyFrom(reply), index, streamed, source, isAfterRestart));
        if (streamed != null) {
            lastCommittedSequence = Math.max(lastCommittedSequence, sequence);
        }
        Optional<Journal.Reply> call = application.replyOf(reply);
        call.ifPresent(decoded -> shown.onShown(decoded.number(), streamed != null, source));
        call.filter(decoded -> decoded.version() < 0)
                .ifPresent(decoded -> onWrong(source + ": sequence=" + sequence + ", " + decoded));
    }

    synchronized void onWrong(String what) {
        wrong = wrong == null ? what : wrong;
    }

    /** Notes a violation that a client has found by itself. */
    synchronized void onBroken(String what) {
        broken = broken == null ? what : broken;
    }

    /** An operator may take back the results from this sequence on, as far as they have been seen. */
    synchronized void onRevoking(long sequence) {
        revokedFrom = Math.min(revokedFrom, sequence);
        if (isAfterRestart) {
            isAfterRestart = false;
            bySequence.keySet().removeIf(each -> each >= sequence);
        }
    }

    /** No node can show a revoked result from now on. */
    synchronized void onSettledAfterRestart() {
        isAfterRestart = true;
    }

    synchronized boolean hasRevoked() {
        return revokedFrom != Long.MAX_VALUE;
    }

    synchronized Optional<String> wrong() {
        return Optional.ofNullable(wrong);
    }

    /** {@code mayLoseReplies} says whether the release level allows the faults so far to take back an uncommitted result. */
    synchronized Optional<String> contradiction(boolean mayLoseReplies) {
        for (Map.Entry<Long, Set<Seen>> sequence : bySequence.entrySet()) {
            List<Seen> binding = binding(sequence.getKey(), mayLoseReplies);
            for (Seen one : binding) {
                Optional<Seen> other = binding.stream().filter(one::contradicts).findAny();
                if (other.isPresent()) {
                    return Optional.of("a sequence has two results: sequence=" + sequence.getKey() + ", "
                            + describe(one) + ", " + describe(other.get()));
                }
            }
        }
        return Optional.ofNullable(broken);
    }

    /** Compares the results that still stand with a journal, which must hold all inputs up to a log index. */
    synchronized Optional<String> missingFrom(List<Long> journal, long throughIndex, boolean mayLoseReplies) {
        for (long sequence : bySequence.keySet()) {
            for (Seen seen : binding(sequence, mayLoseReplies)) {
                boolean isMissing = application
                        .replyOf(seen.reply.toByteArray())
                        .filter(reply ->
                                reply.place() >= journal.size() || journal.get(reply.place()) != reply.number())
                        .isPresent();
                if (isMissing && seen.index <= throughIndex) {
                    return Optional.of("sequence=" + sequence + ", " + describe(seen) + ", inputs=" + journal.size());
                }
            }
        }
        return Optional.empty();
    }

    private List<Seen> binding(long sequence, boolean mayLoseReplies) {
        return bySequence.get(sequence).stream()
                .filter(seen ->
                        seen.isAfterRestart || (sequence < revokedFrom && (seen.isCommitted() || !mayLoseReplies)))
                .toList();
    }

    private String describe(Seen seen) {
        return application
                        .replyOf(seen.reply.toByteArray())
                        .map(String::valueOf)
                        .orElse("no reply") + " in " + seen.source;
    }
}
