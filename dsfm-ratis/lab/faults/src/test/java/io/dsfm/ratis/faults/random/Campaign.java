package io.dsfm.ratis.faults.random;

import io.dsfm.ratis.faults.Threads;
import io.dsfm.ratis.faults.random.Step.Family;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Runs seeds side by side, in a JVM that has the disk agent, and reduces the schedules that fail. {@code .ci/random-faults} sets
 * its system properties. It exits with 1 after a failure, unless that is a {@link KnownFailure} and the run is not strict.
 */
final class Campaign {

    /** The exit code if nothing has failed, but overload has left a seed without a verdict. */
    static final int UNDECIDED = 3;

    /** A group mostly waits, so several share a core. Each has about a hundred threads. */
    private static final int GROUPS = Integer.getInteger(
            "dsfm.groups", Math.min(32, 5 * Runtime.getRuntime().availableProcessors()));

    /** A cold JVM is several times slower, so it starts with this many groups, and adds one for each finished seed. */
    private static final int COLD_GROUPS = 3;

    private static final long SECONDS = Long.getLong("dsfm.seconds", 0);
    private static final List<Long> SEEDS = numbers("dsfm.seeds");
    private static final List<Long> STEPS = numbers("dsfm.steps");
    private static final int REDUCTION_RUNS_MAX = Integer.getInteger("dsfm.reductions", 8);

    /** How long after the given time a reduction may still start another run. */
    private static final long OVERTIME_SECONDS = 60;

    private static final boolean IS_STRICT = Boolean.getBoolean("dsfm.strict");
    private static final boolean SPARES_DISKS = Boolean.getBoolean("dsfm.no-disk-faults");
    private static final String PROGRESS = "progress: ";
    private static final String FAILED = "FAILED: ";
    private static final Duration START_INTERVAL = Duration.ofSeconds(16).dividedBy(GROUPS);
    private static final long REPORT_SECONDS = 30;
    private static final int LINE_LENGTH_MAX = 600;

