package io.dsfm.ratis.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.cluster.ClusterOptions;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.cluster.NodeCommandLine;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.config.NodeConfig;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A group that is watched by a real browser and a real Prometheus, while an instance goes wrong and nodes are killed. Skipped
 * where there is no Chromium, or no Prometheus. With {@code -Ddsfm.pictures=FOLDER} it saves screenshots there.
 */
@Tag("extended")
final class LivePageIT {

    private static final long AT_ONCE_MILLIS = 1_000;
    private static final int ATTEMPTS = 4;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String CLASS_PATH = "java.class.path";
    /** What would run if the page took it for more than text. */
    private static final String SCRIPT = "differ <img src=x onerror=document.title='taken'>";

    private static final String CLASS_PATH_BEFORE = System.getProperty(CLASS_PATH);

    @TempDir
    private static Path directory;

    private static LocalCluster cluster;

    /** The nodes find the variants by a file on the class path that they inherit. */
    @BeforeAll
    static void start() throws Exception {
        Path service = directory.resolve("classes/META-INF/services/io.dsfm.statemachine.StateMachineProvider");
        Files.createDirectories(service.getParent());
        Files.write(
                service,
                List.of(
                        EchoProvider.class.getName(),
                        EchoProvider.Second.class.getName(),
                        EchoProvider.Crooked.class.getName()));
        System.setProperty(CLASS_PATH, directory.resolve("classes") + File.pathSeparator + CLASS_PATH_BEFORE);
        System.setProperty(NodeCommandLine.NO_WARM_UP, "true");
        cluster = LocalCluster.start(options());
        cluster.awaitReady(TIMEOUT);
    }

    @AfterAll
    static void restore() {
        cluster.close();
        System.setProperty(CLASS_PATH, CLASS_PATH_BEFORE);
        System.clearProperty(NodeCommandLine.NO_WARM_UP);
    }

    private static ClusterOptions options() {
        List<String> variants = List.of("plain", "second", "crooked");
        return ClusterOptions.of("echo", directory.resolve("group"), List.of(variants, variants, variants))
                // Under earliest, the group would halt whenever the wrong variant wins.
                .withConfiguration(config -> config.with(new NodeConfig.Arbitration(
                        "agree:2", config.arbiter().dispute(), config.arbiter().stall())))
                .withHeapMegabytes(128)
                .withStartTimeout(Duration.ofMinutes(2))
                .withLivePage();
    }

    private static GroupClient client() {
        return GroupClient.connect(ClientOptions.builder(cluster.clientAddresses())
                .deadline(TIMEOUT)
                .build());
    }

    @Test
    @Timeout(180)
    void prometheusFiresTheAlertOfEachFault() throws Exception {
        Optional<Path> program = Programs.find("prometheus");
        assumeTrue(program.isPresent(), "no Prometheus on the PATH");
        try (Prometheus prometheus = new Prometheus(program.get(), directory.resolve("prometheus"), cluster);
                GroupClient client = client()) {
            submit(client, "hello");
            until("all nodes are scraped", () -> prometheus.nodesUp() == 3);
            until("nothing fires", () -> faults(prometheus).isEmpty());

            submit(client, "differ");
            until("wrong", () -> faults(prometheus).equals(Set.of("DsfmInstancesDiffer", "DsfmInstanceQuarantined")));

            List<NodeProcess> killed = cluster.nodes().subList(0, 2);
            killed.forEach(NodeProcess::kill);
            until("missing", () -> prometheus.alerts().containsAll(Set.of("DsfmNodeMissing", "DsfmNoLeader")));
            killed.forEach(NodeProcess::restart);
            until("well again", () -> !prometheus.alerts().contains("DsfmNoLeader"));
        }
    }

    /** Without those that only count if they last, which they do not wait for here, and what this machine's disk is like. */
    private static Set<String> faults(Prometheus prometheus) throws InterruptedException {
        Set<String> alerts = prometheus.alerts();
        alerts.removeAll(Set.of(
                "DsfmDiskNearlyFull",
                "DsfmInstanceOut",
                "DsfmNodeNotReady",
                "DsfmNodeLagging",
                "DsfmLatencyHigh",
                "DsfmTimersLate"));
        return alerts;
    }

