package io.dsfm.ratis.core.base.machine;

import io.dsfm.statemachine.StateMachine;

/**
 * An out-of-process state machine that receives inputs ahead of time, to avoid a round trip per input.
 *
 * <p>Threading: same as {@link StateMachine}.
 */
public interface PipelinedMachine extends StateMachine {

    /** Sets the limit for the inputs that are announced next. It changes only while none is outstanding. */
    default void limitOutput(OutputLimit limit) {}

    /**
     * Announces an input. The caller will {@link #execute} announced inputs in order before it calls any other method.
     *
     * @param bytes contains the input at {@code offset}; not modified
     * @param isReplay the value of {@link io.dsfm.statemachine.InputContext#isReplay}
     */
    void announce(
            long index,
            long sequence,
            long timestampNanos,
            long clientId,
            String caller,
            byte[] bytes,
            int offset,
            int length,
            boolean isReplay);
}
