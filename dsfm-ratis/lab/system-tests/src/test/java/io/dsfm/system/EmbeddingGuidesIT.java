package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.system.Workspace.Program;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Builds the listings of the embedding and sharding guides with Maven, and runs them without JVM flags. */
@Timeout(300)
final class EmbeddingGuidesIT {

    private static final Path EMBEDDING = Path.of("../../../docs/guides/embedding.md");
    private static final Path SHARDING = Path.of("../../../docs/guides/sharding.md");
    private static final Pattern FILE = Pattern.compile("(?ms)^`([\\w./]+)`:\\n\\n```\\w+\\n(.*?)^```$");
    private static final Pattern CURL = Pattern.compile("(?m)^\\$ curl (?:-X (\\w+) )?'localhost:8080(.*)'\\n(.*)$");
    private static final String JAR = "target/ledger-1.jar";
    private static final String LAUNCHER = "org.springframework.boot.loader.launch.PropertiesLauncher";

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
        for (String file : List.of(
                "proto/ledger.proto", "java/com/example/ledger/Ledger.java", "resources/META-INF/dsfm/services")) {
            String text = Files.readString(template.resolve(file));
            workspace.write(
                    "src/main/" + file,
                    text.replace("@proto-package@", "com.example.ledger").replace("@application@", "ledger"));
        }
        // The opening example of the guide is only compiled.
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
                        find(Pattern.compile("(?s)```java\\n(.*?)```"), EMBEDDING)
                                .get(0)
                                .group(1)));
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
            application.process().destroy();
            application.process().waitFor();
            assertThat(application.output())
                    .contains("@ledger/n1]", "node stopped: node=n1, group=ledger")
                    .doesNotContain("ERROR", "Exception", "memory leak");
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

    /** The program ends only if its nodes leave no thread behind. */
    @Test
    void twoShardsShareAProcessAndAPaymentArrivesOnce() throws Exception {
        List<Integer> range = FreePorts.find(4);
        while (range.get(3) != range.get(0) + 3) {
            range = FreePorts.find(4);
        }

        assertThat(workspace.java("-Dport=" + range.get(0), "-Dloader.main=bank.Shards", "-cp", JAR, LAUNCHER))
                .contains(find(Pattern.compile("(?s)```text\\n(.*?)```"), SHARDING)
                        .get(0)
                        .group(1)
                        .lines()
                        .toList());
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
