package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.Freezable;
import io.dsfm.statemachine.testkit.TestKitFailure.Check;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds static fields that both an instance and its frozen view change. A node runs the two on different threads with one
 * class loader, so even a scratch buffer would corrupt a reply or a snapshot. Here they take turns, which is reproducible.
 */
final class ViewRace {

    /** Each step costs a whole snapshot. */
    private static final int MAX_STEPS = 200;

    private ViewRace() {}

    static Optional<Trial.Found> find(Variant variant, List<Step> steps, StaticFields fields) {
        Set<String> changedByInstance = new HashSet<>();
        LogRunner log = new LogRunner(LogRunner.NO_REJECTIONS);
        int executed = 0;
        try (TestInstance instance = new TestInstance(variant, 0)) {
            while (instance.isFreezable() && executed < Math.min(steps.size(), MAX_STEPS)) {
                Step step = steps.get(executed++);
                Freezable.View view = instance.freeze();
                if (step instanceof Step.Logged logged) {
                    changedByInstance.addAll(fields.changedBy(() -> log.run(logged, List.of(instance))));
                } else if (step instanceof Step.Query query) {
                    changedByInstance.addAll(fields.changedBy(() -> instance.query(query)));
                }
                List<String> shared = fields.changedBy(() -> instance.write(view)).stream()
                        .filter(changedByInstance::contains)
                        .toList();
                instance.release(view);
                if (!shared.isEmpty()) {
                    throw instance.failure(
                            Check.SNAPSHOT,
                            "and its frozen view both change " + String.join(", ", shared),
                            "a node runs them on different threads, so give the view its own copy",
                            "if the field is thread-safe, pass its name to allow()");
                }
            }
            return Optional.empty();
        } catch (Mismatch mismatch) {
            Position position = Trial.positionAfter(steps.subList(0, executed), variant);
            return Optional.of(new Trial.Found(mismatch, executed - 1, position));
        }
    }
}
