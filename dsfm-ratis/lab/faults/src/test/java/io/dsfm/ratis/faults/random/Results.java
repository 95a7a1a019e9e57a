package io.dsfm.ratis.faults.random;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.client.Result;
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

    /** {@code chainDigest} is 0 where the source has none. */
    private record Seen(
            ByteString reply, long chainDigest, String source, boolean isCommitted, boolean isAfterRestart) {
        boolean contradicts(Seen other) {
            boolean haveDigests = chainDigest != 0 && other.chainDigest != 0;
            return !reply.equals(other.reply) || (haveDigests && chainDigest != other.chainDigest);
        }
    }

    private final Application application;
    private final Map<Long, Set<Seen>> bySequence = new TreeMap<>();
    private long revokedFrom = Long.MAX_VALUE;
    private boolean isAfterRestart;
    private @Nullable String wrong;
    private @Nullable String broken;

    Results(Application application) {
        this.application = application;
    }

    void onReply(Result result, String source) {
        see(result.sequence(), result.reply(), 0, source, false);
    }

    void onStreamed(StreamResult result, String source) {
        see(result.sequence(), result.reply(), result.chainDigest(), source, true);
        if (result.events().stream().anyMatch(event -> event.type() == WRONG_EVENT)) {
            onWrong("a timer's event in " + source + ": sequence=" + result.sequence());
        }
    }

    private synchronized void see(long sequence, byte[] reply, long chainDigest, String source, boolean isCommitted) {
        bySequence
                .computeIfAbsent(sequence, unused -> new LinkedHashSet<>())
                .add(new Seen(ByteString.copyFrom(reply), chainDigest, source, isCommitted, isAfterRestart));
        application
                .replyOf(reply)
                .filter(decoded -> decoded.version() < 0)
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
            List<Seen> binding = sequence.getValue().stream()
                    .filter(seen -> seen.isAfterRestart
                            || (sequence.getKey() < revokedFrom && (seen.isCommitted || !mayLoseReplies)))
                    .toList();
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

    private String describe(Seen seen) {
        return application
                        .replyOf(seen.reply.toByteArray())
                        .map(String::valueOf)
                        .orElse("no reply") + " in " + seen.source;
    }
}
