package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.testkit.TestKitFailure.Check;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Finds out why a variant produces different bytes when it executes the same steps again. */
final class Diagnosis {

    private static final Pattern SALTED = Pattern.compile(
            "java\\.util\\.(Set|Map)\\.(of|ofEntries|copyOf)|java\\.util\\.stream\\.Collectors\\.toUnmodifiable\\w+");
    private static final String ALL_HASHES_EQUAL = "2";

    /** Random outputs often match by chance in a short run, so short runs are repeated more often than long ones. */
    private static final int MIN_EXECUTIONS = 3;

    private static final int MAX_EXECUTIONS = 32;
    /** Each comparison consists of several executions. */
    private static final int MAX_COMPARISONS = 8;

    private static final int PROCESSES = 2;
    private static final int PROCESSES_IF_SALTED = 16;
    private static final int MAX_STEPS = 100_000;
    /** Bounds the steps of all repetitions of one comparison. */
    private static final int MAX_COMPARED_STEPS = MAX_STEPS / 10;

    private final List<StateMachineProvider> providers;
    private final int place;
    private final Variant variant;
    private final List<Step> steps;
    private final boolean isInThisProcessOnly;

    /** Examines the variant whose index among the providers is {@code place}. */
    Diagnosis(List<StateMachineProvider> providers, int place, List<Step> steps, boolean isInThisProcessOnly) {
        this.providers = providers;
        this.place = place;
        this.variant = new Variant(providers.get(place));
        this.steps = steps;
        this.isInThisProcessOnly = isInThisProcessOnly || !CrossJvmCheck.canFind(providers);
    }

    /** Returns the comparison that best explains the variant's nondeterminism, if there is any. */
    Optional<RepeatCheck> diagnose() {
        String what = "produces different bytes when it repeats the same inputs in this JVM";
        String advice = "; look for clocks, random numbers, identity hash codes, or mutable static fields";
        RepeatCheck here = RepeatCheck.here(Check.REPEATABILITY, variant, what + advice);
        if (differs(here)) {
            String byHashCodes = what + ", unless all identity hash codes are equal";
            return Optional.of(isByHashCodes() ? RepeatCheck.here(Check.HASH_ORDER, variant, byHashCodes) : here);
        }
        return isInThisProcessOnly
                ? Optional.empty()
                : inAnyProcess().or(() -> differing(JvmSettings.TURKISH)).or(() -> differing(JvmSettings.PERSIAN));
    }

    /** Repeats short runs more often, since a single random choice often matches by chance. */
    private boolean differs(RepeatCheck comparison) {
        int times = Math.max(1, Math.min(MAX_COMPARISONS, MAX_COMPARED_STEPS / Math.max(1, steps.size())));
        return IntStream.range(0, times).anyMatch(i -> comparison.firstDifference(steps) != Shrinker.NO_FAILURE);
    }

    /**
     * Compares with other JVMs that have the same settings. Between such JVMs, only the salted iteration order of
     * {@code Set.of} and {@code Map.of} differs. A small set has the same order in two JVMs half of the time, so this
     * may start many JVMs.
     */
    private Optional<RepeatCheck> inAnyProcess() {
        boolean isSalted = usesSalted(variant.provider());
        Optional<RepeatCheck> found = Optional.empty();
        for (int left = isSalted ? PROCESSES_IF_SALTED : PROCESSES; left > 0 && found.isEmpty(); left--) {
            found = compare(
                    JvmSettings.SAME,
                    isSalted ? Check.HASH_ORDER : Check.REPEATABILITY,
                    "produces different bytes in another JVM with the same settings; look for iteration over Set.of or Map.of,"
                            + " whose order differs between JVMs, and for clocks or random numbers");
        }
        return found;
    }

    /** Whether the variant uses sets or maps whose iteration order differs between JVMs. */
    static boolean usesSalted(StateMachineProvider provider) {
        return CodeScan.of(provider, List.of()).uses(SALTED);
    }

    private Optional<RepeatCheck> differing(JvmSettings all) {
        record Part(Check check, JvmSettings only) {}
        String what = "produces different bytes in a JVM with ";
        Optional<RepeatCheck> together = compare(all, Check.REPEATABILITY, what + all);
        if (together.isEmpty()) {
            return together;
        }
        for (Part part : List.of(
                new Part(Check.LOCALE, new JvmSettings(all.locale(), "", "", "")),
                new Part(Check.TIME_ZONE, new JvmSettings("", all.timeZone(), "", "")),
                new Part(Check.CHARSET, new JvmSettings("", "", all.charset(), "")),
                new Part(Check.HASH_ORDER, new JvmSettings("", "", "", all.identityHashes())))) {
            Optional<RepeatCheck> found = compare(part.only(), part.check(), what + part.only());
            if (found.isPresent()) {
                together.get().close();
                return found;
            }
        }
        return together;
    }

    private Optional<RepeatCheck> compare(JvmSettings jvmSettings, Check check, String what) {
        RepeatCheck comparison = RepeatCheck.there(check, variant, place, what, ChildJvm.start(jvmSettings, providers));
        if (comparison.firstDifference(steps) != Shrinker.NO_FAILURE) {
            return Optional.of(comparison);
        }
        comparison.close();
        return Optional.empty();
    }

    /** Whether the variant becomes deterministic when all identity hash codes are equal. */
    private boolean isByHashCodes() {
        if (isInThisProcessOnly) {
            return false;
        }
        JvmSettings jvmSettings = new JvmSettings("", "", "", ALL_HASHES_EQUAL);
        try (ChildJvm process = ChildJvm.start(jvmSettings, providers)) {
            Trace first = process.run(place, steps, false);
            int most = Math.max(MIN_EXECUTIONS, Math.min(MAX_EXECUTIONS, MAX_STEPS / Math.max(1, steps.size())));
            return IntStream.range(0, most)
                    .allMatch(i -> first.firstDifference(process.run(place, steps, false)) == Shrinker.NO_FAILURE);
        }
    }
}