    private final Path scratch;
    private final Path logs;
    private final Tally tally = new Tally();
    private final Iterator<Long> seeds;
    private final Queue<Plan> postponed = new ConcurrentLinkedQueue<>();
    private boolean hasBegun;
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
        SEEDS.forEach(Campaign::checkSteps);
        Coverage.captureLog();
        Patience.start(new Contention(Path.of(arguments[0])));
        Campaign campaign = new Campaign(Path.of(arguments[0]), Files.createDirectories(Path.of(arguments[1])));
        System.exit(campaign.run()); // a stuck node may have left threads behind
    }

    /** A mistyped step would inject nothing, and so look like a fix. */
    private static void checkSteps(long seed) {
        int last = Planner.draw(seed).steps().size();
        for (long step : STEPS) {
            if (step > last) {
                print(
                        FAILED,
                        "no such step: seed=%d, step=%d; accepted: up to %d, or 0 for none"
                                .formatted(seed, step, last));
                System.exit(2);
            }
        }
    }

    private static List<Long> numbers(String property) {
        return Stream.of(System.getProperty(property, "").split(",", -1))
                .filter(text -> !text.isEmpty())
                .map(Long::valueOf)
                .toList();
    }

    /** Returns the exit code. */
    private int run() {
        runAll(this::hasNext, this::next, GROUPS);
        // The other groups may have caused the overload.
        Iterator<Plan> again = List.copyOf(postponed).iterator();
        postponed.clear();
        runAll(() -> again.hasNext() && postponed.isEmpty(), again::next, 1);
        again.forEachRemaining(postponed::add);

        tally.report().forEach(line -> print(PROGRESS, line));
        if (!postponed.isEmpty()) {
            print(
                    PROGRESS,
                    "no verdict, because the machine is overloaded: seeds "
                            + postponed.stream().map(Plan::seed).toList());
        }
        if (hasFailed) {
            return 1;
        }
        return postponed.isEmpty() ? 0 : UNDECIDED;
    }

    /** Starts another plan whenever the machine has room for it. */
    private void runAll(BooleanSupplier hasNext, Supplier<Plan> next, int groups) {
        List<CompletableFuture<?>> running = new ArrayList<>();
        long reportedSeconds = tally.seconds();
        while (hasNext.getAsBoolean() || !running.isEmpty()) {
            int groupsMax = Math.min(groups, COLD_GROUPS + tally.runs());
            boolean hasRoom = running.isEmpty() || (running.size() < groupsMax && Patience.hasRoomForGroup());
            if (hasRoom && hasNext.getAsBoolean()) {
                Plan plan = next.get();
                running.add(CompletableFuture.runAsync(() -> run(plan), Threads::start));
            }
            Threads.pause(START_INTERVAL);
            running.removeIf(CompletableFuture::isDone);
            if (tally.seconds() >= reportedSeconds + REPORT_SECONDS) {
                reportedSeconds = tally.seconds();
                print(PROGRESS, tally.progress());
            }
        }
    }

    /** The first seed runs even if the time is up, because a run without seeds would pass. */
    private boolean hasNext() {
        return seeds.hasNext() && (!hasBegun || isWithin(SECONDS));
    }

    /** A list of seeds has no time limit. */
    private boolean isWithin(long seconds) {
        return !SEEDS.isEmpty() || tally.seconds() < seconds;
    }

    private Plan next() {
        hasBegun = true;
        return Planner.draw(seeds.next())
                .keeping(step -> STEPS.isEmpty() || STEPS.contains((long) step.number()))
                .keeping(step -> !SPARES_DISKS || step.action().family != Family.DISK);
    }

    private void run(Plan plan) {
        try {
            Outcome outcome = Run.of(plan, scratch);
            if (outcome.needsConfirmation()) {
                print(PROGRESS, "seed " + plan.seed() + " runs again, to confirm: " + outcome.violations());
                outcome = outcome.confirmedBy(Run.of(plan, scratch));
            }
            if (outcome.isUndecided()) {
                postponed.add(plan);
            } else {
                tally.add(outcome);
            }
            if (!outcome.violations().isEmpty()) {
                onFailure(outcome);
            }
        } catch (IOException | RuntimeException | Error e) {
            hasFailed = true;
            print(FAILED, "cannot run seed " + plan.seed() + ": " + e + ", cause: " + e.getCause());
        }
    }

    private void onFailure(Outcome outcome) throws IOException {
        Plan plan = outcome.plan();
        List<String> firstFinds = tally.addFailures(outcome);
        String names = String.join(", ", outcome.failures());
        Path log = logs.resolve(plan.seed() + ".log");
        Files.writeString(
                log,
                describe(plan) + "\n" + String.join("\n", outcome.coverage().lines()) + "\n");
        if (!IS_STRICT && outcome.newFailure().isEmpty()) {
            print(PROGRESS, "seed " + plan.seed() + " has a known failure: " + names);
            return;
        }
        hasFailed = true;
        String violations =
                outcome.violations().stream().map(Violation::toString).collect(Collectors.joining("\n"));
        print(
                FAILED,
                "seed %d: %s\n%s\n%s\n  log: %s"
                        .formatted(plan.seed(), names, describe(outcome.effective()), violations, log));
        // A reduction costs several runs, so a known failure gets only one. Given steps are reduced already.
        if (STEPS.isEmpty()) {
            outcome.newFailure().or(() -> firstFinds.stream().findFirst()).ifPresent(name -> reduce(outcome, name));
        }
    }

    private void reduce(Outcome outcome, String name) {
        Plan reduced = Reduction.of(
                outcome.effective(),
                REDUCTION_RUNS_MAX,
                smaller -> isWithin(SECONDS + OVERTIME_SECONDS)
                        && Run.of(smaller, scratch).failures().contains(name));
        print(
                FAILED,
                "seed %d: %s, reduced to %d of %d steps\n%s"
                        .formatted(
                                reduced.seed(),
                                name,
                                reduced.steps().size(),
                                outcome.plan().steps().size(),
                                describe(reduced)));
    }

    private static String describe(Plan plan) {
        String numbers =
                plan.steps().stream().map(step -> String.valueOf(step.number())).collect(Collectors.joining(","));
        return "  .ci/random-faults --seed %d --steps %s\n  %s%s"
                .formatted(
                        plan.seed(),
                        numbers.isEmpty() ? "0" : numbers,
                        plan,
                        plan.steps().stream().map(step -> "\n  " + step).collect(Collectors.joining()));
    }

    /** Every line has a prefix, by which {@code .mvn/test} selects what it shows. */
    private static synchronized void print(String prefix, String text) {
        text.lines()
                .forEach(line ->
                        System.out.println(prefix + line.substring(0, Math.min(line.length(), LINE_LENGTH_MAX))));
    }
}
