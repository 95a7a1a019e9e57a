package io.dsfm.ratis.faults.random;

import io.dsfm.ratis.faults.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Runs seeds side by side, in a JVM that has the disk agent, and reduces the schedules that fail. {@code .ci/random-faults} sets
 * its system properties. It exits with 1 after a failure, unless that is a {@link KnownFailure} and the run is not strict.
 */
final class Campaign {

    /** A group mostly waits, so several share a core. */
    private static final int GROUPS =
            Integer.getInteger("dsfm.groups", 4 * Runtime.getRuntime().availableProcessors());

    private static final long SECONDS = Long.getLong("dsfm.seconds", 0);
    private static final List<Long> SEEDS = numbers("dsfm.seeds");
    private static final List<Long> STEPS = numbers("dsfm.steps");
    private static final int REDUCTIONS_MAX = Integer.getInteger("dsfm.reductions", 6);
    private static final boolean IS_STRICT = Boolean.getBoolean("dsfm.strict");
    private static final Duration START_INTERVAL = Duration.ofSeconds(16).dividedBy(GROUPS);
    private static final long REPORT_SECONDS = 30;
    private static final int LINE_LENGTH_MAX = 600;

    private final Path scratch;
    private final Path logs;
    private final Tally tally = new Tally();
    private final Iterator<Long> seeds;
    private volatile boolean hasFailed;

    private Campaign(Path scratch, Path logs) {
        this.scratch = scratch;
        this.logs = logs;
        long first = Long.getLong("dsfm.seed", 1);
        this.seeds =
                SEEDS.isEmpty() ? LongStream.iterate(first, seed -> seed + 1).iterator() : SEEDS.iterator();
    }

    /** The arguments are a directory for the nodes' data, and one for the logs of failed runs. */
    public static void main(String[] arguments) throws IOException {
        ProcessHandle.current().parent().ifPresent(test -> test.onExit().thenRun(() -> System.exit(1)));
        Coverage.captureLog();
        Campaign campaign = new Campaign(Path.of(arguments[0]), Files.createDirectories(Path.of(arguments[1])));
        campaign.run();
        System.exit(campaign.hasFailed ? 1 : 0); // a stuck node may have left threads behind
    }

    private static List<Long> numbers(String property) {
        return Stream.of(System.getProperty(property, "").split(",", -1))
                .filter(text -> !text.isEmpty())
                .map(Long::valueOf)
                .toList();
    }

    /** Starts another seed whenever the machine has room for it. */
    private void run() {
        List<CompletableFuture<?>> running = new ArrayList<>();
        long reportedSeconds = 0;
        while (hasNext() || !running.isEmpty()) {
            if (hasNext() && running.size() < GROUPS && (running.isEmpty() || Patience.isCalm())) {
                Plan plan = Planner.draw(seeds.next())
                        .keeping(step -> STEPS.isEmpty() || STEPS.contains((long) step.number()));
                running.add(CompletableFuture.runAsync(() -> run(plan), Threads::start));
            }
            Threads.pause(START_INTERVAL);
            running.removeIf(CompletableFuture::isDone);
            if (tally.seconds() >= reportedSeconds + REPORT_SECONDS) {
                reportedSeconds = tally.seconds();
                print("progress: ", tally.progress());
            }
        }
        tally.report().forEach(line -> print("progress: ", line));
        if (!tally.hasVerdict()) {
            hasFailed = true;
            print("FAILED: ", "no seed has come to a verdict");
        }
    }

    private boolean hasNext() {
        return seeds.hasNext() && (!SEEDS.isEmpty() || tally.seconds() < SECONDS);
    }

    private void run(Plan plan) {
        try {
            Outcome outcome = Run.of(plan, scratch);
            tally.add(outcome);
            for (Violation violation : outcome.violations()) {
                onViolation(outcome, violation);
            }
        } catch (IOException | RuntimeException | Error e) {
            hasFailed = true;
            print("FAILED: ", "cannot run seed " + plan.seed() + ": " + e + ", cause: " + e.getCause());
        }
    }

    private static String nameOf(Outcome outcome, Violation violation) {
        return KnownFailure.of(outcome, violation).map(Step::name).orElse("new " + Step.name(violation.check()));
    }

    private void onViolation(Outcome outcome, Violation violation) throws IOException {
        long seed = outcome.plan().seed();
        String name = nameOf(outcome, violation);
        boolean isFirst = tally.add(name, seed);
        Path log = logs.resolve(seed + ".log");
        Files.writeString(
                log,
                describe(outcome.plan()) + "\n"
                        + String.join("\n", outcome.coverage().lines()) + "\n");
        boolean isTolerated = !IS_STRICT && KnownFailure.of(outcome, violation).isPresent();
        if (isTolerated) {
            print("progress: ", "seed " + seed + " has the known failure " + name);
            return;
        }
        hasFailed = true;
        Plan reduced = isFirst ? reduce(outcome.effective(), name) : outcome.effective();
        String steps = reduced.steps().stream().map(step -> "," + step.number()).collect(Collectors.joining());
        String command =
                ".ci/random-faults --seed " + seed + " --steps " + (steps.isEmpty() ? "0" : steps.substring(1));
        print("FAILED: ", command + "  # " + name + "\n" + describe(reduced) + "\n" + violation + "\n  log: " + log);
    }

    /** Drops each kind of step, and then each step, unless the failure then stays away. */
    private Plan reduce(Plan failing, String name) throws IOException {
        List<Predicate<Step>> removals = new ArrayList<>();
        failing.steps().stream()
                .map(Step::kind)
                .distinct()
                .forEach(kind -> removals.add(step -> step.kind().equals(kind)));
        failing.steps().forEach(step -> removals.add(step::equals));
        Set<Plan> tried = new HashSet<>(List.of(failing));
        Plan smallest = failing;
        for (Predicate<Step> removal : removals) {
            Plan smaller = smallest.keeping(removal.negate());
            if (tried.size() <= REDUCTIONS_MAX && tried.add(smaller)) {
                Outcome again = Run.of(smaller, scratch);
                if (again.violations().stream()
                        .anyMatch(each -> nameOf(again, each).equals(name))) {
                    smallest = smaller;
                }
            }
        }
        return smallest;
    }

    private static String describe(Plan plan) {
        return "  " + plan + plan.steps().stream().map(step -> "\n  " + step).collect(Collectors.joining());
    }

    /** Every line has a prefix, by which {@code .mvn/test} selects what it shows. */
    private static synchronized void print(String prefix, String text) {
        text.lines()
                .forEach(line ->
                        System.out.println(prefix + line.substring(0, Math.min(line.length(), LINE_LENGTH_MAX))));
    }
}
