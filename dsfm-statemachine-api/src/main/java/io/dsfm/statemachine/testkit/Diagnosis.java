package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.testkit.TestKitFailure.Check;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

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

    private final List<StateMachineProvider> providers;
    private final boolean isInThisProcessOnly;

    Diagnosis(List<StateMachineProvider> providers, boolean isInThisProcessOnly) {
        this.providers = providers;
        this.isInThisProcessOnly = isInThisProcessOnly || !CrossJvmCheck.canFind(providers);
    }

    /** Returns the comparison that best explains a variant's nondeterminism, if there is any. */
    Optional<RepeatCheck> diagnose(List<Step> steps) {
        for (int i = 0; i < providers.size(); i++) {
            Optional<RepeatCheck> found = diagnose(i, steps);
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    Optional<RepeatCheck> diagnose(int place, List<Step> steps) {
        Variant variant = new Variant(providers.get(place).variant(), providers.get(place));
        RepeatCheck here = RepeatCheck.here(
                Check.REPEATABILITY,
                variant,
                "produces different bytes when it repeats the same inputs in this JVM; look for clocks, random numbers,"
                        + " identity hash codes, or mutable static fields");
        if (differs(here, steps)) {
            return Optional.of(
                    isByHashCodes(place, steps)
                            ? here.as(
                                    Check.HASH_ORDER,
                                    "produces different bytes when it repeats the same inputs in this JVM, unless all identity hash codes are equal")
                            : here);
        }
        if (isInThisProcessOnly) {
            return Optional.empty();
        }
        Optional<RepeatCheck> found = inAnyProcess(place, variant, steps);
        if (found.isPresent()) {
            return found;
        }
        for (JvmSettings jvmSettings : List.of(JvmSettings.TURKISH, JvmSettings.PERSIAN)) {
            found = differing(place, variant, steps, jvmSettings);
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    /** Repeats short runs more often, since a single random choice often matches by chance. */
    private static boolean differs(RepeatCheck comparison, List<Step> steps) {
        for (int left = Math.max(1, Math.min(MAX_COMPARISONS, MAX_STEPS / 10 / Math.max(1, steps.size())));
                left > 0;
                left--) {
            if (comparison.firstDifference(steps) != Shrinker.NO_FAILURE) {
                return true;
            }
        }
        return false;
    }

    /**
     * Compares with other JVMs that have the same settings. Between such JVMs, only the salted iteration order of
     * {@code Set.of} and {@code Map.of} differs. A small set has the same order in two JVMs half of the time, so this
     * may start many JVMs.
     */
    private Optional<RepeatCheck> inAnyProcess(int place, Variant variant, List<Step> steps) {
        boolean isSalted = usesSalted(variant);
        Optional<RepeatCheck> found = Optional.empty();
        for (int left = isSalted ? PROCESSES_IF_SALTED : PROCESSES; left > 0 && found.isEmpty(); left--) {
            found = compare(
                    place,
                    variant,
                    steps,
                    JvmSettings.SAME,
                    isSalted ? Check.HASH_ORDER : Check.REPEATABILITY,
                    "produces different bytes in another JVM with the same settings; look for iteration over Set.of or Map.of,"
                            + " whose order differs between JVMs, and for clocks or random numbers");
        }
        return found;
    }

    /** Whether the variant uses sets or maps whose iteration order differs between JVMs. */
    static boolean usesSalted(Variant variant) {
        return CodeScan.of(variant.provider(), List.of()).uses(SALTED);
    }

    private Optional<RepeatCheck> differing(int place, Variant variant, List<Step> steps, JvmSettings all) {
        record Part(Check check, JvmSettings only) {}
        String what = "produces different bytes in a JVM with ";
        Optional<RepeatCheck> together = compare(place, variant, steps, all, Check.REPEATABILITY, what + all);
        if (together.isEmpty()) {
            return together;
        }
        for (Part part : List.of(
                new Part(Check.LOCALE, new JvmSettings(all.locale(), "", "", "")),
                new Part(Check.TIME_ZONE, new JvmSettings("", all.timeZone(), "", "")),
                new Part(Check.CHARSET, new JvmSettings("", "", all.charset(), "")),
                new Part(Check.HASH_ORDER, new JvmSettings("", "", "", all.identityHashes())))) {
            Optional<RepeatCheck> found = compare(place, variant, steps, part.only(), part.check(), what + part.only());
            if (found.isPresent()) {
                together.get().close();
                return found;
            }
        }
        return together;
    }

    private Optional<RepeatCheck> compare(
            int place, Variant variant, List<Step> steps, JvmSettings jvmSettings, Check check, String what) {
        RepeatCheck comparison = RepeatCheck.there(check, variant, place, what, ChildJvm.start(jvmSettings, providers));
        if (comparison.firstDifference(steps) != Shrinker.NO_FAILURE) {
            return Optional.of(comparison);
        }
        comparison.close();
        return Optional.empty();
    }

    /** Whether the variant becomes deterministic when all identity hash codes are equal. */
    private boolean isByHashCodes(int place, List<Step> steps) {
        if (isInThisProcessOnly) {
            return false;
        }
        JvmSettings jvmSettings = new JvmSettings("", "", "", ALL_HASHES_EQUAL);
        try (ChildJvm process = ChildJvm.start(jvmSettings, providers)) {
            Trace first = process.run(place, steps, false);
            int most = Math.max(MIN_EXECUTIONS, Math.min(MAX_EXECUTIONS, MAX_STEPS / Math.max(1, steps.size())));
            for (int times = 0; times < most; times++) {
                if (first.firstDifference(process.run(place, steps, false)) != Shrinker.NO_FAILURE) {
                    return false;
                }
            }
            return true;
        }
    }
}