    /** Something that comes true. */
    @FunctionalInterface
    private interface Condition {
        boolean holds() throws Exception;
    }

    private static void until(String what, Condition condition) throws Exception {
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.holds()) {
            assertThat(System.nanoTime()).as(what).isLessThan(deadlineNanos);
            TimeUnit.MILLISECONDS.sleep(100);
        }
    }

    @Test
    @Timeout(180)
    void showsAQuarantineAndTheEndOfTheLeaderWithinASecond() throws Exception {
        Optional<Path> program = Browser.find();
        assumeTrue(program.isPresent(), "no Chromium on the PATH");
        try (GroupClient client = client()) {
            NodeProcess leader = cluster.awaitLeader(TIMEOUT);
            submit(client, "hello");
            try (Browser browser = new Browser(
                    program.get(), directory.resolve("profile"), leader.page().orElseThrow(), 1_240, 1_130)) {
                awaitGroup(browser);
                String title = browser.value("document.title");

                atOnce("a quarantine", attempt -> {
                    millisUntil(browser, "document.querySelectorAll('.instances .bad').length === 0");
                    String input = SCRIPT + attempt;
                    submit(client, input);
                    return millisUntil(browser, story("was quarantined") + " && " + story("“" + input + "”"));
                });

                millisUntil(browser, "document.getElementById('results').textContent.includes(\"" + SCRIPT + "\")");
                assertThat(browser.value("document.querySelectorAll('#story img, #results img').length"))
                        .isEqualTo("0");
                assertThat(browser.value("document.title")).isEqualTo(title);
                atOnce("the end of the leader", attempt -> {
                    NodeProcess killed = cluster.awaitLeader(TIMEOUT);
                    awaitGroup(browser);
                    killed.kill();
                    long millis = millisUntil(browser, state(killed.id(), "silent") + " && " + leaders(1));
                    submit(client, "still there");
                    photograph(browser);
                    killed.restart();
                    return millis;
                });
            }
        }
    }

    /** Something that is seen on the page; gives after how long. */
    @FunctionalInterface
    private interface Attempt {
        long millis(int number) throws Exception;
    }

    /** Other programs may keep the processors busy just then, but not each time. */
    private static void atOnce(String what, Attempt attempt) throws Exception {
        List<Long> millis = new ArrayList<>();
        while (millis.size() < ATTEMPTS) {
            millis.add(attempt.millis(millis.size()));
            if (millis.get(millis.size() - 1) <= AT_ONCE_MILLIS) {
                return;
            }
        }
        throw new AssertionError(what + " was seen after " + millis + " ms, accepted: " + AT_ONCE_MILLIS);
    }

    private static void awaitGroup(Browser browser) throws Exception {
        millisUntil(
                browser, leaders(1) + " && document.querySelectorAll('#nodes > [data-state=follower]').length === 2");
    }

    private static String leaders(int count) {
        return "document.querySelectorAll('#nodes > [data-state=leader]').length === " + count;
    }

    private static String state(String node, String state) {
        return "document.querySelector('[data-node=" + node + "]').dataset.state === '" + state + "'";
    }

    private static void submit(GroupClient client, String text) throws Exception {
        client.submit(text.getBytes(UTF_8)).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private static String story(String text) {
        return "document.getElementById('story').textContent.includes(\"" + text.replace("\"", "\\\"") + "\")";
    }

    private static long millisUntil(Browser browser, String condition) throws Exception {
        long startNanos = System.nanoTime();
        while (!browser.value(condition).equals("true")) {
            assertThat(System.nanoTime() - startNanos)
                    .as(() -> "not within " + TIMEOUT + ": " + condition + "\n" + text(browser))
                    .isLessThan(TIMEOUT.toNanos());
            TimeUnit.MILLISECONDS.sleep(20);
        }
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }

    private static String text(Browser browser) {
        try {
            return browser.value("document.body.innerText");
        } catch (Exception e) {
            return e.toString();
        }
    }

    private static void photograph(Browser browser) throws Exception {
        String folder = System.getProperty("dsfm.pictures");
        if (folder != null) {
            browser.photograph(Path.of(folder, "page.png"));
            browser.prefer("prefers-color-scheme", "dark");
            browser.photograph(Path.of(folder, "page-dark.png"));
        }
    }
}
