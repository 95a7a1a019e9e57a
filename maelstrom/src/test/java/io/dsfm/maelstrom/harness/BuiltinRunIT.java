package io.dsfm.maelstrom.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.maelstrom.check.Checker;
import io.dsfm.maelstrom.check.HistoryEvent;
import io.dsfm.maelstrom.check.Verdict;
import io.dsfm.maelstrom.harness.fake.FakeBinary;
import io.dsfm.maelstrom.harness.fake.Wrong;
import io.dsfm.maelstrom.harness.fault.FaultKind;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Whole runs of a fake node. */
@Execution(ExecutionMode.CONCURRENT)
final class BuiltinRunIT {

    @TempDir
    private Path directory;

    /** Keeps the history. */
    private static final class Listener implements Checker {
        private List<HistoryEvent> history = List.of();

        @Override
        public Verdict check(List<HistoryEvent> given) {
            history = given;
            return new Verdict(Verdict.Outcome.VALID, List.of(), false);
        }
    }

    @Test
    void aRunLeavesAWellFormedAndValidHistory() throws Exception {
        assertValidRun("kafka");
    }

    @ParameterizedTest
    @FieldSource("io.dsfm.maelstrom.harness.operation.Workloads#NAMES")
    @Tag("extended")
    void everyWorkloadLeavesAWellFormedAndValidHistory(String workload) throws Exception {
        assertValidRun(workload);
    }

    private void assertValidRun(String workload) throws Exception {
        Listener listener = new Listener();
        Path binary = FakeBinary.write(directory, Wrong.NOTHING);
        RunOptions options =
                TestRuns.options(workload, binary, directory.resolve("store"), FaultKind.KILL, FaultKind.PARTITION);
        RunResult result = new BuiltinRun(options, listener)
                .withOvertime(TestRuns.OVERTIME)
                .run();
        assertThat(result.outcome()).as(result.explanation()).isEqualTo(RunResult.Outcome.VALID);
        assertWellFormed(listener.history);
        Verdict verdict = Checker.forWorkload(workload).check(listener.history);
        assertThat(verdict.outcome()).as(verdict.summary()).isEqualTo(Verdict.Outcome.VALID);
        assertThat(result.directory().resolve("history.jsonl")).isNotEmptyFile();
        assertThat(result.directory().resolve("options.json"))
                .content()
                .contains("--seed " + TestRuns.SEED)
                .contains(workload);
        assertThat(result.directory().resolve("n0.log")).exists();
        assertThat(Files.exists(result.directory().resolve("data")))
                .as("the data is kept only after a long outage, as on a busy machine")
                .isEqualTo(result.outage().isTooLong());
    }

    private static void assertWellFormed(List<HistoryEvent> history) {
        Map<Integer, HistoryEvent> open = new HashMap<>();
        Set<Integer> gone = new HashSet<>();
        Set<Integer> finals = new HashSet<>();
        long lastNanos = 0;
        for (int i = 0; i < history.size(); i++) {
            HistoryEvent event = history.get(i);
            assertThat(event.index()).isEqualTo(i);
            assertThat(event.timeNanos()).isGreaterThanOrEqualTo(lastNanos);
            lastNanos = event.timeNanos();
            if (event.process() == HistoryEvent.NEMESIS) {
                assertThat(event.type()).isEqualTo(HistoryEvent.Type.INFO);
                continue;
            }
            assertThat(gone).doesNotContain(event.process());
            if (event.type() == HistoryEvent.Type.INVOKE) {
                assertThat(open.put(event.process(), event)).isNull();
            } else {
                HistoryEvent invocation = open.remove(event.process());
                assertThat(invocation).isNotNull();
                assertThat(event.function()).isEqualTo(invocation.function());
            }
            if (event.type() == HistoryEvent.Type.INFO) {
                gone.add(event.process());
            }
            if (event.type() == HistoryEvent.Type.OK && Worker.FINAL.equals(event.error())) {
                finals.add(event.process() % 6);
            }
        }
        assertThat(open).isEmpty();
        assertThat(finals).hasSize(6);
        assertThat(history.stream().map(HistoryEvent::function)).containsAnyOf("restart", "stop-partition");
    }

    @Test
    void runInWhichTooLittleSucceedsIsVacuous() throws Exception {
        RunResult result = new BuiltinRun(requiring("lin-kv", 10_000), new Listener()).run();
        assertThat(result.outcome()).isEqualTo(RunResult.Outcome.VACUOUS);
        assertThat(result.explanation()).contains("cas").contains("required=10000");
    }

