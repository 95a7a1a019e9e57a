package io.dsfm.ratis.node.upgrade;

import io.dsfm.ratis.application.jar.Machines;
import io.dsfm.ratis.application.version.CallTimer;
import io.dsfm.ratis.application.version.Handover;
import io.dsfm.ratis.application.version.TrialFile;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.machine.CopiedContext;
import io.dsfm.ratis.core.base.replica.Output;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.statemachine.Revertible;
import io.dsfm.statemachine.StateMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads and compiles the code of a build before it takes over, since results would otherwise wait for that. It
 * runs the handover between two empty machines, and executes the log's latest inputs on the new one. No copy of
 * the state is needed, but code that only a real state reaches is not compiled.
 *
 * <p>Threading: the trial's thread; single use.
 */
final class BuildWarmUp {

    private static final Logger LOG = LoggerFactory.getLogger(BuildWarmUp.class);

    private static final int ENTRIES_MAX = 256;
    private static final int BYTES_MAX = 4 << 20;
    /** Above the JIT compiler's thresholds. */
    private static final int INPUTS = 20_000;

    private static final long NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private final EntryFeed feed;
    private final long finalIndex;
    private final Output output;
    private final TrialFile.Watcher watcher;
    private long sequence;

    BuildWarmUp(EntryFeed feed, long finalIndex, int outputBytesMax, TrialFile.Watcher watcher) {
        this.feed = feed;
        this.finalIndex = finalIndex;
        this.output = new Output(outputBytesMax, Output.Timers.IGNORED);
        this.watcher = watcher;
    }

    /** Warms up {@code next}. A failure only ends the warm-up, since it says nothing about the real state. */
    void run(BuildStore running, int from, BuildStore next, int to) {
        StateMachine source = null;
        StateMachine target = null;
        try (CallTimer timer = new CallTimer()) {
            source = running.machine(from);
            target = next.machine(to);
            output.limit(output.limit().declaring(next.provider().outputBytes(to)));
            Handover.run(source, from, next.provider(), target, to);

            timer.watch(next.provider(), target);
            timer.start(() -> sequence);
            execute(target, to, latestEntries());
        } catch (IOException | RuntimeException | Error e) {
            LOG.debug("the warm-up of version {} ended early", to, e);
        } finally {
            Machines.close(target);
            Machines.close(source);
        }
    }

    private List<InputBatch> latestEntries() {
        List<InputBatch> entries = new ArrayList<>();
        long bytes = 0;
        try {
            for (long index = finalIndex; index > Math.max(0, finalIndex - ENTRIES_MAX) && bytes < BYTES_MAX; index--) {
                InputBatch batch = feed.read(index - 1, index);
                if (batch != null && isUseful(batch)) {
                    entries.add(0, batch);
                    bytes += batch.bytes().length;
                }
            }
        } catch (IOException e) {
            // The older entries have been purged.
        }
        return entries;
    }

    /** An entry with a skip has a call that may never end. */
    private static boolean isUseful(InputBatch batch) {
        return batch.inputs().stream().anyMatch(Input.Submit.class::isInstance)
                && batch.inputs().stream().noneMatch(Input.Skip.class::isInstance);
    }

    private void execute(StateMachine machine, int version, List<InputBatch> entries) throws IOException {
        long startNanos = System.nanoTime();
        long timestampNanos = 0;
        for (int index = 1; index <= INPUTS && !entries.isEmpty(); index++) {
            InputBatch batch = entries.get((index - 1) % entries.size());
            timestampNanos = Math.max(timestampNanos, batch.timestampNanos());
            if (machine instanceof Revertible revertible) {
                revertible.forgetBefore(index - 1);
                revertible.mark(index - 1);
            }
            for (Input input : batch.inputs()) {
                if (sequence >= INPUTS || System.nanoTime() - startNanos > NANOS_MAX) {
                    return;
                }
                if (input instanceof Input.Submit submit && !submit.skip()) {
                    watcher.onChunk();
                    output.begin(true);
                    machine.execute(
                            new CopiedContext(index, ++sequence, timestampNanos, submit.clientId(), "", true, version),
                            ByteBuffer.wrap(batch.bytes(), submit.offset(), submit.length())
                                    .slice()
                                    .asReadOnlyBuffer(),
                            output);
                    output.end();
                }
            }
            machine.digest();
        }
    }
}
