package io.dsfm.export.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.dsfm.export.jdbc.Postgres;
import io.dsfm.export.system.Target.Row;
import java.io.BufferedReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Exports one group to PostgreSQL and Kafka while processes are killed, and compares both with {@code dsfm tail}.
 *
 * <p>Each round kills both exporters, both sinks and the leader with SIGKILL. Each kill has its own share of the load,
 * and comes once the victim is working on that share. The load therefore lasts as long as the faults, on any machine. For a
 * longer run, set {@code -Ddsfm.export.rounds=10}.
 */
final class ExportFaultsIT {

    private static final int ROUNDS = Integer.getInteger("dsfm.export.rounds", 2);
    private static final int KILLS_PER_ROUND = 5;
    private static final int SHARE = 4_000;
    private static final int PER_SECOND = 8_000;

    /** Spreads the kills over the phases of a transaction. */
    private static final int JITTER_MILLIS = 100;

    private static final String ACTIVE = "this exporter is active";
    private static final String STANDBY = "this exporter is the standby";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void bothSinksEqualTheResultStreamAfterKillsAndTakeovers() throws Exception {
        ClassCache brokers = new ClassCache(directory, "broker");
        ClassCache exporters = new ClassCache(directory, "exporter");
        try (PostgresTarget postgres = new PostgresTarget(directory.resolve("postgres"));
                KafkaTarget kafka = new KafkaTarget(directory.resolve("kafka"), brokers.recording(), brokers::flags);
                Group group = new Group(directory.resolve("group"), List.of())) {
            kafka.awaitReady();
            Export toPostgres = new Export(postgres, group, exporters.flags(), exporters);
            Export toKafka = new Export(kafka, group, exporters.recording(), exporters);

            for (int round = 1; round <= ROUNDS; round++) {
                concurrently(List.of(toPostgres::killBoth, toKafka::killBoth, () -> killLeader(group)));
                System.out.println(Instant.now() + " finished round " + round);
                if (round == 1) {
                    concurrently(List.of(
                            () -> brokers.build(Broker::command),
                            () -> exporters.build(flags -> Launcher.dsfm(flags, List.of("export")))));
                }
            }
            assertThat(group.requested()).isEqualTo((long) ROUNDS * KILLS_PER_ROUND * SHARE);
            toKafka.takeTurns();

            List<Row> expected = tail(group);
            assertThat(expected).hasSize((int) group.requested());
            concurrently(List.of(() -> toPostgres.verify(expected), () -> toKafka.verify(expected)));
        }
    }

    /** A sink, and its active exporter. */
    private static final class Export {

        private final SplittableRandom random = new SplittableRandom(1);
        private final Target target;
        private final Group group;
        private final ClassCache cache;
        private Child exporter;

        Export(Target target, Group group, List<String> firstFlags, ClassCache cache) throws Exception {
            this.cache = cache;
            this.target = target;
            this.group = group;
            exporter = target.startExporter(group, firstFlags);
        }

        private Child start() throws Exception {
            return target.startExporter(group, cache.flags());
        }

        /** Adds a share of load, and returns soon after the exporter has delivered its first events. */
        private void awaitBusy() throws Exception {
            target.awaitExported(group.submit(SHARE, PER_SECOND) + 1, exporter, group);
            Thread.sleep(random.nextInt(JITTER_MILLIS));
        }

        /** The exporter must resume automatically after the sink's restart, before it is killed in turn. */
        void killBoth() throws Exception {
            exporter.awaitLog(ACTIVE);
            awaitBusy();
            target.killAndRestart();
            awaitBusy();
            exporter.kill();
            exporter = start();
        }

        /** Runs two exporters, which take over from each other under load. */
        void takeTurns() throws Exception {
            exporter.awaitLog(ACTIVE);
            Child first = exporter;
            Child second = start();
            awaitBusy();
            // If the second needs longer than a lease for its first write, the fenced first one takes over again.
            Await.until(
                    "the fencing of the first exporter",
                    () -> second.log().contains(ACTIVE)
                            || (isStandby(second) && first.log().contains(STANDBY)));

            // A slow machine may cause further takeovers, so freeze whichever is active now.
            Await.until("one standby", () -> isStandby(first) != isStandby(second));
            Child frozen = isStandby(first) ? second : first;
            exporter = frozen == first ? second : first;
            awaitBusy();
            frozen.suspend();
            awaitBusy();
            frozen.resume();
            Await.until("the frozen exporter to stand by", () -> isStandby(frozen));

            awaitBusy();
            exporter.kill();
            exporter = frozen;
            awaitBusy();
        }

        private static boolean isStandby(Child child) throws Exception {
            child.requireAlive();
            String log = child.log();
            return log.lastIndexOf(STANDBY) > log.lastIndexOf(ACTIVE);
        }

        void verify(List<Row> expected) throws Exception {
            target.awaitExported(group.requested(), exporter, group);
            exporter.terminate();
            // Kafka may show a transaction's position before its events.
            List<Row> rows = target.rows();
            rows = rows.size() < expected.size() ? awaitRows(expected.size()) : rows;
            for (int i = 0; i < expected.size(); i++) {
                if (!rows.get(i).equals(expected.get(i))) {
                    assertThat(rows.get(i)).as("event %d in %s", i, target).isEqualTo(expected.get(i));
                }
            }
            assertThat(rows.size()).as("events in %s", target).isEqualTo(expected.size());
            for (Child each : target.exporters()) {
                assertThat(each.log())
                        .doesNotContain(Broker.PASSWORD, Postgres.PASSWORD, "s3cr", "ProducerConfig", "NetworkClient");
            }
        }

        private List<Row> awaitRows(int count) throws Exception {
            Await.reaches(
                    "all events in " + target, count, () -> (long) target.rows().size());
            return target.rows();
        }
    }

    private static void killLeader(Group group) throws Exception {
        Await.reaches("results", group.submit(SHARE, PER_SECOND) + SHARE / 4, group::executed);
        group.killAndRestartLeader();
    }

    private List<Row> tail(Group group) throws Exception {
        Await.reaches("all results", group.requested(), group::executed);
        Path output = directory.resolve("tail.json");
        List<String> arguments = List.of(
                "tail",
                "--nodes=" + group.addresses(),
                "--from=1",
                "--count=" + group.requested(),
                "--json",
                "--deadline=3m");
        ProcessBuilder command = Launcher.dsfm(Launcher.QUICK_START, arguments).redirectOutput(output.toFile());
        try (Child tail = new Child(command, directory.resolve("tail.log"))) {
            tail.awaitSuccess();
        }
        List<Row> rows = new ArrayList<>();
        try (BufferedReader lines = Files.newBufferedReader(output)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                JsonNode result = Target.JSON.readTree(line);
                Instant time =
                        Instant.ofEpochSecond(0, result.get("timestampNanos").longValue());
                int ordinal = 0;
                for (JsonNode event : result.get("events")) {
                    rows.add(new Row(
                            result.get("sequence").longValue(),
                            ordinal++,
                            time,
                            event.get("name").textValue(),
                            event.get("fields")));
                }
            }
        }
        return rows;
    }

    private interface Task {
        void run() throws Exception;
    }

    /** Runs the tasks in parallel. The first failure interrupts the others. */
    private static void concurrently(List<Task> tasks) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            CompletionService<Task> finished = new ExecutorCompletionService<>(threads);
            for (Task task : tasks) {
                var unused = finished.submit(() -> {
                    task.run();
                    return task;
                });
            }
            for (int i = 0; i < tasks.size(); i++) {
                finished.take().get();
            }
        } finally {
            threads.shutdownNow();
            threads.awaitTermination(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
    }
}
