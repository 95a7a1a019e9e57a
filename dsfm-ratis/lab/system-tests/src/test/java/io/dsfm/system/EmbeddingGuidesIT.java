package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.harness.process.Polling;
import io.dsfm.system.Workspace.Program;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Builds the listings of the embedding and sharding guides with Maven, and runs them as the guides say. */
@Timeout(600)
@Tag("extended")
final class EmbeddingGuidesIT {

    private static final Path EMBEDDING = Path.of("../../../docs/guides/embedding.md");
    private static final Path SHARDING = Path.of("../../../docs/guides/sharding.md");
    private static final Pattern FILE = Pattern.compile("(?ms)^`([\\w./-]+)`:\\n\\n```\\w+\\n(.*?)^```$");
    private static final Pattern CURL = Pattern.compile("(?m)^\\$ curl (?:-X (\\w+) )?'localhost:8080(.*)'\\n(.*)$");
    private static final Pattern CONSOLE = Pattern.compile("(?s)```console\\n(.*?)```");
    private static final Pattern NODE = Pattern.compile("(?m)^    (\\./dsfm node .*)$");
    private static final Pattern PORT = Pattern.compile(":[78][12]0[123]\\b");
    private static final String JAR = "target/ledger-1.jar";

    private static Workspace workspace;

    private final HttpClient http = HttpClient.newHttpClient();
    private final List<Integer> ports = FreePorts.find(3);

    @BeforeAll
    @Timeout(400)
    static void build(@TempDir Path directory) throws Exception {
        workspace = new Workspace(directory);
        for (Path page : List.of(EMBEDDING, SHARDING)) {
            for (MatchResult file : find(FILE, page)) {
                workspace.write(file.group(1), file.group(2));
            }
        }
        Path template = Path.of("../../..", LedgerJars.TEMPLATE);
        String proto = Files.readString(template.resolve("proto/ledger.proto"));
        workspace.write("src/main/proto/ledger.proto", proto.replace("@proto-package@", "ledger"));
        Files.copy(new LedgerJars(directory.resolve("tutorial")).first(), directory.resolve("ledger.jar"));
        // The examples before Spring's are only compiled.
        List<MatchResult> examples = find(Pattern.compile("(?s)```java\\n(.*?)```"), EMBEDDING);
        workspace.write("src/main/java/ledger/Opening.java", """
                package ledger;
                import com.example.ledger.*;
                import io.dsfm.ratis.client.*;
                import io.dsfm.ratis.embedded.*;
                import io.dsfm.service.*;
                import java.nio.file.*;
                import java.time.*;
                class Opening { void run() throws Exception { %s } }
                """.formatted(
                        examples.get(0).group(1) + examples.get(1).group(1)));
        MavenProject.build(workspace);
    }

    private static List<MatchResult> find(Pattern pattern, Path page) throws IOException {
        List<MatchResult> found =
                pattern.matcher(Files.readString(page)).results().toList();
        assertThat(found).as("%s in %s", pattern, page).isNotEmpty();
        return found;
    }

    @Test
    void theSpringApplicationServesAndKeepsItsData() throws Exception {
        try (Program application = start(JAR)) {
            awaitReady(application);
            for (MatchResult curl : find(CURL, EMBEDDING)) {
                assertThat(call(curl.group(1) == null ? "GET" : curl.group(1), curl.group(2)))
                        .isEqualTo(curl.group(3));
            }
            assertThat(call("GET", "/actuator/metrics/dsfm.leader?tag=node:n1")).contains("\"statistic\":\"VALUE\"");
            application.process().destroy();
            application.process().waitFor();
            assertThat(application.output())
                    .contains("@ledger/n1]", "node stopped: node=n1, group=ledger")
                    .doesNotContain("ERROR", "Exception", "memory leak", "the limits of a call");
        }
        try (Program restarted = start(JAR)) {
            awaitReady(restarted);
            assertThat(call("GET", "/accounts/1")).isEqualTo("500");
            assertThat(call("POST", "/accounts/2?cents=1")).isEqualTo("1");
        }
    }

