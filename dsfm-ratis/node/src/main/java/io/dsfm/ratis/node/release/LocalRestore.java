package io.dsfm.ratis.node.release;

import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.Progress;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Completes a {@linkplain Execution#deferRestore deferred restore} from a local snapshot.
 *
 * <p>Threading: one thread, which blocks. No other restore may run.
 */
public final class LocalRestore {

    private LocalRestore() {}

    /**
     * Runs each instance's task. All must restore the same entry, which is committed and in the log.
     *
     * @throws IOException if one has failed. The caller may then still {@linkplain Execution#load load} a portable snapshot
     */
    public static void run(Execution execution, Function<Instance, Instance.Task<@Nullable Void>> restore)
            throws IOException {
        List<Instance> instances = execution.instances();
        List<CompletableFuture<Progress>> started = instances.stream()
                .map(instance -> instance.replaceState(1, instance.store()::create, restore.apply(instance)))
                .toList();
        try {
            for (Instance instance : instances) {
                Execution.await(started.get(instance.ordinal()), instance::isEnded, "instance=" + instance);
            }
            Progress restored = started.get(0).get();
            execution.feed().onCommittedThrough(restored.index());
            execution.resumeAt(restored, List.of());
        } catch (ExecutionException e) {
            // Otherwise the node would report the index of a state that it does not have.
            for (Instance instance : instances) {
                var unused = instance.replaceState(1, instance.store()::create, replica -> null);
            }
            throw new IOException(String.valueOf(e.getCause()), e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while restoring a local snapshot", e);
        }
    }
}
