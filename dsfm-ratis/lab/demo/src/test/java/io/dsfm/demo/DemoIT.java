package io.dsfm.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.dsfm.demo.fault.FaultKind;
import io.dsfm.demo.report.DemoReport;
import io.dsfm.demo.report.Progress;
import io.dsfm.ratis.cli.Dsfm;
import io.dsfm.ratis.cluster.ClusterException;
import io.dsfm.ratis.cluster.NodeCommandLine;
import io.dsfm.ratis.config.NodeConfig.Release;
import io.dsfm.sample.matching.tree.TreeProvider;
import io.dsfm.statemachine.Audience;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;

/** The demo with real processes. */
@Timeout(300)
@ExtendWith(ColdNodes.class)
class DemoIT {

    @TempDir
    Path directory;

    @Test
    @Tag("extended")
    void passesThroughAKillAsPlainRatisDoesAndWritesItsReports() throws IOException {
        Path json = directory.resolve("report.json");
        Path html = directory.resolve("report.html");

        int exitCode = new CommandLine(new DemoCommand())
                .execute("--orders=3000", "--rate=1000", "--ratis-kills=1", "--report=" + json, "--html=" + html);

        assertThat(exitCode).isZero();
        JsonNode report = new ObjectMapper().readTree(json.toFile());
        assertThat(report.get("acknowledged").asLong()).isEqualTo(3_000);
        assertThat(report.get("digestsEqual").asBoolean()).isTrue();
        assertThat(report.get("takeoverMillis")).hasSize(1);
        assertThat(report.get("ratisTakeoverMillis")).hasSize(1);
        assertThat(report.at("/faults/0/underWay").asLong()).isPositive();
        assertThat(report.at("/phases/failover/orders").asLong()).isPositive();
        assertThat(report.at("/phases/singleOrder/orders").asLong()).isEqualTo(60);
        assertThat(report.get("phases").findValues("orders").stream()
                        .mapToLong(JsonNode::asLong)
                        .sum())
                .as("every order is in one phase")
                .isEqualTo(3_000);
        assertThat(report.path("wins").path("tree").asLong()).isPositive();
        assertThat(report.path("wins").path("ladder").asLong()).isPositive();
        assertThat(Files.readString(html)).contains("SIGKILL", "single order");
    }

    @Test
    void passesThroughAKillOnAnHourOfRealOrders() throws IOException {
        Path flow = SharedData.lobster().resolve("AAPL_2012-06-21_34200000_37800000_message_50.csv");
        assumeTrue(Files.exists(flow), "no real order flow: " + flow + " is missing");
        Path json = directory.resolve("report.json");

        int exitCode = new CommandLine(new DemoCommand()).execute("--flow=" + flow, "--rate=0", "--report=" + json);

        assertThat(exitCode).isZero();
        JsonNode report = new ObjectMapper().readTree(json.toFile());
        assertThat(report.get("acknowledged").asLong()).isEqualTo(89_714);
        assertThat(report.get("digestsEqual").asBoolean()).isTrue();
        assertThat(report.get("takeoverMillis")).hasSize(1);
    }

    @Test
    void doesNotPassIfTheResultsAreNotTheModels() throws Exception {
        DemoReport report = demo(
                        options(500, 1, 0, 0, Release.COMMITTED),
                        () -> new FlippedReply(new TreeProvider().create()),
                        new PrintWriter(System.out, true, StandardCharsets.UTF_8))
                .run();

        assertThat(report.passed()).isFalse();
        assertThat(report.checks().contradicted()).isEqualTo(500);
        assertThat(report.checks().lost()).isZero();
    }

    @Test
    void clientsThatDieComeBackUnderTheirIdsAndNothingIsLostOrDoneTwice() throws Exception {
        Path report = directory.resolve("report.json");
        Path files = directory.resolve("files");
        int exitCode = new CommandLine(new DemoCommand())
                .execute(
                        "--orders=20000",
                        "--rate=0",
                        "--clients=64",
                        "--client-kills=4",
                        "--kills=1",
                        "--release=covered",
                        "--keep=" + files,
                        "--report=" + report);

        assertThat(exitCode).isZero();
        assertThat(Files.readString(report))
                .containsPattern("\"clients\" *: *64")
                .containsPattern("\"acknowledged\" *: *20000");
        assertThat(files.resolve("client-1.log")).isEmptyFile(); // all it has to say are warnings
        assertThat(files.resolve("client-2.log")).doesNotExist();
    }

    @ParameterizedTest
    @EnumSource(names = {"COMMITTED", "LOCAL"})
    @Tag("extended")
    void theOnlyClientIsKilledWithOrdersUnderWayAtEveryPlaceOfTheSchedule(Release release) throws Exception {
        StringWriter told = new StringWriter();
        DemoOptions options = options(6_000, 1, 3, 1, release);

        DemoReport report = demo(options, () -> new TreeProvider().create(), new PrintWriter(told))
                .run();

        assertThat(report.findings()).isEmpty();
        assertThat(report.passed()).isTrue();
        assertThat(report.checks().acknowledged()).isEqualTo(6_000);
        assertThat(told.toString().lines().filter(line -> line.contains("SIGKILL to client")))
                .hasSize(3)
                .allMatch(line ->
                        line.matches(".*SIGKILL to client 1 \\(process \\d+\\) .*, [1-9]\\d* of its orders in flight"));
        assertThat(ProcessHandle.current().children().filter(ProcessHandle::isAlive))
                .isEmpty();
    }

