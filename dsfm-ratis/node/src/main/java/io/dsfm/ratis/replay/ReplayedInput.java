package io.dsfm.ratis.replay;

import io.dsfm.ratis.core.Input;
import io.dsfm.ratis.core.InputBatch;
import io.dsfm.ratis.core.Outcome;
import io.dsfm.ratis.core.OutcomeKind;
import io.dsfm.statemachine.InputContext;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An input as recorded in the log.
 *
 * @param clientId the sender; 0 for a timer
 * @param number the request number, or the timer id
 * @param bytes the payload; null for a timer
 * @param caller who made the request; empty if the log does not say
 */
public record ReplayedInput(long clientId, long number, byte @Nullable [] bytes, String caller) {

    public boolean isTimer() {
        return bytes == null;
    }

    /**
     * Returns the input that produced the last of these outcomes.
     *
     * @param outcomes the batch's outcomes, in order from its first
     */
    static ReplayedInput of(InputBatch batch, List<Outcome> outcomes) {
        Outcome wanted = outcomes.get(outcomes.size() - 1);
        if (wanted.kind() == OutcomeKind.TIMER_FIRED) {
            return new ReplayedInput(wanted.clientId(), wanted.number(), null, "");
        }
        ReplayedInput input = after(batch, outcomes.subList(0, outcomes.size() - 1));
        if (input.isTimer()) {
            throw new IllegalStateException(
                    "outcome without an input: index=" + batch.index() + ", outcomes=" + outcomes.size());
        }
        return input;
    }

    /** Returns the input that follows these outcomes in the batch. */
    static ReplayedInput after(InputBatch batch, List<Outcome> outcomes) {
        int next = 0;
        for (Input input : batch.inputs()) {
            if (input instanceof Input.FireTimers) {
                while (next < outcomes.size() && outcomes.get(next).clientId() == InputContext.NO_CLIENT) {
                    next++;
                }
            } else if (input instanceof Input.Submit || input instanceof Input.OpenSession) {
                if (next == outcomes.size()) {
                    return ofInput(input, batch.bytes());
                }
                next++;
            }
        }
        return new ReplayedInput(0, 0, null, ""); // only a timer can follow the last request
    }

    private static ReplayedInput ofInput(Input input, byte[] bytes) {
        if (input instanceof Input.Submit submit) {
            return new ReplayedInput(
                    submit.clientId(),
                    submit.requestNumber(),
                    Arrays.copyOfRange(bytes, submit.offset(), submit.offset() + submit.length()),
                    submit.caller());
        }
        Input.OpenSession open = (Input.OpenSession) input;
        return new ReplayedInput(open.clientId(), 0, new byte[0], "");
    }
}
