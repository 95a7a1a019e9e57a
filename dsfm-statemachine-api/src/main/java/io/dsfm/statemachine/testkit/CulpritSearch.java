package io.dsfm.statemachine.testkit;

import java.util.List;
import java.util.Optional;

/** Finds the culprit of a divergence by testing each suspect alone. */
record CulpritSearch(Trial trial, Run.Options options) {

    /** The maximum number of generated inputs for a suspect that passes the original steps alone. */
    private static final long MAX_INPUTS = 4_000;

    /** Blames a suspect if it is the only one that fails alone; otherwise returns the failure unchanged. */
    Trial.Found decide(Trial.Found found, List<Step> steps) {
        List<String> suspects = found.mismatch().suspects();
        List<Variant> variants = trial.variants().stream()
                .filter(variant -> suspects.contains(variant.name()))
                .toList();
        if (variants.size() < 2) {
            return found;
        }
        if (variants.stream().map(Variant::provider).distinct().count() == 1) {
            return found.blamedOn(variants.get(0).name(), "both are instances of one variant");
        }
        Optional<Trial.Found> failed = Optional.empty();
        Optional<Variant> culprit = Optional.empty();
        for (Variant variant : variants) {
            Optional<Trial.Found> alone = alone(variant, steps);
            if (alone.isPresent() && failed.isPresent()) {
                return found;
            }
            if (alone.isPresent()) {
                failed = alone;
                culprit = Optional.of(variant);
            }
        }
        return culprit.isEmpty()
                ? found
                : found.blamedOn(
                        culprit.get().name(),
                        "alone, '" + culprit.get().name() + "' fails as well: "
                                + failed.get().check() + ": "
                                + failed.get().mismatch().getMessage());
    }

    private Optional<Trial.Found> alone(Variant variant, List<Step> steps) {
        Trial one = new Trial(List.of(variant), trial.isRejection());
        Optional<Trial.Found> found = one.run(steps);
        return found.isPresent() || options.recording().size() > 0
                ? found
                : one.run(options.plan().withCount(Math.min(options.plan().count(), MAX_INPUTS)));
    }
}
