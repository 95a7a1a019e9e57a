package io.dsfm.demo;

import io.dsfm.sample.matching.MatchingApplication;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/**
 * The reference model of a group that changed its version: the old version executes the log up to the activation entry,
 * and the new version continues from that state.
 */
public final class VersionedModel implements StateMachine {

    private final StateMachineProvider next;
    private final long changedAtIndex;
    private StateMachine machine;
    private boolean isChanged;

    /** Creates the model. Inputs after the index {@code changedAtIndex} are executed by {@code next}. */
    public VersionedModel(StateMachine first, StateMachineProvider next, long changedAtIndex) {
        this.machine = first;
        this.next = next;
        this.changedAtIndex = changedAtIndex;
    }

    private StateMachine at(InputContext context) {
        if (!isChanged && context.index() > changedAtIndex) {
            isChanged = true;
            StateMachine successor = next.create();
            try {
                ByteArrayOutputStream state = new ByteArrayOutputStream();
                machine.writeSnapshot(state);
                successor.restoreSnapshot(
                        MatchingApplication.SPECIFICATION_VERSION, new ByteArrayInputStream(state.toByteArray()));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            machine = successor;
        }
        return machine;
    }

    @Override
    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
        at(context).execute(context, input, outputs);
    }

    @Override
    public void onTimer(InputContext context, long timerId, Outputs outputs) {
        at(context).onTimer(context, timerId, outputs);
    }

    @Override
    public byte[] query(ByteBuffer query) {
        return machine.query(query);
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
        machine.writeSnapshot(out);
    }

    @Override
    public void restoreSnapshot(InputStream in) throws IOException {
        machine.restoreSnapshot(in);
    }

    @Override
    public long digest() {
        return machine.digest();
    }
}
