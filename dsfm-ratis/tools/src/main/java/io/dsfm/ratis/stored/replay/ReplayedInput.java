package io.dsfm.ratis.stored.replay;

import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.statemachine.InputContext;
import java.util.Arrays;
import java.util.Iterator;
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

    public static ReplayedInput timer(long id) {
        return new ReplayedInput(InputContext.NO_CLIENT, id, null, "");
    }

    /** Returns the inputs of a batch that have exactly one outcome each. */
    public static Iterator<ReplayedInput> requests(InputBatch batch) {
        return batch.inputs().stream()
                .<ReplayedInput>mapMulti((input, found) -> {
                    if (input instanceof Input.Submit call) {
                        byte[] bytes = Arrays.copyOfRange(batch.bytes(), call.offset(), call.offset() + call.length());
                        found.accept(new ReplayedInput(call.clientId(), call.requestNumber(), bytes, call.caller()));
                    } else if (input instanceof Input.OpenSession open) {
                        found.accept(new ReplayedInput(open.clientId(), 0, new byte[0], ""));
                    }
                })
                .iterator();
    }

    /** Returns the input of a batch's next outcome. */
    public static ReplayedInput of(Outcome outcome, Iterator<ReplayedInput> requests) {
        return outcome.clientId() == InputContext.NO_CLIENT ? timer(outcome.number()) : requests.next();
    }
}
