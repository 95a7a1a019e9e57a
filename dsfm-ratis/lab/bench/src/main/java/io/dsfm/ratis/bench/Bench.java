package io.dsfm.ratis.bench;

import io.dsfm.ratis.bench.driver.Rounds;
import io.dsfm.ratis.harness.load.Load;
import io.dsfm.ratis.harness.load.LoadClock;
import io.dsfm.ratis.harness.load.Measurement;
import io.dsfm.ratis.harness.process.ProcessUsage;
import io.dsfm.ratis.node.NodeStartException;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.statemachine.StateMachine;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Runs one benchmark: starts DSFM and plain Ratis, warms them up, applies each load to them alternately, and optionally
 * kills leaders at the end.
 *
 * <p>Both sides stay up throughout, although only one is under load at a time. Restarting a side for each round would
 * mean cold JVMs or minutes of warm-up, and suspending it would trigger an election each time. The CPU time that the
 * idle side spends on heartbeats is measured and reported.
 *
 * <p>Threading: one thread.
 *
 * <p>Failure: {@link BenchException} if a side does not start or returns a wrong result. Failed requests are only
 * counted.
 */
public record Bench(BenchOptions options, Consumer<String> progress, List<Side> sides) {

    /** The fraction of the warm-up that runs with a full window; the rest runs with one request in flight. */
    private static final double FULL_WINDOW = 0.7;

    private record Side(RunningSystem system, Workload workload, ResultCheck check, LeaderMemory memory) {
        Measurement run(Load load, Duration time) throws InterruptedException {
            return workload.measure(load, time, check, LoadClock.SYSTEM);
        }
    }

    /**
     * Runs the benchmark.
     *
     * @param flows creates the inputs of a client, numbered from 0; must return a fresh, identical flow on each call
     * @param directory holds both sides' files; must be empty or absent, and is not cleaned up
     * @param progress receives progress messages
     */
    public static BenchReport run(
            BenchOptions options, IntFunction<InputFlow> flows, Path directory, Consumer<String> progress)
            throws InterruptedException {
        Instant started = Instant.now();
        long startNanos = System.nanoTime();
        progress.accept("starting the group: nodes=" + options.subject().nodes());
        List<Side> sides = new ArrayList<>();
        try {
            sides.add(side(options, RunningDsfm.start(options, directory.resolve("group")), flows));
            if (options.baseline().isMeasured()) {
                progress.accept("starting plain Ratis");
                sides.add(side(options, RunningRatis.start(options, directory.resolve("plain")), flows));
            }
            Bench bench = new Bench(options, progress, sides);
            bench.warmUp();
            List<Column> columns = bench.measure();
            List<BenchReport.Side> summaries = new ArrayList<>();
            for (Side side : sides) {
                summaries.add(bench.finish(side));
            }
            return new BenchReport(
                    started,
                    Duration.ofNanos(System.nanoTime() - startNanos),
                    options,
                    machine(directory),
                    summaries,
                    columns);
        } finally {
            for (Side side : sides) {
                side.memory().close();
                side.system().close();
            }
        }
    }

    private static Side side(BenchOptions options, RunningSystem system, IntFunction<InputFlow> flows) {
        ResultCheck check = new ResultCheck(system.name(), reference(options.subject()));
        List<InputFlow> own =
                IntStream.range(0, system.clients()).mapToObj(flows).toList();
        return new Side(system, new Workload(system, own), check, new LeaderMemory());
    }

    private static StateMachine reference(Subject subject) {
        String variant = subject.variantNames().get(0).get(0);
        try {
            return StateMachineCatalog.load().providers().stream()
                    .filter(provider -> provider.application().equals(subject.application())
                            && provider.variant().equals(variant))
                    .findFirst()
                    .orElseThrow(() -> new BenchException(
                            "unknown variant: application=" + subject.application() + ", variant=" + variant))
                    .create();
        } catch (NodeStartException e) {
            throw new BenchException("cannot load the variants: " + e.getMessage(), e);
        }
    }

