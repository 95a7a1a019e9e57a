package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.Revertible;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.testkit.ChildJvm.Observation;
import io.dsfm.statemachine.testkit.TestKitFailure.Check;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;

/** One run of the kit: executes all steps, and shrinks a failure to a minimal counterexample. */
record Run(List<StateMachineProvider> providers, Trial trial, Options options, FailureText text) {

    /** Only this many of the last steps are kept for shrinking. */
    private static final int MAX_STEPS_TO_SHRINK = 100_000;

    private static final int MAX_IN_OTHER_PROCESSES = 20_000;

    private static final Pattern IS_REPLAY = Pattern.compile(".*\\.isReplay");

    private static final long SHRINK_STEPS = 3_000_000;
    private static final long SHRINK_NANOS = 20_000_000_000L;

    /** Checks that can also fail because an earlier mark, query or snapshot changed the state. */
    private static final Set<Check> COMPARISONS = Set.of(
            Check.REPLY,
            Check.EVENTS,
            Check.TIMERS,
            Check.CALLS,
            Check.DIGEST,
            Check.MALFORMED_INPUT,
            Check.SNAPSHOT,
            Check.QUERY);

    record Options(StepSource.Plan plan, Recording recording, List<String> allowed, boolean isInThisProcessOnly) {}

    TestKitReport execute(Consumer<String> onWarning) {
        checkProviders();
        StaticFields fields = new StaticFields(providers, options.allowed());
        try {
            TestKitReport report = checkAll(fields);
            fields.warnings().forEach(onWarning);
            return report;
        } catch (TestKitFailure failure) {
            List<String> mutable = fields.mutable();
            throw mutable.isEmpty()
                    ? failure
                    : failure.withHint(
                            "mutable static state: " + String.join(", ", mutable)
                                    + "; if results depend on a static field, move it into the instance, its snapshot and its digest");
        }
    }

    private TestKitReport checkAll(StaticFields fields) {
        FirstRun first = new FirstRun(fields);
        TestKitReport report = checkSteps(trial.observedBy(first));
        if (options.recording().size() == 0) {
            checkOddInputs();
        }
        if (!fields.mutable().isEmpty()) {
            checkStaticState(first);
            checkFrozenViews(first.steps(), fields);
        }
        List<String> notes =
                options.isInThisProcessOnly() ? List.of("nothing was run in child JVMs") : checkInOtherProcesses();
        checkReplay();
        return report.withNotes(notes);
    }

    /** Fails if a static field carries anything that matters from one call to a later one. A scratch buffer does not. */
    private void checkStaticState(FirstRun first) {
        List<Step> steps = first.steps();
        for (StateMachineProvider provider : providers) {
            RepeatCheck comparison = RepeatCheck.besideNeighbour(new Variant(provider));
            int at = comparison.firstDifference(steps);
            if (at != Shrinker.NO_FAILURE) {
                throw shrunk(comparison, steps.subList(0, at + 1), steps.size());
            }
        }
        Execution.Extent extent = options.recording().size() == 0 ? Execution.Extent.SAMPLED : Execution.Extent.ALL;
        first.repeat(trial, extent).ifPresent(found -> {
            throw text.failure(found, found.check(), steps.subList(0, found.step() + 1), steps.size(), false);
        });
    }

    private void checkFrozenViews(List<Step> steps, StaticFields fields) {
        for (Variant variant : trial.variants()) {
            ViewRace.find(variant, steps, fields).ifPresent(found -> {
                throw text.failure(found, found.check(), steps.subList(0, found.step() + 1), steps.size(), false);
            });
        }
    }

    /** Runs the checks that apply to variants at an earlier version. */
    void executeEarlier() {
        checkSteps(trial);
        checkReplay();
        if (options.recording().size() > 0) {
            return;
        }
        try {
            for (Variant variant : trial.variants()) {
                if (variant.version() < variant.provider().specificationVersion()) {
                    try (SwitchCheck check = new SwitchCheck(variant, options.plan())) {
                        check.run();
                    }
                }
            }
        } catch (Mismatch mismatch) {
            throw text.failure(new Trial.Found(mismatch, -1, new Position()), mismatch.check(), List.of(), 0, true);
        }
    }

