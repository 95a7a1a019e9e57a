package io.dsfm.check.judge;

import io.dsfm.check.observed.Observations;
import io.dsfm.check.project.Application;
import io.dsfm.check.project.Build;
import io.dsfm.check.project.CallText;
import io.dsfm.ratis.application.jar.Variants;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.harness.report.Numbers;
import io.dsfm.statemachine.testkit.ReachableCode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Collects the findings of a run. The application's mistakes come first, because any of them also makes the clients' replies
 * differ from a replay. DSFM gets the blame only if the application has none.
 *
 * <p>Threading: one thread calls {@link #decide}, once.
 */
public final class Judge {

    /** Twice the time after which a node considers an instance stalled. */
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private static final int SCAN_FINDINGS_SHOWN = 3;
    /** In a service, whose snapshots and rollbacks are DSFM's work, only a field can cause these. */
    private static final Set<Mistake> OUTSIDE_TABLES =
            EnumSet.of(Mistake.STATIC_FIELD, Mistake.SNAPSHOT, Mistake.ROLLBACK, Mistake.QUERY_WRITES);

    private final Application application;
    private final Observations observed;
    private final Consumer<String> progress;
    private final Replays replays;
    private final Culprits culprits;
    private final PlanProbe planned;
    private final List<Finding> findings = new ArrayList<>();

    public Judge(Application application, Observations observed, Logs.Log log, Consumer<String> progress) {
        this(application, observed, log, progress, PATIENCE);
    }

    Judge(Application application, Observations observed, Logs.Log log, Consumer<String> progress, Duration patience) {
        this.application = application;
        this.observed = observed;
        this.progress = progress;
        this.replays = new Replays(log, QueryWindow.of(observed.calls()), patience);
        this.culprits = new Culprits(new CallText(application), observed.calls());
        this.planned = new PlanProbe(application.plan());
    }

    public Verdict decide() throws CommandException, IOException, InterruptedException {
        progress.accept("replaying the log of " + Numbers.count(observed.calls().size(), "call"));
        Transcript plain = replays.withoutQueries(application.builds(0), Probe.NONE);
        Transcript.Stop stop = plain.stop();
        // After a hang, every further replay would only hang too.
        if (stop == null || stop.cause() != Transcript.Cause.HANG) {
            new ReplayTrials(application, replays, culprits, progress)
                    .firstMistake(plain)
                    .ifPresent(findings::add);
            checkPlan();
        }
        if (stop != null) {
            findings.add(culprits.earlyEnd(stop));
        }
        findings.addAll(new ResultCheck(observed.calls(), plain, culprits).findings());
        if (findings.isEmpty()) {
            checkQueries(); // they would all be compared with a state that is already known to be wrong
        }
        checkInstances(plain);
        for (String problem : observed.problems()) {
            findings.add(nodeProblem(problem));
        }
        List<String> scanned = scan();
        MethodCounts methods = new MethodCounts(application, observed.calls());
        if (findings.isEmpty()) {
            return new Verdict(application, observed, List.of(), warnings(plain, scanned, methods), methods);
        }
        findings.set(0, explain(findings.get(0), plain, scanned));
        return new Verdict(application, observed, List.copyOf(findings), List.of(), methods);
    }

    private void checkPlan() throws CommandException, IOException, InterruptedException {
        if (!application.plan().invariants().isEmpty()) {
            progress.accept("replaying with the invariants");
        }
        Transcript.Stop stop =
                replays.withoutQueries(application.plannedBuilds(), planned).stop();
        planned.requireRunnable();
        if (stop != null && stop.cause() == Transcript.Cause.PROBE) {
            findings.add(Finding.of(Mistake.INVARIANT, stop.description(), culprits.of(stop)));
        } else if (stop != null && stop.cause() == Transcript.Cause.HANG) {
            findings.add(culprits.earlyEnd(stop));
        }
    }

    private void checkQueries() throws IOException, InterruptedException {
        QueryCheck check = new QueryCheck(replays.queries());
        Transcript.Stop stop =
                replays.withoutQueries(application.builds(0), check).stop();
        if (stop != null && stop.cause() != Transcript.Cause.PROBE) {
            findings.add(culprits.earlyEnd(stop));
        } else if (check.failed().isPresent()) {
            findings.add(wrongAnswer(check.failed().get()));
        }
    }

    private Finding wrongAnswer(QueryWindow window) throws IOException, InterruptedException {
        QueryCheck.Nearest nearest = new QueryCheck.Nearest(window);
        replays.withoutQueries(application.builds(0), nearest);
        boolean isStale = nearest.latestSequence() != QueryCheck.Nearest.NONE;
        String summary;
        if (!isStale) {
            summary = "a query's answer fits no state up to its end";
        } else if (nearest.latestSequence() < window.firstSequence()) {
            summary = "stale read: a query missed a call that had been acknowledged before it began";
        } else {
            summary = "stale read: a query saw an older state than one that had ended before it began";
        }
        Finding finding = Finding.of(
                isStale ? Mistake.DSFM : Mistake.ONLY_ON_NODES,
                summary,
                culprits.of(window.query()),
                new Finding.Evidence("the client got", culprits.text().ending(window.query())));
        byte[] expected = nearest.expected();
        if (expected != null) {
            finding = finding.with(
                    new Finding.Evidence("the replay gave", culprits.text().answer(expected)));
        }
        if (isStale) {
            finding = finding.with(new Finding.Evidence("last right", "at sequence " + nearest.latestSequence()));
        }
        return window.after() == null ? finding : finding.with(culprits.mention("acknowledged before", window.after()));
    }

    /** Covers what no client sees: timers, calls without a reply, and the state itself. */
    private void checkInstances(Transcript plain) {
        if (plain.mismatchSequence() > 0) {
            String summary = "the results that the group released differ from the replay, at or before sequence "
                    + plain.mismatchSequence();
            findings.add(Finding.of(Mistake.ONLY_ON_NODES, summary, null));
        }
        for (Observations.InstanceState instance : observed.instances()) {
            boolean agrees = instance.sequence() == 0
                    || plain.step(instance.sequence())
                            .filter(step -> step.digest() == instance.digest())
                            .isPresent();
            if (!agrees) {
                String summary = "the state of " + instance.name() + " differs from the replay at sequence "
                        + instance.sequence();
                findings.add(Finding.of(Mistake.ONLY_ON_NODES, summary, null));
                return;
            }
        }
    }

    /** A problem's further lines are the end of a node's log. */
    private static Finding nodeProblem(String problem) {
        List<Finding.Evidence> log = problem.lines()
                .skip(1)
                .map(line -> new Finding.Evidence("log", line))
                .toList();
        return new Finding(Mistake.UNEXPLAINED, problem.lines().findFirst().orElse(""), null, log);
    }

    /** Returns the places where the code of any variant, in either version, uses a clock or the like. */
    private List<String> scan() {
        Stream<String> earlier =
                Stream.ofNullable(application.earlier()).flatMap(this::scan).map(use -> "in the earlier jar, " + use);
        return Stream.concat(scan(application.current()), earlier)
                .limit(SCAN_FINDINGS_SHOWN)
                .toList();
    }

    private Stream<String> scan(Build build) {
        List<String> allowed = application.plan().allowed();
        return build.variants().stream()
                .flatMap(variant -> ReachableCode.nondeterminism(Variants.unwrap(variant), allowed).stream())
                .distinct();
    }

    /** Adds what the code and the fields say about a finding that only shows that something differs. */
    private Finding explain(Finding finding, Transcript plain, List<String> scanned) {
        Optional<PlanProbe.ChangedField> field = planned.changedField();
        boolean differsOnlyOnNodes = finding.mistake() == Mistake.ONLY_ON_NODES;
        Finding explained = finding;
        if (differsOnlyOnNodes && !scanned.isEmpty()) {
            explained = finding.as(Mistake.NONDETERMINISM); // such as a clock that did not advance between the replays
        } else if (differsOnlyOnNodes && field.isPresent()) {
            explained = finding.as(Mistake.FIELD);
        } else if (application.isService() && OUTSIDE_TABLES.contains(finding.mistake())) {
            explained = finding.as(Mistake.FIELD);
        }
        if (explained.mistake() == Mistake.FIELD && field.isPresent()) {
            explained = explained.with(new Finding.Evidence("the field", describe(field.get(), plain)));
        }
        if (explained.mistake() != Mistake.INVARIANT) {
            for (String use : scanned) {
                explained = explained.with(new Finding.Evidence("in the code", use));
            }
        }
        return explained;
    }

    private String describe(PlanProbe.ChangedField field, Transcript plain) {
        String call = plain.step(field.sequence())
                .map(step -> culprits.of(step).text())
                .orElse("a version change");
        return field.name() + ", first changed by " + call;
    }

    private List<String> warnings(Transcript plain, List<String> scanned, MethodCounts methods) {
        List<String> warnings = new ArrayList<>();
        String harmless = ". That changed no result in this run; if it never can, name it in the kit's allow()";
        scanned.forEach(use -> warnings.add(use + harmless));
        planned.changedField()
                .ifPresent(field -> warnings.add("state in the field " + describe(field, plain) + harmless));
        List<Transcript.Step> failed = plain.steps().stream()
                .filter(step -> step.fallbackCause() != null)
                .toList();
        if (!failed.isEmpty()) {
            Transcript.Step first = failed.get(0);
            warnings.add(Numbers.count(failed.size(), "call")
                    + " threw or exceeded a limit, and got INTERNAL. The first was "
                    + culprits.of(first).text() + ": "
                    + Recorder.describe(Objects.requireNonNull(first.fallbackCause())));
        }
        if (!methods.neverSucceeded().isEmpty()) {
            warnings.add("no call succeeded of " + String.join(", ", methods.neverSucceeded())
                    + "; give the kit an example, or list working calls in a file for --calls");
        }
        return warnings;
    }
}