    /** Alternates between the sides in slices, so that neither benefits from running last. */
    private void warmUp() throws InterruptedException {
        Schedule schedule = options.schedule();
        int slices = 2;
        Duration full = Duration.ofNanos((long) (schedule.warmUp().toNanos() * FULL_WINDOW / slices));
        Duration single = schedule.warmUp().dividedBy(slices).minus(full);
        for (int slice = 0; slice < slices && !schedule.warmUp().isZero(); slice++) {
            for (Side side : sides) {
                progress.accept("warming up " + side.system().name());
                side.run(new Load.Closed(schedule.window()), full);
                side.run(new Load.Closed(1), single);
                side.check().verify();
            }
        }
    }

    private List<Column> measure() throws InterruptedException {
        List<Column> columns = new ArrayList<>();
        Set<Side> saturated = new HashSet<>();
        for (Load load : options.schedule().loads()) {
            List<Side> active =
                    sides.stream().filter(side -> !saturated.contains(side)).toList();
            if (active.isEmpty()) {
                break;
            }
            Column column = measure(load, active);
            columns.add(column);
            if (options.schedule().toSaturation() && load instanceof Load.Open) {
                active.stream()
                        .filter(side -> !Column.isSustained(sides.indexOf(side) == 0 ? column.group() : column.plain()))
                        .forEach(saturated::add);
            }
        }
        return columns;
    }

    private Column measure(Load load, List<Side> active) throws InterruptedException {
        List<List<Round>> rounds = List.of(new ArrayList<>(), new ArrayList<>());
        Rounds.of(options.schedule().rounds()).run(active, (side, number) -> {
            Round round = measure(side, load);
            rounds.get(sides.indexOf(side)).add(round);
            progress.accept(String.format(
                    Locale.ROOT,
                    "%s, round %d of %d, %s: p50 %.2f ms, %.0f per second",
                    load.title(),
                    number,
                    options.schedule().rounds(),
                    side.system().name(),
                    round.p50Nanos() / 1e6,
                    round.measurement().perSecond()));
        });
        return new Column(load, rounds.get(0), rounds.get(1));
    }

    private Round measure(Side side, Load load) throws InterruptedException {
        RunningSystem system = side.system();
        int leader = system.awaitLeader();
        long bytesBefore = side.memory().allocatedBytes(system.serverProcesses().get(leader));
        long before = ProcessUsage.cpuNanos(system.serverProcesses());
        long otherBefore = othersNanos(side);
        long startNanos = System.nanoTime();
        Measurement measurement = side.run(load, options.schedule().roundTime());
        long elapsedNanos = System.nanoTime() - startNanos;
        long after = ProcessUsage.cpuNanos(system.serverProcesses());
        long otherAfter = othersNanos(side);
        long bytesAfter = side.memory().allocatedBytes(system.serverProcesses().get(leader));
        // Allocation figures are meaningless if the leader changed during the round.
        boolean isSameLeader = system.awaitLeader() == leader;
        side.check().verify();
        return new Round(
                measurement,
                new Usage(
                        elapsedNanos,
                        ProcessUsage.between(before, after),
                        ProcessUsage.between(otherBefore, otherAfter),
                        isSameLeader ? LeaderMemory.between(bytesBefore, bytesAfter) : LeaderMemory.UNKNOWN,
                        ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage()));
    }

    private long othersNanos(Side side) {
        return ProcessUsage.cpuNanos(sides.stream()
                .map(Side::system)
                .filter(other -> !other.equals(side.system()))
                .flatMap(other -> other.serverProcesses().stream())
                .toList());
    }

    private BenchReport.Side finish(Side side) throws InterruptedException {
        Schedule schedule = options.schedule();
        Map<String, String> state = side.system().state(); // before the kills replace the warmed-up processes
        side.memory().close(); // the JMX connection would log errors when its JVM is killed
        List<Duration> failovers = side.workload().killLeaders(schedule.kills(), schedule.killRate(), progress);
        return new BenchReport.Side(
                side.system().name(),
                side.system().settings(),
                side.check().verified(),
                side.check().firstFailure(),
                failovers,
                state);
    }

    private static Map<String, String> machine(Path directory) {
        Map<String, String> machine = new LinkedHashMap<>();
        machine.put("processors", Integer.toString(Runtime.getRuntime().availableProcessors()));
        machine.put("java", Runtime.version().toString());
        machine.put("system", System.getProperty("os.name") + " " + System.getProperty("os.version"));
        machine.put("directory", directory.toAbsolutePath().toString());
        return machine;
    }
}
