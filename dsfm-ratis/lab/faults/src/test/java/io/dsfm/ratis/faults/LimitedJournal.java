package io.dsfm.ratis.faults;

import io.dsfm.ratis.faults.SlowCall.Attempt;
import io.dsfm.ratis.faults.SlowCall.Step;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * A {@link Journal} in which the {@link SlowCall} takes as long as its pace says.
 *
 * <p>Threading: the instance's thread. Any thread may call {@link #abortCall}.
 */
final class LimitedJournal implements StateMachine {

    private static final int VERSION = 1;
    private static final long POLL_NANOS = 5_000_000;

    private final Provider provider;
    private final Journal journal = new Journal(VERSION);
    private volatile boolean isAborted;

    /** Serves one run of one node. The nodes share a JVM, so it has to end the calls that a real kill would end. */
    static final class Provider implements StateMachineProvider {

        private final SlowCall call;
        private final String node;
        private final boolean isAfterRestart;
        private final AtomicInteger threadsInCall = new AtomicInteger();
        private volatile boolean isEnded;

        Provider(SlowCall call, String node, boolean isAfterRestart) {
            this.call = call;
            this.node = node;
            this.isAfterRestart = isAfterRestart;
        }

        /** Aborts every execution of the slow call from now on, even on a thread that the node has abandoned. */
        void end() {
            isEnded = true;
        }

        boolean isIdle() {
            return threadsInCall.get() == 0;
        }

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
            return VERSION;
        }

        @Override
        public Duration callTimeLimit() {
            return call.hasLimit ? SlowCall.LIMIT : Duration.ZERO;
        }

        @Override
        public StateMachine create() {
            return new LimitedJournal(this);
        }
    }

    private LimitedJournal(Provider provider) {
        this.provider = provider;
    }

    @Override
    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
        boolean isSlow = input.getLong(input.position()) == SlowCall.NUMBER;
        if (isSlow) {
            provider.call.sequence = context.sequence();
        }
        if (!isSlow || tryFinishSlowCall()) {
            journal.execute(context, input, outputs);
        } else if (provider.call.hasLimit) {
            outputs.markAborted(new IllegalStateException("the slow call was aborted"));
        } else {
            throw new IllegalStateException("the slow call has failed");
        }
    }

    private boolean tryFinishSlowCall() {
        isAborted = false;
        long startNanos = System.nanoTime();
        provider.threadsInCall.incrementAndGet();
        try {
            while (!provider.isEnded) {
                double limits = (double) (System.nanoTime() - startNanos) / SlowCall.LIMIT.toNanos();
                Step step = provider.call.pace.next(new Attempt(provider.node, provider.isAfterRestart, limits));
                if (step == Step.FINISH || step == Step.ABORT || step == Step.RUN && isAborted) {
                    return step == Step.FINISH;
                }
                Thread.interrupted(); // parking would otherwise spin
                LockSupport.parkNanos(POLL_NANOS);
            }
            return false;
        } finally {
            provider.threadsInCall.decrementAndGet();
        }
    }

    @Override
    @SuppressWarnings("deprecation") // called through MachineInternals
    public void abortCall() {
        isAborted = true;
    }

    @Override
    @SuppressWarnings("deprecation") // called through MachineInternals
    public void failInput(InputContext context, ByteBuffer input, Outputs outputs) {
        outputs.reply(new Journal.Reply(input.getLong(), Journal.FAILED, VERSION).bytes());
        outputs.markFailed(new IllegalStateException("the call exceeded a limit"));
    }

    @Override
    public byte[] query(ByteBuffer query) {
        return journal.query(query);
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
        journal.writeSnapshot(out);
    }

    @Override
    public void restoreSnapshot(InputStream in) throws IOException {
        journal.restoreSnapshot(in);
    }

    @Override
    public long digest() {
        return journal.digest();
    }
}
