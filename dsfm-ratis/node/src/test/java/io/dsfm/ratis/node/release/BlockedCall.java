package io.dsfm.ratis.node.release;

import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.node.StatelessMachine;
import io.dsfm.ratis.node.instance.ReplicaStore;
import io.dsfm.ratis.node.instance.RunningQuery;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * An instance whose inputs and queries block until the test lets them finish. They ignore aborts and interrupts.
 */
public final class BlockedCall implements AutoCloseable {

    /** The value of {@code arbiter.stall}. */
    public static final Duration STALL = Duration.ofSeconds(10);

    public final TestExecution running;
    public final AtomicInteger aborts = new AtomicInteger();

    private final Semaphore entered = new Semaphore(0);
    private final CompletableFuture<Void> mayFinish = new CompletableFuture<>();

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

    public void finish() {
        mayFinish.complete(null);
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

    private final class Machine extends StatelessMachine {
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
        @SuppressWarnings("deprecation") // called through MachineInternals
        public void abortCall() {
            aborts.incrementAndGet();
        }
    }
}
