package io.dsfm.maelstrom.harness;

import io.dsfm.maelstrom.check.Checker;
import io.dsfm.maelstrom.harness.fault.FaultKind;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs tests until a target number of faults has been injected, or its time is up. A test fails if its history is invalid, or if the group
 * takes too long to serve again after a fault.
 *
 * <p>Threading: one thread schedules the tests, which run on a pool.
 */
final class Campaign {

    /** Stops a campaign that keeps failing and might never reach its goal. */
    private static final int MAX_FAILURES = 10;

    /** The simulated network has no latency in a campaign, so the election timeout can be shorter than its default. */
    private static final Map<String, String> ENVIRONMENT = Map.of("DSFM_ELECTION_MIN_MS", "500");

    private final Settings settings;
    private final Function<String, @Nullable Checker> checkers;
    private final PrintStream out;
    private final CampaignProgress progress;
    private final long startNanos = System.nanoTime();
    private Duration overtimeMax = Duration.ZERO;

    /**
     * The parameters of a campaign.
     *
     * @param duration how long the campaign may go on starting tests
     * @param groups the number of tests that run concurrently
     */
    record Settings(CampaignGoal goal, Duration duration, int groups, Series series) {

        Settings {
            if (groups < 1 || groups > 16) {
                throw new IllegalArgumentException("invalid value: groups=" + groups + ", accepted: 1 to 16");
            }
        }
    }

    Campaign(Settings settings, Function<String, @Nullable Checker> checkers, PrintStream out) {
        this.settings = settings;
        this.progress = new CampaignProgress(settings.goal());
        this.checkers = checkers;
        this.out = out;
    }

    /** Gives each test {@linkplain BuiltinRun#withOvertime overtime}. */
    Campaign withOvertime(Duration max) {
        overtimeMax = max;
        return this;
    }

    /** Runs the campaign and returns the failed tests. */
    List<RunResult> run() throws IOException, InterruptedException {
        CampaignPlan plan = new CampaignPlan(settings.series().seed());
        ExecutorService threads = Executors.newFixedThreadPool(settings.groups());
        ExecutorCompletionService<Finished> running = new ExecutorCompletionService<>(threads);
        int active = 0;
        try {
            while (true) {
                for (FaultKind.Group next = nextGroup(active); next != null; next = nextGroup(active)) {
                    running.submit(test(next, plan.next(next, settings.series())));
                    active++;
                }
                if (active == 0) {
                    break;
                }
                add(running.take().get());
                active--;
            }
        } catch (ExecutionException e) {
            throw new IOException("cannot run test", e.getCause());
        } finally {
            threads.shutdownNow();
        }
        out.println();
        out.print(RunReports.table(progress.results()));
        out.println(summary());
        return failures();
    }

    private List<RunResult> failures() {
        return progress.results().stream()
                .filter(result -> !result.isExpectedAndAvailable())
                .toList();
    }

    private FaultKind.@Nullable Group nextGroup(int active) {
        boolean hasTime = Duration.ofNanos(System.nanoTime() - startNanos).compareTo(settings.duration()) < 0;
        return hasTime && active < settings.groups() && failures().size() < MAX_FAILURES ? progress.begin() : null;
    }

    private record Finished(FaultKind.Group group, RunResult result) {}

    private Callable<Finished> test(FaultKind.Group group, RunOptions options) {
        return () -> {
            BuiltinRun run = new BuiltinRun(options, checkers.apply(options.workload()), ENVIRONMENT);
            return new Finished(group, run.withOvertime(overtimeMax).run());
        };
    }

    private void add(Finished test) throws IOException {
        RunResult result = test.result();
        progress.end(test.group(), result);
        out.printf(
                Locale.ROOT,
                "%4d  %-8s %s  outage %.1f s  %s%n",
                progress.results().size(),
                result.verdict(),
                progress.summary(),
                result.outage().seconds(),
                result.options().summary());
        out.println("      " + RunReports.coverage(result));
        if (!result.isExpectedAndAvailable()) {
            RunReports.printFailure(out, result);
            out.printf(
                    Locale.ROOT,
                    "      no successful operation for %.1f s, after: %s%n",
                    result.outage().seconds(),
                    result.outage().after());
        }
        out.flush();
        RunReports.writeIndex(settings.series().store(), progress.results());
    }

    private String summary() {
        List<Outage> outages = progress.results().stream()
                .map(RunResult::outage)
                .sorted(Comparator.comparing(Outage::length))
                .toList();
        return String.format(
                Locale.ROOT,
                "processes killed: %d; longest outage with a quorum available: %.1f s; median over"
                        + " the tests: %.1f s",
                progress.done(FaultKind.Group.PROCESSES),
                outages.get(outages.size() - 1).seconds(),
                outages.get(outages.size() / 2).seconds());
    }
}