    @Test
    void aHostProcessIsRefusedInTheSpringJarAndRunsOnceThatIsExtracted() throws Exception {
        String[] settings = {"--ledger.data-directory=hosted", "--ledger.variants[0].process.options=-Xmx64m"};
        try (Program refused = start(JAR, settings)) {
            assertThat(refused.process().waitFor()).isNotZero();
            assertThat(refused.output()).contains("variants[0].process: cannot start a child JVM", "-Djarmode=tools");
        }

        workspace.java("-Djarmode=tools", "-jar", JAR, "extract");
        try (Program extracted = start("ledger-1/ledger-1.jar", settings)) {
            awaitReady(extracted);
            assertThat(call("POST", "/accounts/1?cents=7")).isEqualTo("7");
            assertThat(extracted.process().children()).isNotEmpty();
        }
    }

    @Test
    void theShardedBankPaysOnceAndRefundsARefusedCredit() throws Exception {
        List<Program> nodes = new ArrayList<>();
        try {
            startShards(nodes);
            List<String> session =
                    find(CONSOLE, SHARDING).get(0).group(1).lines().toList();
            List<String> commands = session.stream()
                    .filter(line -> line.startsWith("$ "))
                    .map(line -> line.substring(2))
                    .toList();
            for (String command : commands.subList(0, commands.size() - 1)) {
                shell(command + " --deadline 2m").finish();
            }
            List<String> expected = session.subList(commands.size(), session.size());
            String dump = commands.get(commands.size() - 1) + " --deadline 2m";
            // The credit and the refund follow the responses.
            List<String> rows = new ArrayList<>();
            Polling.until(Duration.ofMinutes(1), 100, () -> {
                rows.clear();
                rows.addAll(shell(dump).finish().replace("\uFEFF", "").lines().toList());
                return rows.containsAll(expected);
            });
            assertThat(rows).containsSequence(expected);
        } finally {
            nodes.forEach(Program::close);
        }
    }

    /** Writes the guide's files with free ports, and derives the second shard's as the guide says. */
    private static void startShards(List<Program> nodes) throws IOException, InterruptedException {
        Path directory = workspace.directory();
        String second = Files.readString(directory.resolve("bank-0.yaml"))
                .replace("bank-0", "bank-1")
                .replaceAll(":([78])10", ":$120")
                .replace(", leader-priority: 1", "")
                .replace(":8202'", ":8202', leader-priority: 1");
        workspace.write("bank-1.yaml", second);
        Map<String, Integer> free = new HashMap<>();
        for (String file : List.of("shards.yaml", "bank-0.yaml", "bank-1.yaml")) {
            workspace.write(
                    file,
                    PORT.matcher(Files.readString(directory.resolve(file)))
                            .replaceAll(
                                    port -> ":" + free.computeIfAbsent(port.group(), unused -> Workspace.freePort())));
        }
        workspace.write("bank/META-INF/dsfm/services", "bank.Bank");
        Installation.linkInto(directory);
        String command = find(NODE, SHARDING).get(0).group(1);
        for (String node : List.of("n1", "n2", "n3")) {
            nodes.add(shell(command.replace("n1", node) + " --no-warm-up"));
        }
    }

    /** Runs a command with the bank on its class path, as a project's own script does. */
    private static Program shell(String command) throws IOException {
        List<Path> classPath = new ArrayList<>(List.of(Path.of("bank"), Path.of("target/classes")));
        classPath.addAll(Workspace.jars(Workspace.LIB, "protobuf-java-.*"));
        classPath.addAll(Workspace.jars(Workspace.LIB.resolve("api"), "(dsfm-service|protobuf-java-util|gson)-.*"));
        Map<String, String> environment = new HashMap<>(Installation.ENVIRONMENT);
        environment.put("DSFM_CLASSPATH", Workspace.path(classPath.toArray(Path[]::new)));
        return workspace.start(environment, "bash", "-c", command);
    }

    private Program start(String jar, String... settings) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1", // only saves CPU time
                "-jar",
                jar,
                "--server.address=127.0.0.1",
                "--server.port=" + ports.get(0),
                "--ledger.members[0].raft-address=127.0.0.1:" + ports.get(1),
                "--ledger.members[0].client-address=127.0.0.1:" + ports.get(2)));
        command.addAll(List.of(settings));
        return workspace.start(Map.of(), command.toArray(String[]::new));
    }

    private void awaitReady(Program application) throws Exception {
        application.await("Started Application", 1);
        while (!call("GET", "/actuator/health/readiness").contains("\"UP\"")) {
            assertThat(application.process().waitFor(50, TimeUnit.MILLISECONDS))
                    .as(application.output())
                    .isFalse();
        }
    }

    private String call(String method, String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(0) + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }
}
