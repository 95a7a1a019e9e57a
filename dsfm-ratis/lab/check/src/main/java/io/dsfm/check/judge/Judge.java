package io.dsfm.check.judge;

import io.dsfm.check.observed.Call;
import io.dsfm.check.observed.Observations;
import io.dsfm.check.project.Application;
import io.dsfm.check.project.ApplicationFrames;
import io.dsfm.check.project.CallText;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.harness.report.Numbers;
import io.dsfm.service.testkit.ServiceCalls;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Collects the findings of a run. The application's mistakes come first, because any of them also makes the clients' replies
 * differ from a replay. DSFM gets the blame only if the application has none.
 *
 * <p>Threading: one thread calls {@link #decide}, once.
 */
public final class Judge {

    /** Twice the time after which a node considers an instance stalled. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);

    /** This JVM's own time zone, locale or charset can cause these. */
    private static final Set<Mistake> MAY_BE_DEFAULTS = Set.of(Mistake.VARIANT, Mistake.SNAPSHOT);

    private final Application application;
    private final Observations observed;
    private final Consumer<String> progress;
    private final Replays replays;
    private final Culprits culprits;
    private final PlanProbe planned;
    private final List<Finding> findings = new ArrayList<>();

    public Judge(Application application, Observations observed, Logs.Log log, Consumer<String> progress) {
        this(application, observed, log, progress, CALL_TIMEOUT);
    }

    Judge(
            Application application,
            Observations observed,
            Logs.Log log,
            Consumer<String> progress,
            Duration callTimeout) {
        this.application = application;
        this.observed = observed;
        this.progress = progress;
        this.replays = new Replays(log, QueryWindow.of(observed.calls()), callTimeout);
        this.culprits = new Culprits(new CallText(application), observed.calls());
        this.planned = new PlanProbe(application.plan(), application.isService());
    }

    /** Returns the verdict on a run that has left no log to replay. No fault of a check may damage one. */
    public static Verdict ofDamagedLogs(Application application, Observations observed, Logs.DamagedException damage) {
        List<Finding> findings = new ArrayList<>();
        List<Finding.Evidence> reasons = damage.reasons().stream()
                .map(reason -> new Finding.Evidence("found", reason))
                .toList();
        findings.add(new Finding(Mistake.DSFM, "the logs of most nodes are damaged", null, reasons));
        observed.problems().forEach(problem -> findings.add(finding(problem)));
        Transcript none = new Transcript(List.of(), List.of(), null, null, 0);
        return new Verdict(
                application, observed, findings, List.of(), new MethodCounts(application, observed.calls(), none));
    }

    public Verdict decide() throws CommandException, IOException, InterruptedException {
        progress.accept("replaying the log of " + Numbers.count(observed.calls().size(), "call"));
        Transcript plain = replays.withoutQueries(application.builds(0), Probe.NONE);
        checkApplication(plain);
        Suspicions suspicions = Suspicions.of(application, planned, culprits);
        findings.addAll(new ResultCheck(observed.calls(), plain, culprits).findings());
        if (findings.isEmpty()) {
            checkQueries(suspicions); // otherwise they would be compared with a state that is known to be wrong
        }
        checkInstances(plain);
        observed.problems().forEach(problem -> findings.add(finding(problem)));

        MethodCounts methods = new MethodCounts(application, observed.calls(), plain);
        if (findings.isEmpty()) {
            List<String> warnings = Stream.concat(suspicions.warnings().stream(), warnings(plain, methods).stream())
                    .toList();
            return new Verdict(application, observed, List.of(), warnings, methods);
        }
        findings.set(0, suspicions.explain(findings.get(0)));
        return new Verdict(application, observed, List.copyOf(findings), List.of(), methods);
    }

    /** Looks for what replays alone show. After a hang, every further replay would only hang too. */
    private void checkApplication(Transcript plain) throws CommandException, IOException, InterruptedException {
        Transcript.Stop stop = plain.stop();
        if (stop == null || stop.cause() != Transcript.Cause.HANG) {
            Optional<Finding> mistake = new ReplayTrials(application, replays, culprits, progress).firstMistake(plain);
            if (mistake.isEmpty() || MAY_BE_DEFAULTS.contains(mistake.get().mistake())) {
                progress.accept("replaying with the defaults of each node");
                new DefaultsTrial(ChildReplay.of(application, replays), observed, plain, culprits)
                        .firstMistake()
                        .ifPresent(findings::add);
            }
            mistake.ifPresent(findings::add);
            if (mistake.filter(found -> found.mistake() == Mistake.HANG).isEmpty()) {
                checkPlan(plain);
            }
        }
        if (stop != null) {
            findings.add(culprits.earlyEnd(stop));
        }
    }

    private void checkPlan(Transcript plain) throws CommandException, IOException, InterruptedException {
        if (!application.invariants().isEmpty()) {
            progress.accept("replaying with the invariants");
        }
        Transcript.Stop stop =
                replays.withQueries(application.plannedBuilds(), planned).stop();
        planned.requireRunnable();
        if (stop != null && stop.cause() == Transcript.Cause.PROBE) {
            findings.add(Finding.of(Mistake.INVARIANT, stop.description(), culprits.of(stop)));
        } else if (stop != null && plain.stop() == null) {
            // The kit may use a variant that no node runs. The rest of the log must not count as checked.
            findings.add(culprits.earlyEnd(stop));
        }
    }

    private void checkQueries(Suspicions suspicions) throws IOException, InterruptedException {
        QueryCheck check = new QueryCheck(replays.queries());
        Transcript.Stop stop =
                replays.withoutQueries(application.builds(0), check).stop();
        if (stop != null && stop.cause() != Transcript.Cause.PROBE) {
            findings.add(culprits.earlyEnd(stop));
        } else if (check.failed().isPresent()) {
            findings.add(wrongAnswer(check.failed().get(), suspicions));
        }
    }

    private Finding wrongAnswer(QueryWindow window, Suspicions suspicions) throws IOException, InterruptedException {
        QueryCheck.Nearest nearest = new QueryCheck.Nearest(window);
        replays.withoutQueries(application.builds(0), nearest);
        // The answer of a query that reads the clock may fit an earlier state by chance.
        boolean isStale = nearest.latestSequence() != QueryCheck.Nearest.NONE && suspicions.isEmpty();
        String summary;
        if (!isStale) {
            summary = "a query's answer fits no state that it could have seen";
        } else if (nearest.latestSequence() < window.firstSequence()) {
            summary = "stale read: a query missed a call that had been acknowledged before it began";
        } else {
            summary = "stale read: a query saw an older state than one that had ended before it began";
        }
        List<Finding.Evidence> evidence = new ArrayList<>();
        evidence.add(new Finding.Evidence("the client got", culprits.text().ending(window.query())));
        byte[] expected = nearest.expected();
        if (expected != null) {
            evidence.add(new Finding.Evidence("the replay gave", culprits.text().answer(expected)));
        }
        if (nearest.latestSequence() != QueryCheck.Nearest.NONE) {
            evidence.add(new Finding.Evidence("last right", "at sequence " + nearest.latestSequence()));
        }
        if (window.after() != null) {
            evidence.add(culprits.mention("acknowledged before", window.after()));
        }
        return new Finding(
                isStale ? Mistake.DSFM : Mistake.ONLY_ON_NODES, summary, culprits.of(window.query()), evidence);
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

    private static Finding finding(Observations.Problem problem) {
        Mistake mistake = switch (problem.kind()) {
            case NODE -> Mistake.UNEXPLAINED;
            case DIVERGENCE -> Mistake.ONLY_ON_NODES;
            case DEPLOY -> Mistake.UPGRADE;
        };
        List<Finding.Evidence> output = problem.output()
                .lines()
                .map(line -> new Finding.Evidence("it said", line))
                .toList();
        return new Finding(mistake, problem.summary(), null, output);
    }

    /** Returns the calls that failed alone, and the methods that the run did not cover. */
    private List<String> warnings(Transcript plain, MethodCounts methods) {
        List<String> warnings = new ArrayList<>();
        List<Transcript.Step> failed = plain.steps().stream()
                .filter(step -> step.fallbackCause() != null)
                .toList();
        if (!failed.isEmpty()) {
            Transcript.Step first = failed.get(0);
            warnings.add(Numbers.count(failed.size(), "call") + " threw or exceeded a limit. The first was "
                    + culprits.of(first).text() + ": "
                    + ApplicationFrames.describe(Objects.requireNonNull(first.fallbackCause())));
        }
        List<Call> queries =
                observed.calls().stream().filter(this::isFailedQuery).toList();
        if (!queries.isEmpty()) {
            Call first = queries.get(0);
            warnings.add("queries failed " + Numbers.count(queries.size(), "time")
                    + "; the nodes' logs say why. The first was "
                    + culprits.of(first).text() + ": " + culprits.text().ending(first));
        }
        if (observed.calls().stream().noneMatch(Call::isQuery) && !application.isService()) {
            warnings.add(
                    "no query was sent, so reads were not checked; give the kit queries(), or add 'query' lines to the file for --calls");
        }
        // A low-level state machine declares no methods, and its text format may have a name for malformed inputs.
        if (application.isService() && !methods.neverSucceeded().isEmpty()) {
            warnings.add(
                    "no call succeeded of " + String.join(", ", methods.neverSucceeded())
                            + "; if the calls were to blame, give the kit an example, or list working ones in a file for --calls");
        }
        return warnings;
    }

    /** A service answers a query that throws with INTERNAL, and a low-level state machine not at all. */
    private boolean isFailedQuery(Call call) {
        Predicate<byte[]> isInternal = answer ->
                application.isService() && ServiceCalls.rejectionCode(answer).equals("INTERNAL");
        return call.isQuery() && call.reply().map(isInternal::test).orElse(true);
    }
}
