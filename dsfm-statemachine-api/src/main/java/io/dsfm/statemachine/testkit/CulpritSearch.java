package io.dsfm.statemachine.testkit;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds the culprit of a divergence by testing each suspect alone. */
record CulpritSearch(Trial trial, Run.Options options) {

    /** The maximum number of generated inputs for a suspect that passes the original steps alone. */
    private static final long MAX_INPUTS = 4_000;

    /** Blames a suspect if it is the only one that fails alone. */
    void decide(Mismatch mismatch, List<Step> steps) {
        List<Variant> variants = trial.variants().stream()
                .filter(variant -> mismatch.suspects().contains(variant.name()))
                .toList();
        if (variants.size() < 2) {
            return;
        }
        if (variants.stream().map(Variant::provider).distinct().count() == 1) {
            mismatch.blame(variants.get(0).name(), "both are instances of one variant");
            return;
        }
        Map<String, Mismatch> failures = new HashMap<>();
        variants.forEach(
                variant -> alone(variant, steps).ifPresent(own -> failures.put(variant.name(), own.mismatch())));
        if (failures.size() == 1) {
            failures.forEach((name, own) -> mismatch.blame(
                    name, "alone, '" + name + "' fails as well: " + own.check() + ": " + own.getMessage()));
        }
    }

    private Optional<Trial.Found> alone(Variant variant, List<Step> steps) {
        Trial one = new Trial(List.of(variant), trial.isRejection());
        Optional<Trial.Found> found = one.run(steps);
        return found.isPresent() || options.recording().size() > 0
                ? found
                : one.run(options.plan().atMost(MAX_INPUTS), step -> {}).found();
    }
}
