package io.dsfm.maelstrom.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The script {@code maelstrom/run} in a folder of its own, with a program in Maelstrom's place that writes down how it was
 * called, and ends as Maelstrom does.
 */
@Tag("slow")
final class RunScriptTest {

    private static final String ENOUGH = "{:stats {:by-f {:read {:valid? true, :ok-count 20}, :crash {:ok-count 0}}}}";
    private static final String REFUTED = "{:stats {:by-f {:read {:ok-count 20}}}, :workload {:results"
            + " {1 {:valid? true, :text \":valid? }{\"}}, :valid? false, :failures [1]}, :valid? false}";
    private static final String STATS_ONLY = "{:stats {:valid? false, :by-f {:read {:ok-count 20}}}, :workload"
            + " {:results {1 {:valid? false}}, :text \":valid? false\", :valid? true}, :valid? false}";
    private static final String ABORTED_READ = "{:stats {:by-f {:read {:ok-count 20}}}, :workload {:anomaly-types"
            + " (:G1a :G-single), :valid? false}, :valid? false}";
    private static final String TWICE = "{:stats {:by-f {:read {:ok-count 20}}}, :workload {:lost-count 3,"
            + " :duplicated-count 1, :valid? false}, :valid? false}";
    private static final String UNAVAILABLE =
            "{:availability {:valid? false, :ok-fraction 0.5}, :workload {:valid? false}, :valid? false}";
    private static final String PARTITION = """
            {:type :info, :process :nemesis, :f :start-partition, :value :one}
            {:type :info, :process :nemesis, :f :start-partition, :value [:isolated {"n0" #{"n1"}, "n1" #{"n0"}}]}
            {:type :info, :process :nemesis, :f :stop-partition, :value :network-healed}
            """;
    private static final String EMPTY_PARTITION = """
            {:type :info, :process :nemesis, :f :start-partition, :value :minority-third}
            {:type :info, :process :nemesis, :f :start-partition, :value [:isolated {"n0" #{}, "n1" #{}}]}
            """;
    private static final long PATIENCE_SECONDS = 60;

    @TempDir
    private Path home;

    private Path maelstrom;
    private Path module;

    private record Run(int exitCode, String output) {}

    @BeforeEach
    void makeFolders() throws IOException {
        module = Files.createDirectories(home.resolve("home/maelstrom"));
        for (String folder : List.of(
                "dsfm-statemachine-api",
                "dsfm-ratis/core",
                "dsfm-ratis/client",
                "dsfm-ratis/service",
                "dsfm-ratis/node",
                "dsfm-ratis/tools",
                "dsfm-ratis/api-port",
                "dsfm-ratis/loader",
                "dsfm-ratis/cli",
                "dsfm-ratis/lab/harness",
                "maelstrom")) {
            Files.createDirectories(home.resolve("home/" + folder + "/src/main"));
            Files.createFile(home.resolve("home/" + folder + "/pom.xml"));
        }
        Files.createFile(home.resolve("home/pom.xml"));
        Files.copy(Path.of("run"), module.resolve("run"));
        Files.copy(Path.of("results.sh"), module.resolve("results.sh"));
        program(module.resolve("dsfm-node"), "echo \"dsfm-node $*\"");
        Files.createDirectories(module.resolve("target"));
        for (String built : List.of("maelstrom-1.jar", "class-path", "maelstrom.built")) { // nothing is built here
            Files.createFile(module.resolve("target/" + built));
        }
        maelstrom = Files.createDirectories(home.resolve("unpacked"));
        program(Files.createDirectories(home.resolve("tools")).resolve("gnuplot"), "exit 0");
    }

    private void standIn(String results, String ending) throws IOException {
        standIn(results, PARTITION, ending);
    }

