package io.dsfm.export.system;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The program behind {@code bench.sh}. The group, its client, the exporter and the sink all share this machine. */
@Command(
        name = "bench.sh",
        description =
                "Measures how fast dsfm export catches up with a backlog, and its lag under a steady load. For a mirror, the backlog is the first copy.",
        mixinStandardHelpOptions = true,
        showDefaultValues = true)
public final class ExportBench implements Callable<Integer> {

    private static final long SAMPLE_MILLIS = 20;
    private static final int UNLIMITED = Integer.MAX_VALUE;

    /** The collector of Kafka's own start script. */
    private static final List<String> BROKER_FLAGS = List.of("-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20");

    /** A mirror's memory does not depend on the size of the tables. */
    private static final String MIRROR_HEAP = "-Xmx128m";

    enum SinkName {
        POSTGRESQL,
        KAFKA,
        MIRROR
    }

    @Spec
    private CommandSpec spec;

    @Option(names = "--sinks", split = ",", description = "The sinks to measure, one after the other.")
    private List<SinkName> sinks = List.of(SinkName.values());

    @Option(names = "--backlog", description = "Events that wait when the exporter starts.")
    private int backlog = 1_000_000;

    @Option(names = "--rate", description = "Events per second of the steady load. A transfer emits one on average.")
    private int rate = 30_000;

    @Option(names = "--seconds", description = "The duration of the steady load.")
    private int seconds = 30;

    @Option(names = "--rows", description = "Accounts that the mirror copies first.")
    private int rows = 1_000_000;

    @Option(
            names = "--transfers",
            description = "Transfers per second of the mirror's steady load, between those accounts.")
    private int transfers = 10_000;

    /** Runs the benchmark, and exits with its code. */
    public static void main(String[] arguments) {
        System.exit(new CommandLine(new ExportBench())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        require("--backlog", backlog, 10_000, 5_000_000);
        require("--rate", rate, 100, 1_000_000);
        require("--seconds", seconds, 1, 600);
        require("--rows", rows, 10_000, 5_000_000);
        require("--transfers", transfers, 100, 1_000_000);
        Path scratch = Path.of(System.getProperty("dsfm.bench.scratch"));
        for (SinkName sink : sinks) {
            Path directory = scratch.resolve(sink.name());
            if (sink == SinkName.MIRROR) {
                mirror(directory);
                continue;
            }
            try (Target target = target(sink, directory.resolve("sink"));
                    Group group = new Group(directory.resolve("group"), List.of())) {
                Child exporter = catchUp(target, group);
                follow(target, group, exporter, rate, "events");
            }
        }
        return 0;
    }

    /** Measures the copy from the exporter's announcement, so its start does not count, but its JIT compilation does. */
    private void mirror(Path directory) throws Exception {
        int ids = rows / 3 * 4; // every fourth transfer is rejected, and opens no account
        try (MirrorTarget target = new MirrorTarget(directory.resolve("sink"));
                Group group = new Group(directory.resolve("group"), List.of(), ids)) {
            print("%s: opening about %,d accounts", target, rows);
            group.submit(ids, UNLIMITED);
            Await.reaches("the accounts", group.requested(), group::executed);
            Child exporter = target.startExporter(group, List.of(MIRROR_HEAP));
            exporter.awaitLog("copying all rows");
            long startNanos = System.nanoTime();
            target.awaitExported(group.requested(), exporter, group);
            double copySeconds = secondsSince(startNanos);
            long copied = target.accounts();
            print("%s: copied %,d rows at %,.0f rows/s, with %s", target, copied, copied / copySeconds, MIRROR_HEAP);
            follow(target, group, exporter, transfers, "transfers");
        }
    }

    private void require(String option, int value, int min, int max) {
        if (value < min || value > max) {
            throw new ParameterException(
                    spec.commandLine(), option + " is " + value + "; accepted: " + min + " to " + max);
        }
    }

    private static Target target(SinkName sink, Path directory) throws Exception {
        if (sink == SinkName.POSTGRESQL) {
            return new PostgresTarget(directory);
        }
        KafkaTarget kafka = new KafkaTarget(directory, BROKER_FLAGS, () -> BROKER_FLAGS);
        kafka.awaitReady();
        return kafka;
    }

    /** Measures from the first commit, so the exporter's start does not count, but its JIT compilation does. */
    private Child catchUp(Target target, Group group) throws Exception {
        print("%s: submitting a backlog of %,d events", target, backlog);
        group.submit(backlog / 4 * 4, UNLIMITED);
        Await.reaches("the backlog", group.requested(), group::executed);
        Child exporter = target.startExporter(group, List.of());
        target.awaitExported(1, exporter, group);
        long first = target.exported();
        long startNanos = System.nanoTime();
        target.awaitExported(group.requested(), exporter, group);
        print("%s: caught up at %,.0f events/s", target, (group.requested() - first) / secondsSince(startNanos));
        return exporter;
    }

    /** The lag is the time since the client received the oldest result that the sink lacks. */
    private void follow(Target target, Group group, Child exporter, int perSecond, String unit) throws Exception {
        int count = perSecond * seconds / 4 * 4;
        long startNanos = System.nanoTime();
        long before = group.submit(count, perSecond);
        TreeMap<Long, Long> nanosByExecuted = new TreeMap<>();
        List<Long> lagsMillis = new ArrayList<>();
        double loadSeconds = 0;
        for (long exported = before; exported < before + count; ) {
            Thread.sleep(SAMPLE_MILLIS);
            exporter.requireAlive();
            long executed = group.executed();
            nanosByExecuted.putIfAbsent(executed, System.nanoTime());
            if (executed == before + count && loadSeconds == 0) {
                loadSeconds = secondsSince(startNanos);
            }
            exported = Math.max(exported, target.exported());
            var oldest = nanosByExecuted.higherEntry(exported);
            lagsMillis.add(oldest == null ? 0 : (System.nanoTime() - oldest.getValue()) / 1_000_000);
        }
        double exportSeconds = secondsSince(startNanos);
        lagsMillis.sort(null);
        print(
                "%s: offered %,d %s/s, executed %,.0f, exported %,.0f; lag p50 %,d ms, p99 %,d ms, max %,d ms"
                        + " (sampled about every %d ms)",
                target,
                perSecond,
                unit,
                count / (loadSeconds == 0 ? exportSeconds : loadSeconds),
                count / exportSeconds,
                lagsMillis.get(lagsMillis.size() / 2),
                lagsMillis.get(lagsMillis.size() * 99 / 100),
                lagsMillis.get(lagsMillis.size() - 1),
                Math.round(exportSeconds * 1_000 / lagsMillis.size()));
    }

    private static double secondsSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on the class path
    private static void print(String format, Object... values) {
        System.out.println(String.format(Locale.ROOT, format, values));
    }
}
