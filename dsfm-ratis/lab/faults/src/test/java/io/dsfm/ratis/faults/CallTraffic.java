package io.dsfm.ratis.faults;

import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import io.dsfm.ratis.peer.MemoryLinks.Message;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;

/**
 * Watches what the nodes send while a {@link SlowCall} runs, and checks that no leader decides about a call after it has written
 * that call's checkpoint.
 *
 * <p>Threading: {@link #onMessage} runs under the lock of the links. Any thread may call the rest.
 */
final class CallTraffic {

    private record Entry(long term, long index) {}

    private final Set<Kind> sent = ConcurrentHashMap.newKeySet();
    /** The sequence of each entry's checkpoint. */
    private final Map<Entry, Long> checkpoints = new ConcurrentHashMap<>();

    private volatile @Nullable String violation;

    void onMessage(Message message) {
        Kind kind = Kind.of(message);
        sent.add(kind);
        if (kind.hasEntries()) {
            Kind.entriesOf(message).stream()
                    .filter(LogEntryProto::hasStateMachineLogEntry)
                    .forEach(this::onEntry);
        }
    }

    private void onEntry(LogEntryProto entry) {
        byte[] bytes = entry.getStateMachineLogEntry().getLogData().toByteArray();
        Input.Checkpoint checkpoint = InputBatchCodec.checkpoint(bytes);
        if (checkpoint != null) {
            checkpoints.put(new Entry(entry.getTerm(), entry.getIndex()), checkpoint.sequence());
        }
        Input.Decision decision = InputBatchCodec.decision(bytes);
        if (decision == null || decision.skip() == null) {
            return;
        }
        checkpoints.forEach((other, sequence) -> {
            if (other.term() == entry.getTerm()
                    && other.index() < entry.getIndex()
                    && sequence >= decision.sequence()) {
                violation = "a decision follows its call's checkpoint: index=" + entry.getIndex() + ", " + decision;
            }
        });
    }

    boolean hasSent(Kind kind) {
        return sent.contains(kind);
    }

    /** Whether a leader has sent a checkpoint that covers this sequence. */
    boolean hasCheckpoint(long sequence) {
        return checkpoints.values().stream().anyMatch(covered -> covered >= sequence);
    }

    @Nullable
    String violation() {
        return violation;
    }
}