    private void standIn(String results, String partitions, String ending) throws IOException {
        program(maelstrom.resolve("maelstrom"), """
                echo "$DSFM_WORKLOAD ${DSFM_RELEASE:-} in $PWD: $*" >>calls
                echo "$DSFM_WORKLOAD: ${DSFM_DEADLINE_MS:-its own}" >>deadlines
                mkdir -p store/the-run
                echo '%s' >store/the-run/results.edn
                case $* in *--nemesis?partition*) echo '%s' ;; esac >store/the-run/history.edn
                ln -sfn the-run store/latest
                %s
                """.formatted(results, partitions, ending));
    }

    private static void program(Path path, String text) throws IOException {
        Files.writeString(path, "#!/usr/bin/env bash\nset -eu\n" + text);
        assertThat(path.toFile().setExecutable(true)).isTrue();
    }

    private Run run(Map<String, String> environment, String... arguments) throws Exception {
        ProcessBuilder builder =
                new ProcessBuilder("bash", module.resolve("run").toString());
        builder.command().addAll(List.of(arguments));
        return run(builder.directory(home.toFile()), environment);
    }

    /** Pastes the last repeat command of a run into a shell in another directory, without the run's variables. */
    private Run repeat(Run failed) throws Exception {
        String label = "repeat: ";
        assertThat(failed.output()).contains(label);
        String rest = failed.output().substring(failed.output().lastIndexOf(label) + label.length());
        ProcessBuilder shell =
                new ProcessBuilder("bash", "-c", rest.lines().findFirst().orElseThrow());
        return run(shell.directory(home.resolve("tools").toFile()), Map.of());
    }

    private Run run(ProcessBuilder builder, Map<String, String> environment) throws Exception {
        Path output = home.resolve("output");
        builder.redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("DSFM_") || name.startsWith("MAELSTROM_"));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("PATH", home.resolve("tools") + ":" + System.getenv("PATH"));
        builder.environment().putAll(environment);
        Process process = builder.start();
        assertThat(process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
        return new Run(process.exitValue(), Files.readString(output));
    }

    @Test
    void aBuildByTheNodeScriptIsNotRepeated() throws Exception {
        standIn("{:valid? true}", "exit 0");
        Files.delete(module.resolve("target/maelstrom.built"));
        program(module.resolve("dsfm-node"), Files.readString(Path.of("dsfm-node")));
        program(home.resolve("tools/mvn"), "exit 1");
        program(Files.createDirectories(home.resolve("home/.mvn")).resolve("build"), "exit 0");
        ProcessBuilder build = new ProcessBuilder(module.resolve("dsfm-node").toString(), "--build");
        build.environment().put("PATH", home.resolve("tools") + ":" + System.getenv("PATH"));
        assertThat(build.start().waitFor()).isZero();

        assertThat(run(here(), "echo").output()).doesNotContain("building");
        assertThat(module.resolve("calls")).exists();
    }

    @Test
    void theCdsArchiveIsCheckedEvenIfNothingIsBuilt() throws Exception {
        standIn(ENOUGH, "echo 'the test starts'");

        assertThat(run(here(), "echo").output()).containsSubsequence("dsfm-node --archive", "the test starts");
    }

    private Map<String, String> here() {
        return Map.of("MAELSTROM_HOME", maelstrom.toString());
    }

    private Map<String, String> local() {
        return Map.of("MAELSTROM_HOME", maelstrom.toString(), "DSFM_RELEASE", "local");
    }

    @Test
    void givesMaelstromTheNodeTheWorkloadItsStrongestModelAndTheOptions() throws Exception {
        standIn(ENOUGH, "exit 0");

        Run run = run(here(), "txn-list-append", "--rate", "7");

        assertThat(run.output()).contains("txn-list-append: valid; store: " + module.toRealPath() + "/store/the-run");
        assertThat(run.exitCode()).isZero();
        assertThat(module.resolve("calls"))
                .content()
                .isEqualTo("txn-list-append  in %s: test --bin %s -w txn-list-append"
                                .formatted(
                                        module.toRealPath(), module.toRealPath().resolve("dsfm-node"))
                        + " --consistency-models strict-serializable --rate 7\n");
    }

