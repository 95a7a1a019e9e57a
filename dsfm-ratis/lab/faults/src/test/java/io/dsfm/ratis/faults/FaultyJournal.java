package io.dsfm.ratis.faults;

import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.function.IntSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** A {@link Journal} that can have a {@link Defect}. */
final class FaultyJournal implements StateMachine {

    /** The input on which the bug strikes. */
    static final long TRIGGER = 2_000_000;
    /** The input whose reply shows a wrong state. */
    static final long PROBE = TRIGGER + 1;
    /** The bug number of a correct variant. Any other is negated to give the version in a wrong reply. */
    static final int NO_BUG = 0;

    private final Journal journal = new Journal(1);
    private final Provider provider;
    private boolean isStateWrong;

    /** The suppliers are asked at each input, because the nodes get their roles after the first election. */
    record Provider(
            String variant,
            Defect.Symptom symptom,
            IntSupplier bug,
            Supplier<Duration> delay,
            LongConsumer onWrongReply)
            implements StateMachineProvider {
        @Override
        public String application() {
            return Journal.APPLICATION;
        }

        @Override
        public int specificationVersion() {
            return 1;
        }

        @Override
        public StateMachine create() {
            return new FaultyJournal(this);
        }
    }

    private FaultyJournal(Provider provider) {
        this.provider = provider;
    }

    @Override
    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
        long number = input.getLong();
        int bug = provider.bug.getAsInt();
        if (number >= TRIGGER) {
            Threads.pause(provider.delay.get());
        }
        Defect.Symptom symptom = bug != NO_BUG && number == TRIGGER ? provider.symptom : null;
        if (symptom == Defect.Symptom.EXCEPTION) {
            throw new IllegalStateException("the variant's bug");
        }
        isStateWrong |= symptom == Defect.Symptom.STATE;
        boolean isWrong =
                symptom == Defect.Symptom.REPLY || symptom == Defect.Symptom.TIE || isStateWrong && number == PROBE;
        if (isWrong) {
            provider.onWrongReply.accept(context.sequence());
        }
        outputs.reply(new Journal.Reply(number, journal.append(number), isWrong ? -bug : 1).bytes());
    }

    @Override
    public byte[] query(ByteBuffer query) {
        return journal.query(query);
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
        out.write(isStateWrong ? 1 : 0);
        journal.writeSnapshot(out);
    }

    @Override
    public void restoreSnapshot(InputStream in) throws IOException {
        isStateWrong = in.read() == 1;
        journal.restoreSnapshot(in);
    }

    @Override
    public long digest() {
        return journal.digest() + (isStateWrong ? 1 : 0);
    }
}