    private void checkProviders() {
        try {
            ProviderRules.check(providers);
            providers.forEach(this::checkCode);
        } catch (Mismatch mismatch) {
            throw text.failure(new Trial.Found(mismatch, -1, new Position()), mismatch.check(), List.of(), 0, true);
        }
        if (!options.isInThisProcessOnly() && !CrossJvmCheck.canFind(providers)) {
            throw new IllegalArgumentException("cannot run a variant in a child JVM: each provider must"
                    + " have a no-argument constructor, or be listed in META-INF/services; or call"
                    + " inThisProcessOnly(): providers=" + providers);
        }
    }

    private void checkCode(StateMachineProvider provider) {
        List<CodeScan.Finding> findings =
                CodeScan.of(provider, options.allowed()).findings();
        if (!findings.isEmpty()) {
            CodeScan.Finding first = findings.get(0);
            throw new Mismatch(
                    first.check(),
                    List.of(provider.variant()),
                    "'" + provider.variant() + "' uses " + first.used() + " in "
                            + first.path().get(first.path().size() - 1),
                    findings.stream().map(CodeScan.Finding::toString).toList());
        }
    }

    private TestKitReport checkSteps(Trial observed) {
        return executeAll(observed, options.plan(), MAX_STEPS_TO_SHRINK, new ArrayDeque<>());
    }

    /** Uses a separate run, so that the state is small and frequent snapshots are cheap. */
    private void checkOddInputs() {
        List<Step> steps =
                ExtremeInputs.steps(options.plan(), trial.variants().get(0).outputBytesMax());
        Optional<Trial.Found> found = trial.run(steps);
        if (found.isPresent()) {
            throw failure(found.get(), steps, steps.size());
        }
    }

    /** Executes the plan or the recording, and leaves the last steps in {@code kept}. */
    private TestKitReport executeAll(Trial observed, StepSource.Plan plan, int mostKept, ArrayDeque<Step> kept) {
        Consumer<Step> keep = step -> {
            kept.add(step);
            if (kept.size() > mostKept) {
                kept.removeFirst();
            }
        };
        List<Step> recorded = options.recording().steps();
        Trial.End end =
                recorded.isEmpty() ? observed.run(plan, keep) : observed.run(recorded, Execution.Extent.ALL, keep);
        if (end.found().isPresent()) {
            throw failure(end.found().get(), new ArrayList<>(kept), end.steps());
        }
        return end.report();
    }

    private TestKitFailure failure(Trial.Found found, List<Step> steps, long executed) {
        ToIntFunction<List<Step>> failingStep = candidate -> trial.run(candidate)
                .filter(other -> other.check() == found.check())
                .map(Trial.Found::step)
                .orElse(Shrinker.NO_FAILURE);
        boolean isRepeatable = failingStep.applyAsInt(steps) != Shrinker.NO_FAILURE;
        // A nondeterministic variant can fail any check, so look for nondeterminism first.
        for (int i = 0; i < providers.size(); i++) {
            Optional<RepeatCheck> comparison =
                    new Diagnosis(providers, i, steps, options.isInThisProcessOnly()).diagnose();
            if (comparison.isPresent()) {
                return shrunk(comparison.get(), steps, executed);
            }
        }
        List<Step> smallest = isRepeatable ? shrink(failingStep, steps) : steps;
        Trial.Found shown = isRepeatable ? trial.run(smallest).orElse(found) : found;
        new CulpritSearch(trial, options).decide(shown.mismatch(), steps);
        Check check = isRepeatable ? cause(shown, smallest) : found.check();
        return text.failure(shown, check, smallest, executed, isRepeatable);
    }

    private TestKitFailure shrunk(RepeatCheck comparison, List<Step> steps, long executed) {
        try (comparison) {
            List<Step> smallest = shrink(comparison::firstDifference, steps);
            return text.failure(comparison.found(smallest), comparison.check(), smallest, executed, true);
        }
    }

    private static List<Step> shrink(ToIntFunction<List<Step>> failingStep, List<Step> steps) {
        return new Shrinker(failingStep, SHRINK_STEPS, SHRINK_NANOS).shrink(steps);
    }

    /** Returns the steps for the checks that execute them several times. */
    private List<Step> firstSteps() {
        ArrayDeque<Step> kept = new ArrayDeque<>();
        executeAll(trial, options.plan().atMost(MAX_IN_OTHER_PROCESSES), Integer.MAX_VALUE, kept);
        return new ArrayList<>(kept);
    }