    @Test
    void saysWhatMaelstromRefutes() throws Exception {
        standIn(ENOUGH, "exit 1");

        Run run = run(here(), "lin-kv");

        assertThat(run.output()).contains("lin-kv: NOT VALID (exit code 1)");
        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(module.resolve("calls")).content().contains("--concurrency 2n");
    }

    @Test
    void aPassInWhichTooLittleSucceededIsNone() throws Exception {
        standIn("{:stats {:by-f {:read {:ok-count 20}, :write {:ok-count 4}}}}", "exit 0");

        Run run = run(here(), "lin-kv");

        assertThat(run.output()).contains("VACUOUS: fewer than 5 successes");
        assertThat(run.exitCode()).isEqualTo(1);
    }

    @Test
    void theMatrixExpectsARefutationAtLocalUnderPartitionsOnly() throws Exception {
        standIn(REFUTED, "case $* in *echo*) ;; *partition*) exit 1 ;; esac");

        Run local = run(
                Map.of("MAELSTROM_HOME", maelstrom.toString(), "DSFM_RELEASE", "local"),
                "all",
                "--quick",
                "--seed",
                "1");
        assertThat(local.output()).contains("refuted, as documented", "20 tests, 0 not as expected");
        assertThat(local.output())
                .contains("effective faults: none", "1 of 1 partitions", "tests with a failover: 0 of 20");
        assertThat(local.exitCode()).isZero();
        assertThat(Files.readAllLines(module.resolve("calls"))).hasSize(20).allMatch(call -> call.endsWith("--seed 1"));

        standIn(REFUTED, "case $* in *partition*) exit 1 ;; esac");
        Run stateless = run(local(), "all", "--quick");
        assertThat(stateless.output()).contains("20 tests, 1 not as expected");
        standIn(STATS_ONLY, "case $* in *partition*) exit 1 ;; esac");
        Run beside = run(local(), "all", "--quick");
        assertThat(beside.output()).contains("20 tests, 10 not as expected");

        standIn(ABORTED_READ, "case $* in *partition*) exit 1 ;; esac");
        assertThat(run(local(), "all", "--quick").output()).contains("20 tests, 10 not as expected");

        Run committed = run(here(), "all", "--quick");
        assertThat(committed.output()).contains("NOT VALID (exit code 1)", "20 tests, 10 not as expected");
        assertThat(committed.exitCode()).isEqualTo(1);

        standIn(REFUTED, "exit 1");
        Run broken = run(local(), "all", "--quick");
        assertThat(broken.output()).contains("20 tests, 11 not as expected");
        assertThat(broken.exitCode()).isEqualTo(1);
    }

    @Test
    void aSingleRunAtLocalIsRefutedAsDocumentedAfterAPartition() throws Exception {
        standIn(REFUTED, "exit 1");
        assertDocumented(run(local(), "lin-kv", "--nemesis", "partition"));
        assertDocumented(run(local(), "kafka", "--nemesis=partition"));
        assertDocumented(run(local(), "stale-read"));

        standIn(TWICE, "exit 1");
        assertDocumented(run(local(), "unique-ids", "--nemesis", "partition"));
    }

    @Test
    void aSingleRunFailsIfRevokedResultsCannotExplainItsRefutation() throws Exception {
        standIn(REFUTED, "exit 1");
        assertNotValid(run(here(), "lin-kv", "--nemesis", "partition"));
        assertNotValid(run(local(), "lin-kv"));
        assertNotValid(run(local(), "echo", "--nemesis", "partition"));

        for (String unexplained : List.of(STATS_ONLY, ABORTED_READ, TWICE, UNAVAILABLE)) {
            standIn(unexplained, "exit 1");
            assertNotValid(run(local(), "g-set", "--nemesis", "partition"));
        }

        for (String history :
                List.of("{:process 0, :f :read}", "{:f :start-partition, :value :one}", EMPTY_PARTITION)) {
            standIn(REFUTED, history, "exit 1");
            assertNotValid(run(local(), "lin-kv", "--nemesis", "partition"));
        }

        standIn(REFUTED, "rm store/latest/history.edn; exit 1");
        assertNotValid(run(local(), "lin-kv", "--nemesis", "partition"));
    }

