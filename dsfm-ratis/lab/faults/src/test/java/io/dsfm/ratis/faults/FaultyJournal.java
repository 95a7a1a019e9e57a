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
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/** A {@link Journal} that has a {@link Defect} on one node. */
final class FaultyJournal implements StateMachine {

    /** The input on which the bug strikes. */
    static final long TRIGGER = 2_000_000;
    /** The input whose reply shows a wrong state. */
    static final long PROBE = TRIGGER + 1;
    /** The version in a wrong reply. */
    static final int WRONG = -1;

    private static final Duration DELAY = Duration.ofMillis(60);

    private final Journal journal = new Journal(1);
    private final Provider provider;
    private boolean isStateWrong;

    /** {@code isFaulty} is asked at each input, because the node is chosen after the first election. */
    record Provider(Defect defect, BooleanSupplier isFaulty, LongConsumer onWrongReply)
            implements StateMachineProvider {
        @Override
        public String application() {
            return Journal.APPLICATION;
        }

        @Override
        public String variant() {
            return "v1";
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
        boolean isFaulty = provider.isFaulty.getAsBoolean();
        if (number >= TRIGGER && isFaulty == (provider.defect.pace() == Defect.Pace.SLOWER)) {
            LockSupport.parkNanos(DELAY.toNanos());
        }
        Defect.Symptom symptom = isFaulty && number == TRIGGER ? provider.defect.symptom() : null;
        if (symptom == Defect.Symptom.EXCEPTION) {
            throw new IllegalStateException("the variant's bug");
        }
        isStateWrong |= symptom == Defect.Symptom.STATE;
        boolean isWrong = symptom == Defect.Symptom.REPLY || isStateWrong && number == PROBE;
        if (isWrong) {
            provider.onWrongReply.accept(context.sequence());
        }
        outputs.reply(new Journal.Reply(number, journal.append(number), isWrong ? WRONG : 1).bytes());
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
