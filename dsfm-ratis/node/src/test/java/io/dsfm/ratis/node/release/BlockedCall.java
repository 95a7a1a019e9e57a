package io.dsfm.ratis.node.release;

import io.dsfm.ratis.core.EntryId;
import io.dsfm.ratis.core.Input;
import io.dsfm.ratis.core.MachineCall;
import io.dsfm.ratis.core.Owner;
import io.dsfm.ratis.core.ReleaseLevel;
import io.dsfm.ratis.core.Replica;
import io.dsfm.ratis.node.instance.ReplicaStore;
import io.dsfm.ratis.node.instance.RunningQuery;
import io.dsfm.ratis.node.instance.StallWatch;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * An instance whose inputs and queries block until the test lets them finish. They ignore aborts and interrupts. The test
 * also plays the clock of the instance's {@link StallWatch}.
 */
public final class BlockedCall implements AutoCloseable {

    /** The value of {@code arbiter.stall}. */
    public static final Duration STALL = Duration.ofSeconds(10);

    private static final long CLIENT = 7;
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    public final TestExecution running;
    public final AtomicInteger aborts = new AtomicInteger();

    final StallWatch watch;

    private final Semaphore entered = new Semaphore(0);
    private final CompletableFuture<Void> mayFinish = new CompletableFuture<>();
    private long nowNanos;

    /** {@code callTimeLimit} is zero for a low-level state machine. */
    public BlockedCall(Path directory, Duration callTimeLimit) throws Exception {
        Provider provider = new Provider(callTimeLimit, Machine::new);
        running = new TestExecution(directory, provider, new ReplicaStore() {
            @Override
            public Replica create() {
                return new Replica(provider.create(), 1 << 10);
            }

            @Override
            public Replica restore(long index) {
                return create();
            }
        });
        watch = new StallWatch(running.instance, STALL);
    }

    /** Appends the first input, and returns its call once the instance is in it. */
    MachineCall enterInput() throws Exception {
        EntryId session = running.append(new Input.OpenSession(CLIENT, 1));
        running.execution.onCommitted(session);
        long position =
                running.instance.execute(session.index(), Replica::position).get();
        EntryId entry = running.append(
                new Input.Submit(CLIENT, 1, 1, 0, false, 0, 0, ReleaseLevel.LOCAL, Owner.NONE, null, ""));
        entered.acquire();
        watch.tick(nowNanos);
        return new MachineCall(MachineCall.Kind.INPUT, entry.term(), entry.index(), position + 1, 1);
    }

    /** Starts a client's query, and returns its answer's future once the instance is in it. */
    public CompletableFuture<byte[]> enterQuery(Runnable ban) throws InterruptedException {
        CompletableFuture<byte[]> answer = running.instance.execute(replica -> {
            running.instance.onQuery(new RunningQuery(1, ban));
            return replica.query("", new byte[0]);
        });
        entered.acquire();
        return answer;
    }

    void runFor(Duration time) {
        long endNanos = nowNanos + time.toNanos();
        while (nowNanos < endNanos) {
            nowNanos += TICK_NANOS;
            watch.tick(nowNanos);
        }
    }

    public void finish() {
        mayFinish.complete(null);
    }

    /** Returns once the instance has got past the call. */
    void awaitExecuted(MachineCall call) {
        running.instance.execute(call.index(), Replica::position).join();
    }

    @Override
    public void close() throws InterruptedException {
        finish();
        running.close();
    }

    private record Provider(Duration callTimeLimit, Supplier<StateMachine> machines) implements StateMachineProvider {
        @Override
        public String application() {
            return "blocked";
        }

        @Override
        public String variant() {
            return "plain";
        }

        @Override
        public int specificationVersion() {
            return 1;
        }

        @Override
        public StateMachine create() {
            return machines.get();
        }
    }

    private final class Machine implements StateMachine {
        private void block() {
            entered.release();
            mayFinish.join();
        }

        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
            block();
            outputs.reply(new byte[0]);
        }

        @Override
        public byte[] query(ByteBuffer query) {
            block();
            return new byte[0];
        }

        @Override
        public void abortCall() {
            aborts.incrementAndGet();
        }

        @Override
        public void writeSnapshot(OutputStream out) {}

        @Override
        public void restoreSnapshot(InputStream in) {}

        @Override
        public long digest() {
            return 0;
        }
    }
}