    /** Runs last, so that a variant that is nondeterministic in another way is not blamed for this. */
    private void checkReplay() {
        List<Variant> asking = trial.variants().stream()
                .filter(variant -> CodeScan.of(variant.provider(), List.of()).uses(IS_REPLAY))
                .toList();
        List<Step> steps = asking.isEmpty() ? List.of() : firstSteps();
        for (Variant variant : asking) {
            for (Variant.Replays replays : List.of(Variant.Replays.ALL, Variant.Replays.SOME)) {
                RepeatCheck comparison = RepeatCheck.replayed(variant, replays);
                if (comparison.firstDifference(steps) != Shrinker.NO_FAILURE) {
                    throw shrunk(comparison, steps, steps.size());
                }
            }
        }
    }

    private List<String> checkInOtherProcesses() {
        List<Step> steps = firstSteps();
        CrossJvmCheck processes = new CrossJvmCheck(providers, steps, options.allowed());
        Optional<CrossJvmCheck.Found> found = processes.check();
        if (found.isPresent()) {
            throw failure(found.get(), steps.size());
        }
        return processes.notes();
    }

    private TestKitFailure failure(CrossJvmCheck.Found found, int executed) {
        String variant = providers.get(found.variant()).variant();
        if (found.observation().isPresent()) {
            Observation seen = found.observation().get();
            String what = "'" + variant + "' performed a banned action: " + seen.text();
            return seen(new Mismatch(seen.check(), variant, what), found, executed);
        }
        Optional<RepeatCheck> comparison = new Diagnosis(providers, found.variant(), found.steps(), false).diagnose();
        if (comparison.isPresent()) {
            return shrunk(comparison.get(), found.steps(), executed);
        }
        String what = "'" + variant + "' produced different bytes in a child JVM, but not reproducibly";
        Mismatch mismatch = new Mismatch(Check.REPEATABILITY, variant, what);
        Trial.Found at = new Trial.Found(mismatch, found.steps().size() - 1, new Position());
        return text.failure(at, Check.REPEATABILITY, found.steps(), executed, false);
    }

    /** Builds the failure for a banned action. It has no steps if the step is unknown. */
    private TestKitFailure seen(Mismatch mismatch, CrossJvmCheck.Found found, int executed) {
        List<Step> smallest = found.steps();
        boolean isShrunk = false;
        if (!smallest.isEmpty()) {
            try (ChildJvm process = ChildJvm.start(JvmSettings.SAME, providers).allowing(options.allowed())) {
                ToIntFunction<List<Step>> firstSeen =
                        steps -> process.firstSeen(mismatch.check(), found.variant(), steps);
                isShrunk = firstSeen.applyAsInt(smallest) != Shrinker.NO_FAILURE;
                smallest = isShrunk ? shrink(firstSeen, smallest) : smallest;
            }
        }
        Position position = Trial.positionAfter(smallest, new Variant(providers.get(found.variant())));
        Trial.Found at = new Trial.Found(mismatch, smallest.size() - 1, position);
        return text.failure(at, mismatch.check(), smallest, executed, isShrunk);
    }

    /** Infers the failed check from the kinds of step that the minimal counterexample needs. */
    private Check cause(Trial.Found found, List<Step> smallest) {
        // An exception is reported as it is, whatever steps preceded it.
        Mismatch mismatch = found.mismatch();
        if (!COMPARISONS.contains(found.check()) || mismatch.getCause() != null || mismatch.isExact()) {
            return found.check();
        }
        if (smallest.stream().anyMatch(step -> step instanceof Step.Undo undo && isRevertible(undo.variant()))) {
            return Check.REVERT;
        }
        if (smallest.stream().anyMatch(step -> step instanceof Step.Query)) {
            return Check.QUERY;
        }
        // For a variant that is not revertible, speculative steps run on a restored instance.
        return smallest.stream().anyMatch(step -> step instanceof Step.Snapshot || step instanceof Step.Undo)
                ? Check.SNAPSHOT
                : found.check();
    }

    private boolean isRevertible(String variant) {
        return trial.variants().stream()
                .anyMatch(other ->
                        other.name().equals(variant) && Revertible.class.isAssignableFrom(other.machineClass()));
    }
}