    @ParameterizedTest
    @MethodSource("io.dsfm.maelstrom.harness.ElectionsTest#logs")
    void aVerdictComesWithItsCoverageAndOnlyANewTermRevokesResults(ElectionsTest.Logs logs) throws Exception {
        logs.write(module.resolve("store/the-run/node-logs"));
        Files.writeString(module.resolve("store/the-run/jepsen.log"), logs.jepsenLog());
        standIn(REFUTED, PARTITION + EMPTY_PARTITION + PARTITION, "exit 1");

        Run run = run(local(), "lin-kv", "--nemesis", "partition");

        assertThat(run.output()).contains("effective faults: 2 of 3 partitions cut a link; " + logs.summary());
        assertThat(run.exitCode()).isEqualTo(logs.isSingleTerm() ? 1 : 0);
    }

    @Test
    void theSummaryNamesWhatFailedAndHowAvailableTheGroupWas() throws Exception {
        Path store = module.resolve("store/the-run");
        Path picture = Files.createFile(
                Files.createDirectories(store.resolve("independent/1")).resolve("linear.svg"));
        Files.writeString(Files.createDirectories(store.resolve("node-logs")).resolve("n0.log"), """
                DIVERGENCE: node=n0, number=1
                QUARANTINED: node=n0, instance=tree
                DIVERGENCE: node=n0, number=2
                """);
        String results = """
                {:stats {:valid? true, :by-f {:read {:ok-count 20}}},
                 :workload {:results {1 {:linearizable {:valid? false, :final-paths ([{:op {:f :write}}]),
                                                        :op {:type :ok, :f :read, :value [1 -1]}}},
                                      2 {:linearizable {:valid? false, :op {:f :cas}}}},
                            :valid? false},
                 :valid? false}""";
        standIn(results, PARTITION + """
                {:index 0, :time 1000000000, :type :invoke, :process 0, :f :cas}
                {:index 1, :time 1100000000, :type :fail, :process 0, :f :cas, :error [:precondition-failed "2"]}
                {:index 2, :time 2000000000, :type :invoke, :process 0, :f :write}
                {:index 3, :time 3000000000, :type :info, :process 0, :f :write, :error :net-timeout}
                {:index 4, :time 4000000000, :type :invoke, :process 1, :f :read}
                {:index 5, :time 4500000000, :type :ok, :process 1, :f :read}
                {:index 6, :time 20000000000, :type :invoke, :process 1, :f :read}
                {:index 7, :time 20100000000, :type :ok, :process 1, :f :read}
                {:index 8, :time 20200000000, :type :invoke, :process 2, :f :write}
                {:index 9, :time 20300000000, :type :info, :process 2, :f :write, :error :net-timeout}
                {:index 10, :time 31000000000, :type :invoke, :process 1, :f :read}
                {:index 11, :time 31100000000, :type :ok, :process 1, :f :read}
                """, "exit 1");

        Run run = run(here(), "lin-kv", "--nemesis", "partition");

        assertNotValid(run);
        assertThat(run.output())
                .contains(
                        "1 of 1 partitions cut a link, faulty variant (divergences: 2, quarantines: 1);",
                        "failed: workload; {:type :ok :f :read :value [1 -1]}\n",
                        "answered: 66% of 6 operations; longest outage: 2.5 s",
                        "picture: " + picture.toRealPath());

        standIn(ABORTED_READ, "exit 1");
        assertThat(run(here(), "txn-list-append").output()).contains("failed: workload; (:G1a :G-single)\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            :errors (#jepsen.history.Op{:f :read, :value 142} #jepsen.history.Op{:f :read}) | {:f :read :value 142}
            :anomaly-types (:G0), :anomalies {:G0 [{:cycle [#jepsen.history.Op{:f :txn}]}]} | (:G0); {:f :txn}
            :lost (), :duplicated {7 2}                                                     | :duplicated {7 2}
            :lost (3 4), :duplicated {}                                                     | :lost (3 4)
            """)
    void namesWhatEachCheckerBlames(String findings, String named) throws Exception {
        standIn("{:workload {:valid? false, " + findings + "}}", "exit 1");

        assertThat(run(here(), "g-counter").output()).contains("failed: workload; " + named + "\n");
    }

    @ParameterizedTest
    @CsvSource({"false, 1", ":unknown, 2"})
    void aValidHistoryWithoutASuccessfulCompareAndSetIsVacuous(String validity, int exitCode) throws Exception {
        String results = "{:stats {:valid? %s, :by-f {:cas {:ok-count 0}}}, :workload {:valid? %s}}";
        standIn(results.formatted(validity, true), "exit " + exitCode);
        Run run = run(here(), "lin-kv");

        assertThat(run.output()).contains("lin-kv: VACUOUS");
        assertThat(run.exitCode()).isEqualTo(1);

        standIn(results.formatted(validity, false), "exit 1");
        assertNotValid(run(here(), "lin-kv"));
    }

    @ParameterizedTest
    @CsvSource({"0, 0 of 1", "70, 1 of 1"})
    void aPartitionCutsNothingIfTheNodesUseAnotherNetwork(int messages, String effective) throws Exception {
        standIn("{:net {:clients {:send-count 9}, :servers {:send-count " + messages + ", :recv-count 0}}}", "exit 0");

        assertThat(run(here(), "lin-kv", "--nemesis", "partition").output())
                .contains(effective + " partitions cut a link");
    }

    private static void assertDocumented(Run run) {
        assertThat(run.output()).contains(": refuted, as documented; store: ").doesNotContain("repeat:");
        assertThat(run.exitCode()).isZero();
    }

    private static void assertNotValid(Run run) {
        assertThat(run.output()).contains(": NOT VALID (exit code 1)");
        assertThat(run.exitCode()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({
        "txn-list-append, 1, NOT VALID",
        "lin-kv, 2, UNKNOWN",
        "stale-read, 0, VACUOUS",
        "echo, 255, DID NOT FINISH",
        "all --quick, 2, UNKNOWN"
    })
    void aFailedRunPrintsACommandThatCallsMaelstromInTheSameWay(String command, int exitCode, String verdict)
            throws Exception {
        standIn("{}", "{ printf '%s\\n' \"$@\"; env | grep ^DSFM_ | sort; } >last-call; exit " + exitCode);
        String awkward = "it's a $HOME; \"*\" \\ `id`";
        Map<String, String> environment = Map.of(
                "MAELSTROM_HOME", "unpacked",
                "DSFM_RELEASE", "covered",
                "DSFM_VARIANTS", "both",
                "DSFM_JAVA_OPTS", awkward);
        List<String> arguments = new ArrayList<>(List.of(command.split(" ", -1)));
        arguments.addAll(List.of("--latency=300", "--username", awkward, ""));

        Run failed = run(environment, arguments.toArray(String[]::new));
        String call = Files.readString(module.resolve("last-call"));
        Files.delete(module.resolve("last-call"));
        Run repeated = repeat(failed);

        assertThat(module.resolve("last-call")).hasContent(call);
        assertThat(List.of(failed, repeated)).allSatisfy(run -> {
            assertThat(run.output()).contains(verdict);
            assertThat(run.exitCode()).isEqualTo(1);
        });
    }

    @Test
    void aRepeatCommandShowsNoPassword() throws Exception {
        standIn(ENOUGH, "exit 1");

        Run run = run(Map.of("MAELSTROM_HOME", "unpacked", "DSFM_EXPORT_PASSWORD", "secret"), "echo");

        assertThat(run.output()).contains("repeat: ").doesNotContain("secret");
    }

    @Test
    void whatARunBeforeHasLeftIsNotTakenForItsResult() throws Exception {
        standIn(REFUTED, "exit 1");
        run(here(), "lin-kv");
        program(maelstrom.resolve("maelstrom"), "echo 'no main class' >&2; exit 1\n");

        Run one = run(here(), "lin-kv");
        assertThat(one.output()).contains("lin-kv: DID NOT FINISH (exit code 1); store: none");
        Run all = run(local(), "all", "--quick");
        assertThat(all.output()).contains("20 tests, 20 not as expected").doesNotContain("as documented");
    }

    @Test
    void withoutGnuplotNothingIsBegun() throws Exception {
        standIn(ENOUGH, "exit 0");
        Path few = Files.createDirectories(home.resolve("few"));
        for (String tool : List.of("bash", "dirname", "find", "mkdir", "date", "awk", "tr", "grep", "rm", "ln")) {
            for (String folder : System.getenv("PATH").split(":", -1)) {
                if (Files.isExecutable(Path.of(folder, tool)) && !Files.exists(few.resolve(tool))) {
                    Files.createSymbolicLink(few.resolve(tool), Path.of(folder, tool));
                }
            }
        }

        Run run = run(Map.of("MAELSTROM_HOME", maelstrom.toString(), "PATH", few.toString()), "lin-kv");

        assertThat(run.output()).contains("no 'gnuplot' on the PATH", "install gnuplot");
        assertThat(run.exitCode()).isEqualTo(3);
        assertThat(module.resolve("calls")).doesNotExist();
    }

    @Test
    void nodesAnswerBeforeTheClientsOfRegistersGiveUp() throws Exception {
        standIn(ENOUGH, "exit 0");

        run(here(), "lin-kv", "--latency", "300");
        run(here(), "lin-kv", "--latency=5");
        run(here(), "lin-kv");
        run(here(), "kafka", "--latency", "300");
        run(Map.of("MAELSTROM_HOME", maelstrom.toString(), "DSFM_DEADLINE_MS", "99"), "lin-kv", "--latency", "300");

        assertThat(module.resolve("deadlines"))
                .hasContent("lin-kv: 2250\nlin-kv: 750\nlin-kv: its own\nkafka: its own\nlin-kv: 99");
    }

    @Test
    void staleReadRunsRegistersWithPartitionsAndReadPhases() throws Exception {
        standIn(ENOUGH, "echo \"phases: ${DSFM_READ_PHASES:-none}\"; exit 0");

        assertThat(run(here(), "stale-read").output()).contains("phases: true", "stale-read: valid");
        assertThat(module.resolve("calls")).content().contains("-w lin-kv", "--nemesis partition");
        assertThat(run(here(), "lin-kv").output()).contains("phases: none");
    }

    @Test
    void moreThanNineNodesAreRefusedBeforeTheyStart() throws Exception {
        standIn(ENOUGH, "exit 0");

        assertUsage(run(here(), "echo", "--node-count", "10"), "--node-count is 10, but a group has at most 9 nodes");
        assertUsage(run(here(), "all", "--node-count=12"), "--node-count is 12");
        assertThat(module.resolve("calls")).doesNotExist();
        assertThat(run(here(), "echo", "--node-count", "9").exitCode()).isZero();
    }

    @Test
    void foldersMayBeGivenFromWhereItIsCalled() throws Exception {
        standIn(ENOUGH, "\"$JAVA_HOME/bin/java\" -version 2>>calls; exit 0");
        Path java = Path.of(System.getProperty("java.home"));
        Files.createSymbolicLink(home.resolve("jdk"), java);

        Run run = run(Map.of("MAELSTROM_HOME", "unpacked", "JAVA_HOME", "jdk", "CDPATH", "/"), "echo");

        assertThat(run.output()).contains("echo: valid");
        assertThat(run.exitCode()).isZero();
    }

    @Test
    void aProjectHasItsOwnWorkloadsStoreAndCommand() throws Exception {
        standIn(REFUTED, "exit 1");
        Path project = Files.createDirectories(home.resolve("a project")).toRealPath();
        Files.delete(module.resolve("target/maelstrom.built")); // the launcher has built the jars
        Map<String, String> environment = Map.of(
                "MAELSTROM_HOME", maelstrom.toString(),
                "DSFM_PROJECT_DIRECTORY", project.toString(),
                "DSFM_PROJECT_COMMAND", "./dsfm maelstrom --variants rocks");

        Run run = run(environment, "new-workload", "--rate", "5");

        assertThat(run.output())
                .contains("new-workload: NOT VALID", "store: " + project.resolve("store/the-run"))
                .contains(" ./dsfm maelstrom --variants rocks new-workload --rate 5")
                .doesNotContain("DSFM_PROJECT", "building");
        assertThat(module.resolve("store")).doesNotExist();
    }

    @Test
    void nodesBeginWithNothing() throws Exception {
        standIn(ENOUGH, "echo \"data: ${DSFM_MAELSTROM_DATA:-none}\"; exit 0");

        Run run = run(Map.of("MAELSTROM_HOME", maelstrom.toString(), "DSFM_MAELSTROM_DATA", home.toString()), "echo");

        assertThat(run.output()).contains("data: none");
    }

    @Test
    void whatDidNotRunIsNotCalledRefuted() throws Exception {
        standIn(ENOUGH, "exit 127");
        assertThat(run(here(), "echo").output()).contains("echo: DID NOT FINISH (exit code 127)");
        standIn(ENOUGH, "exit 2");
        assertThat(run(here(), "echo").output()).contains("echo: UNKNOWN (exit code 2)");
    }

    @Test
    void namesWhatIsWrongOnTheCommandLineAndInTheEnvironment() throws Exception {
        standIn(ENOUGH, "exit 0");

        assertUsage(run(here(), "lin-kw"), "unknown workload 'lin-kw'; accepted: echo unique-ids");
        assertUsage(run(here()), "Usage: maelstrom/run WORKLOAD");
        assertUsage(run(here(), "--fast"), "unknown option '--fast'");
        assertUsage(
                run(Map.of("MAELSTROM_HOME", maelstrom.toString(), "DSFM_RELEASE", "fast"), "echo"),
                "DSFM_RELEASE is 'fast'; accepted: committed, covered, local");
        assertUsage(
                run(Map.of("MAELSTROM_HOME", home.toString()), "echo"),
                "MAELSTROM_HOME is '" + home + "', which has no 'maelstrom' executable");
        assertThat(module.resolve("calls")).doesNotExist();
    }

    private static void assertUsage(Run run, String message) {
        assertThat(run.output()).contains(message);
        assertThat(run.exitCode()).isEqualTo(2);
    }

    @Test
    void withoutANetworkItSaysWhatElseCanBeDone() throws Exception {
        Run run = run(withCurl("echo no route to host >&2; exit 7"), "echo");

        assertThat(run.output()).contains("could not be downloaded from https://", "set MAELSTROM_HOME", "--builtin");
        assertThat(run.exitCode()).isEqualTo(3);
    }

    @Test
    void runsNothingThatIsNotWhatItExpects() throws Exception {
        Run run = run(
                withCurl("while (($# > 1)); do [[ $1 == --output ]] && echo other >\"$2\"; shift; done; exit 0"),
                "echo");

        assertThat(run.output()).contains("the download is not Maelstrom 0.2.4: sha256=", "it was removed");
        assertThat(run.exitCode()).isEqualTo(3);
        try (var files = Files.list(module.resolve("target/maelstrom-0.2.4"))) {
            assertThat(files).isEmpty();
        }
    }

    private Map<String, String> withCurl(String text) throws IOException {
        Path bin = Files.createDirectories(home.resolve("bin"));
        program(bin.resolve("curl"), text);
        return Map.of("PATH", bin + ":" + System.getenv("PATH"));
    }
}
