package io.dsfm.statemachine.testkit;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.ObjLongConsumer;

/**
 * Observes the first execution of a run. Only that execution starts with unused static fields, so only a comparison with
 * it exposes state that soon stops changing, such as a set of all ids seen.
 */
final class FirstRun implements ObjLongConsumer<Step> {

    private static final int MAX_STEPS = 20_000;
    private static final int EARLY_STEPS = 16;

    private final StaticFields fields;
    private final List<Step> steps = new ArrayList<>();
    private final List<Long> digests = new ArrayList<>();
    private long count;

    FirstRun(StaticFields fields) {
        this.fields = fields;
    }

    /** Whether to do expensive work at this count: at every early step, and then at powers of two. */
    static boolean isSampled(long count) {
        return count < EARLY_STEPS || Long.bitCount(count) == 1;
    }

    @Override
    public void accept(Step step, long digest) {
        if (isSampled(count)) {
            fields.sample();
        }
        if (count < MAX_STEPS) {
            steps.add(step);
            digests.add(digest);
        }
        count++;
    }

    /** The first steps that were executed. */
    List<Step> steps() {
        return steps;
    }

    /** Repeats the steps on new instances, and returns the first one whose outcome differs. */
    Optional<Trial.Found> repeat(Trial trial, Execution.Extent extent) {
        Iterator<Long> expected = digests.iterator();
        Trial compared = trial.observedBy((step, digest) -> {
            if (digest != expected.next()) {
                throw new Mismatch(
                        TestKitFailure.Check.REPEATABILITY,
                        trial.variants().get(0).name(),
                        "static state affects results: new instances produce different bytes than the first ones did");
            }
        });
        return compared.run(steps, extent, step -> {}).found();
    }
}