    @Test
    void refusesWhatIsOutOfRangeBeforeItStartsAnything() {
        assertThat(new CommandLine(new DemoCommand()).execute("--orders=0")).isEqualTo(2);
        assertThat(new CommandLine(new DemoCommand()).execute("--kills=3", "--orders=2"))
                .isEqualTo(2);
        assertThat(new CommandLine(new DemoCommand()).execute("--fault=burn")).isEqualTo(2);
        assertThat(new CommandLine(new DemoCommand()).execute("--poison", "--stall"))
                .isEqualTo(2);
        assertThat(new CommandLine(new DemoCommand()).execute("--poison", "--kills=1"))
                .isEqualTo(2);
        assertThat(new CommandLine(new DemoCommand()).execute("--report=/nowhere/at/all.json"))
                .isEqualTo(2);
    }

    @Test
    void leavesNothingBehindWhenItIsInterrupted() throws Exception {
        List<String> command =
                NodeCommandLine.of(Dsfm.class, 256, List.of("demo", "--orders=1000000", "--client-kills=1"));
        command.add(1, "-Djava.io.tmpdir=" + directory);
        command.add(1, "-D" + NodeCommandLine.NO_WARM_UP + "=true");
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        List<ProcessHandle> children = awaitChildren(process, 3 + 1); // nodes, and a client

        process.destroy();

        assertThat(process.waitFor()).isEqualTo(128 + 15);
        for (ProcessHandle child : children) {
            child.onExit().get();
        }
        assertThat(Files.readString(output)).endsWith("dsfm demo: interrupted; no results were verified\n");
        assertThat(directory).isDirectoryNotContaining("glob:**/dsfm-demo-*");
    }

    @Test
    @Tag("extended")
    void staysUpForThoseWhoWatchUntilItIsInterrupted() throws Exception {
        List<String> command = NodeCommandLine.of(
                Dsfm.class, 256, List.of("demo", "--orders=500", "--rate=0", "--kills=0", "--variants=tree", "--stay"));
        command.add(1, "-Djava.io.tmpdir=" + directory);
        command.add(1, "-D" + NodeCommandLine.NO_WARM_UP + "=true");
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (BufferedReader output = process.inputReader()) {
            String page = await(output, Pattern.compile("watch it live: (\\S+)"));
            String killed = await(output, Pattern.compile("kill -9 (\\d+)"));

            while (get(page + "readyz").statusCode() != 200) {
                TimeUnit.MILLISECONDS.sleep(20); // an election, or a follower that lags
            }
            ProcessHandle.of(Long.parseLong(killed)).orElseThrow().destroyForcibly();
            await(output, Pattern.compile("(n\\d) has exited and will be restarted"));
            List<ProcessHandle> nodes = process.children().toList();
            process.destroy();

            assertThat(process.waitFor()).isEqualTo(128 + 15);
            assertThat(nodes).isNotEmpty().noneMatch(ProcessHandle::isAlive);
        } finally {
            process.destroyForcibly();
        }
    }

    private static String await(BufferedReader output, Pattern told) throws IOException {
        StringBuilder all = new StringBuilder();
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            all.append(line).append('\n');
            Matcher found = told.matcher(line);
            if (found.find()) {
                return found.group(1);
            }
        }
        throw new AssertionError("never said: " + told + "\n" + all);
    }

    private static HttpResponse<String> get(String address) throws IOException, InterruptedException {
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(URI.create(address)).build(), HttpResponse.BodyHandlers.ofString());
    }

    private static List<ProcessHandle> awaitChildren(Process process, int count) throws InterruptedException {
        while (process.isAlive() && process.children().count() < count) {
            TimeUnit.MILLISECONDS.sleep(20);
        }
        return process.children().toList();
    }

    private DemoOptions options(long orders, int clients, int clientKills, int kills, Release release) {
        return new DemoOptions(
                orders,
                0,
                null,
                1,
                null,
                DemoOptions.variants(3, List.of(), Set.of("tree", "ladder")),
                512,
                clients,
                clientKills,
                kills,
                FaultKind.KILL,
                0,
                release);
    }

    private Demo demo(DemoOptions options, Supplier<StateMachine> model, PrintWriter out) throws ClusterException {
        return new Demo(
                new DemoContext(options, directory, model, new Progress(out, false, false)),
                DemoFlow.of(options),
                new Scenario());
    }

    /** A model that is wrong about every reply. */
    private record FlippedReply(StateMachine right) implements StateMachine {

        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
            right.execute(context, input, new Outputs() {
                @Override
                public void reply(byte[] bytes, int offset, int length) {
                    byte[] flipped = bytes.clone();
                    flipped[offset] ^= 1;
                    outputs.reply(flipped, offset, length);
                }

                @Override
                public void event(int type, byte[] bytes, int offset, int length) {
                    outputs.event(type, bytes, offset, length);
                }

                @Override
                public void event(Audience audience, int type, byte[] bytes, int offset, int length) {
                    outputs.event(audience, type, bytes, offset, length);
                }

                @Override
                public void scheduleTimer(long timerId, long deadlineNanos) {
                    outputs.scheduleTimer(timerId, deadlineNanos);
                }

                @Override
                public void cancelTimer(long timerId) {
                    outputs.cancelTimer(timerId);
                }
            });
        }

        @Override
        public byte[] query(ByteBuffer query) {
            return right.query(query);
        }

        @Override
        public void writeSnapshot(OutputStream out) throws IOException {
            right.writeSnapshot(out);
        }

        @Override
        public void restoreSnapshot(InputStream in) throws IOException {
            right.restoreSnapshot(in);
        }

        @Override
        public long digest() {
            return right.digest();
        }
    }
}
