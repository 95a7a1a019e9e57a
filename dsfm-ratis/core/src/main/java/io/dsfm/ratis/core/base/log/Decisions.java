package io.dsfm.ratis.core.base.log;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The effect of the committed {@link Input.Decision}s. A choice revokes checkpoints that precede it in the log, so every
 * reader of the log {@linkplain #apply applies} the decisions to the entries that it reads.
 *
 * <p>Threading: immutable.
 *
 * @param lastIndex the entry of the last decision, or 0
 * @param haltedSequence the sequence of the dispute that has halted the group, or 0
 * @param settledSequence an operator has settled the results through this sequence
 * @param choices in log order
 */
public record Decisions(long lastIndex, long haltedSequence, long settledSequence, List<Choice> choices) {

    public static final Decisions NONE = new Decisions(0, 0, 0, List.of());

    /** A {@link DecisionKind#CHOOSE} in the entry at {@code index}. */
    public record Choice(long index, Input.Checkpoint chosen) {
        /** Whether it revokes the result that an entry had at this sequence. */
        public boolean revokes(long earlierIndex, long sequence) {
            return earlierIndex < index && sequence >= chosen.sequence();
        }
    }

    /** Adds the decision in the entry at {@code index}, unless it is known. */
    public Decisions with(long index, Input.Decision decision) {
        if (index <= lastIndex) {
            return this;
        }
        return switch (decision.kind()) {
            case HALT, HALT_STATE -> new Decisions(index, decision.sequence(), settledSequence, choices);
            case UPHOLD, CHOOSE_STATE ->
                new Decisions(index, 0, Math.max(settledSequence, decision.sequence()), choices);
            // A halt must remain the last decision until it ends.
            case FAIL_CALL, SKIP_CALL, LIFT_OUTPUT_LIMIT, VOID ->
                isHalted() ? this : new Decisions(index, 0, settledSequence, choices);
            case CHOOSE -> {
                List<Choice> all = new ArrayList<>(choices);
                all.add(new Choice(index, new Input.Checkpoint(decision.sequence(), decision.digest())));
                yield new Decisions(index, 0, decision.sequence(), List.copyOf(all));
            }
        };
    }

    /** Adds the decision in an encoded entry, if it has one. */
    public Decisions after(long index, byte[] entry) {
        Input.Decision decision = InputBatchCodec.decision(entry);
        return decision == null ? this : with(index, decision);
    }

    /**
     * Whether a leader may fail or skip a call. This alone makes such a decision safe: a leader's log has the checkpoint of
     * every released result.
     *
     * @param last the last checkpoint in the leader's log, committed or not
     */
    public boolean admits(Skips.Skip skip, Input.Checkpoint last) {
        return !isHalted() && skip.sequence() > Math.max(last.sequence(), settledSequence);
    }

    public boolean isHalted() {
        return haltedSequence > 0;
    }

    /** Returns the entry of the last choice, or 0. */
    public long lastChoiceIndex() {
        return choices.isEmpty() ? 0 : choices.get(choices.size() - 1).index;
    }

    /** Returns the digest that an operator has chosen at this sequence, or null if there is none or a later choice has revoked it. */
    public Input.@Nullable Checkpoint chosenAt(long sequence) {
        return choices.stream()
                .filter(choice -> choice.chosen.sequence() == sequence && !isRevoked(choice.index, sequence))
                .map(Choice::chosen)
                .findAny()
                .orElse(null);
    }

    /** Whether a snapshot that ends with this entry and this sequence may hold revoked results. */
    public boolean isRevoked(long index, long sequence) {
        return !choices.isEmpty() && choices.stream().anyMatch(choice -> choice.revokes(index, sequence));
    }

    /** Returns the entry, with the chosen digest in place of a revoked checkpoint. */
    public InputBatch apply(InputBatch batch) {
        Input.Decision decision = batch.index() < lastChoiceIndex() ? InputBatchCodec.decision(batch.bytes()) : null;
        if (decision != null
                && decision.kind() == DecisionKind.CHOOSE_STATE
                && isRevoked(batch.index(), decision.sequence())) {
            // It still ends its halt, but no longer binds the state.
            Input upheld = new Input.Decision(DecisionKind.UPHOLD, decision.sequence(), 0);
            return InputBatch.of(batch.term(), batch.index(), batch.timestampNanos(), List.of(upheld), new byte[0]);
        }
        Input.Checkpoint written = batch.index() < lastChoiceIndex() ? InputBatchCodec.checkpoint(batch.bytes()) : null;
        if (written == null || !isRevoked(batch.index(), written.sequence())) {
            return batch;
        }
        Input.Checkpoint valid = written;
        for (Choice choice : choices) {
            valid = choice.revokes(batch.index(), valid.sequence()) ? choice.chosen : valid;
        }
        byte[] bytes = batch.bytes().clone();
        InputBatchCodec.replaceCheckpoint(bytes, valid);
        InputBatchCodec.voidStateCheckpoint(bytes, sequence -> isRevoked(batch.index(), sequence));
        return InputBatchCodec.decode(batch.term(), batch.index(), bytes);
    }

    /** Like {@link #apply(InputBatch)}, for an encoded entry. */
    public byte[] apply(long term, long index, byte[] entry) {
        return index < lastChoiceIndex()
                ? apply(InputBatchCodec.decode(term, index, entry)).bytes()
                : entry;
    }
}