    @Test
    void overtimeLastsUntilEnoughHasSucceeded() throws Exception {
        RunResult result = new BuiltinRun(requiring("echo", 300), new Listener())
                .withOvertime(TestRuns.OVERTIME)
                .run();

        assertThat(result.outcome()).as(result.explanation()).isEqualTo(RunResult.Outcome.VALID);
    }

    /** A run of one second, with about 200 operations. */
    private RunOptions requiring(String workload, int minimumOk) throws Exception {
        Path binary = FakeBinary.write(directory, Wrong.NOTHING);
        RunOptions options = TestRuns.options(workload, binary, directory.resolve("store"));
        return new RunOptions(
                options.workload(),
                options.nodeCount(),
                options.concurrency(),
                options.ratePerSecond(),
                Duration.ofSeconds(1),
                options.network(),
                options.faults(),
                options.faultInterval(),
                options.release(),
                options.seed(),
                minimumOk,
                binary,
                options.store());
    }

    @Test
    void historyThatTheCheckerHasNoRoomForIsUnknownAndReported() throws Exception {
        Path binary = FakeBinary.write(directory, Wrong.NOTHING);
        RunOptions options = TestRuns.lasting(TestRuns.options("echo", binary, directory.resolve("store")), 1);
        RunResult result = new BuiltinRun(options, history -> {
                    throw new StackOverflowError("as planted");
                })
                .withOvertime(TestRuns.OVERTIME)
                .run();
        assertThat(result.outcome()).as(result.explanation()).isEqualTo(RunResult.Outcome.UNKNOWN);
        assertThat(result.explanation()).contains("too large", "as planted");
        assertThat(result.directory().resolve("result.json")).isNotEmptyFile();
        assertThat(result.directory().resolve("report.html")).isNotEmptyFile();
    }

    @Test
    void atLocalABrokenRunIsNotExcusedByWhatItsHistoryShows() throws Exception {
        Path binary = FakeBinary.write(directory, Wrong.MALFORMED);
        RunOptions given = TestRuns.options("lin-kv", binary, directory.resolve("store"), FaultKind.PARTITION);
        RunOptions local = new RunOptions(
                given.workload(),
                given.nodeCount(),
                given.concurrency(),
                given.ratePerSecond(),
                Duration.ofMinutes(1), // the first malformed line ends the run
                given.network(),
                given.faults(),
                given.faultInterval(),
                "local",
                given.seed(),
                given.minimumOk(),
                binary,
                given.store());
        RunResult result = new BuiltinRun(
                        local, history -> new Verdict(Verdict.Outcome.INVALID, List.of("as planted"), false))
                .run();
        assertThat(result.outcome()).as(result.explanation()).isEqualTo(RunResult.Outcome.BROKEN);
        assertThat(result.isExpected()).isFalse();
        assertThat(result.explanation()).contains("not as JSON", "as planted");
    }

    @Test
    void nodeThatDoesNotStartBreaksTheRun() throws Exception {
        Path binary =
                FakeBinary.writeScript(directory.resolve("broken"), "#!/bin/sh\necho 'no such thing' >&2\nexit 1\n");
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        int code = Harness.execute(
                new PrintStream(out, true, StandardCharsets.UTF_8),
                "echo",
                "--no-check",
                "--bin",
                binary.toString(),
                "--store",
                directory.resolve("store").toString(),
                "--seed",
                "3");
        assertThat(code).isEqualTo(1);
        assertThat(out.toString(StandardCharsets.UTF_8))
                .contains("BROKEN")
                .contains("exit status 1")
                .contains("directory: ")
                .contains("repeat: ", "maelstrom/run --builtin echo", "--bin " + binary);
    }

    @Test
    @Tag("extended")
    void matrixMakesAsManyRunsAsItMustAndATable() throws Exception {
        Path binary = FakeBinary.write(directory, Wrong.NOTHING);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Series series = new Series(
                Duration.ofSeconds(1),
                200,
                Duration.ofMillis(400),
                5,
                RunOptions.DEFAULT_MINIMUM_OK,
                binary,
                directory.resolve("store"));
        List<RunResult> results = new Matrix(
                        series, workload -> new Listener(), new PrintStream(out, true, StandardCharsets.UTF_8))
                .run(Duration.ofMillis(1), 3);
        assertThat(results).hasSize(3);
        String text = out.toString(StandardCharsets.UTF_8);
        assertThat(text).contains("refuted, as documented").contains("faults:");
        List<String> summaries = new ArrayList<>();
        results.forEach(result -> summaries.add(result.options().summary()));
        assertThat(text).contains(summaries);
    }
}
