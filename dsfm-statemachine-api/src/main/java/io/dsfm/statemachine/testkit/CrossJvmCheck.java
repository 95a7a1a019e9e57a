package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.testkit.ChildJvm.Observation;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Repeats the run in child JVMs with different locales, time zones, charsets and identity hash codes. */
final class CrossJvmCheck {

    record Found(Optional<Observation> observation, int variant, List<Step> steps) {}

    /**
     * Extra JVMs for variants that use {@code Set.of} or {@code Map.of}. A two-element set has the same order in half
     * of all JVMs, so with ten JVMs an order dependence is missed once in a thousand runs.
     */
    private static final int MORE_IF_SALTED = 8;

    private final List<StateMachineProvider> providers;
    private final List<Step> steps;
    private final List<String> allowed;
    private final Set<String> notes = new LinkedHashSet<>();
    private int started;

    CrossJvmCheck(List<StateMachineProvider> providers, List<Step> steps, List<String> allowed) {
        this.allowed = allowed;
        this.providers = providers;
        this.steps = steps;
    }

    /** Whether a child JVM can instantiate these providers by name. */
    static boolean canFind(List<StateMachineProvider> providers) {
        return providers.stream()
                .allMatch(provider -> ProviderName.of(provider).find().isPresent());
    }

    int started() {
        return started;
    }

    /** Notes on checks that could not be made. */
    List<String> notes() {
        return List.copyOf(notes);
    }

    /** Returns the first difference or banned action. */
    Optional<Found> check() {
        Map<Integer, Trace> here = new TreeMap<>();
        for (int i = 0; i < providers.size(); i++) {
            here.put(i, Trace.of(new Variant(providers.get(i)), steps));
        }
        Optional<Found> found =
                check(JvmSettings.TURKISH, here, true).or(() -> check(JvmSettings.PERSIAN, here, false));
        here.keySet().removeIf(i -> !Diagnosis.usesSalted(providers.get(i)));
        for (int left = here.isEmpty() ? 0 : MORE_IF_SALTED; left > 0 && found.isEmpty(); left--) {
            found = check(JvmSettings.SAME, here, false);
        }
        return found;
    }

    /** {@code here} has the local trace of each variant to check, by its index among the providers. */
    private Optional<Found> check(JvmSettings jvmSettings, Map<Integer, Trace> here, boolean isWatched) {
        started++;
        try (ChildJvm process = ChildJvm.start(jvmSettings, providers).allowing(allowed)) {
            noteSettings(jvmSettings, process.settings());
            for (int i : here.keySet()) {
                Trace there = process.run(i, steps, isWatched);
                int at = here.get(i).firstDifference(there);
                if (at != Shrinker.NO_FAILURE) {
                    return Optional.of(
                            new Found(Optional.empty(), i, steps.subList(0, Math.min(at + 1, steps.size()))));
                }
                if (!process.observations().isEmpty()) {
                    Observation seen = process.observations().get(0);
                    return Optional.of(new Found(Optional.of(seen), i, steps.subList(0, seen.step() + 1)));
                }
                // Only a watched run can tell whose the files are. A host's storage may write them in native code.
                List<String> files = isWatched && !Providers.isHost(providers.get(i)) ? process.filesLeft() : List.of();
                if (!files.isEmpty()) {
                    Observation left = new Observation(
                            TestKitFailure.Check.FILE,
                            steps.size() - 1,
                            "files were left behind: " + String.join(", ", files));
                    return Optional.of(new Found(Optional.of(left), i, List.of()));
                }
            }
            return Optional.empty();
        }
    }

    private void noteSettings(JvmSettings wanted, String settings) {
        if (!settings.contains(wanted.charset())
                || !settings.contains(wanted.locale())
                || !settings.contains(wanted.timeZone())) {
            notes.add("a child JVM did not apply all settings: wanted " + wanted + ", has " + settings);
        }
        if (!settings.contains(ChildJvmMain.WATCHES)) {
            notes.add("files, threads and sockets were not watched: this JVM has no Flight Recorder");
        }
    }
}
