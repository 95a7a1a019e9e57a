package io.dsfm.maelstrom.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** The program as Maelstrom starts it: three processes, with this test in the place of the network. */
@EnabledOnOs(OS.LINUX)
@Isolated // its nodes have times to keep
@Tag("extended")
class DsfmNodeIT {

    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final List<String> ALL = List.of("n1", "n2", "n3");
    private static final long PATIENCE_SECONDS = 60;

    @TempDir
    private Path directory;

    private final Map<String, NodeProcess> nodes = new LinkedHashMap<>();
    private final Map<Long, CompletableFuture<JsonNode>> asked = new ConcurrentHashMap<>();
    private final AtomicLong lastId = new AtomicLong();
    private final ConcurrentLinkedQueue<String> wrong = new ConcurrentLinkedQueue<>();

    private final class NodeProcess {
        private final Process process;
        private final OutputStream input;
        private final Thread reader;
        private volatile boolean isKilled;

        NodeProcess(String id, Map<String, String> environment) throws IOException {
            Path bin = Path.of("dsfm-node").toAbsolutePath();
            ProcessBuilder builder = new ProcessBuilder(bin.toString());
            builder.environment().put("TMPDIR", directory.toString());
            builder.environment().put("DSFM_JAVA_OPTS", "-Djava.io.tmpdir=" + directory);
            builder.environment().put("DSFM_DEADLINE_MS", "50000"); // a node drops a reply after its deadline
            builder.environment().putAll(environment);
            builder.redirectError(ProcessBuilder.Redirect.appendTo(
                    directory.resolve(id + ".log").toFile()));
            process = builder.start();
            input = process.getOutputStream();
            reader = new Thread(this::read, "from-" + id);
            reader.setDaemon(true);
            reader.start();
        }

        private void read() {
            try (BufferedReader lines =
                    new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
                for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                    JsonNode message = MAPPER.readTree(line);
                    TreeSet<String> keys = new TreeSet<>();
                    message.fieldNames().forEachRemaining(keys::add);
                    if (!keys.equals(new TreeSet<>(List.of("src", "dest", "body")))) {
                        wrong.add(line);
                    }
                    route(message, line);
                }
            } catch (IOException e) {
                if (!isKilled) { // a kill closes the pipe under its reader, and may cut a line short
                    wrong.add(e.toString());
                }
            }
        }

        /** SIGKILL; returns once nothing more comes from it. */
        void kill() throws InterruptedException {
            isKilled = true;
            process.destroyForcibly().waitFor();
            reader.join();
        }

        synchronized void write(String line) {
            try {
                input.write((line + "\n").getBytes(StandardCharsets.UTF_8));
                input.flush();
            } catch (IOException e) {
                // the process has exited
            }
        }
    }

    private void route(JsonNode message, String line) {
        String dest = message.path("dest").asText();
        NodeProcess node = nodes.get(dest);
        if (node != null) {
            node.write(line);
            return;
        }
        CompletableFuture<JsonNode> reply =
                asked.remove(message.path("body").path("in_reply_to").longValue());
        if (reply == null) {
            wrong.add(line);
        } else {
            reply.complete(message.path("body"));
        }
    }

    private CompletableFuture<JsonNode> begin(String node, ObjectNode body) {
        long id = lastId.incrementAndGet();
        CompletableFuture<JsonNode> reply = new CompletableFuture<>();
        asked.put(id, reply);
        ObjectNode message = MAPPER.createObjectNode().put("src", "c1").put("dest", node);
        nodes.get(node).write(message.set("body", body.put("msg_id", id)).toString());
        return reply;
    }

    private JsonNode ask(String node, String json) throws Exception {
        return begin(node, body(json)).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }

    private static ObjectNode body(String json) throws IOException {
        return (ObjectNode) MAPPER.readTree(json.replace('\'', '"'));
    }

    /** Until it is definitely done; for what may be done more than once. */
    private JsonNode insist(String node, String json, String type) throws Exception {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        JsonNode reply = ask(node, json);
        while (!reply.path("type").asText().equals(type) && System.nanoTime() < deadlineNanos) {
            reply = ask(node, json);
        }
        assertThat(reply.path("type").asText()).as("%s", reply).isEqualTo(type);
        return reply;
    }

    private void start(Map<String, String> environment) throws Exception {
        for (String id : ALL) {
            nodes.put(id, new NodeProcess(id, environment));
        }
        List<CompletableFuture<JsonNode>> started = new ArrayList<>();
        for (String id : ALL) {
            ObjectNode init = MAPPER.createObjectNode().put("type", "init").put("node_id", id);
            init.put("dsfm_await_start", true); // tests look at the nodes' directories
            ALL.forEach(init.putArray("node_ids")::add);
            started.add(begin(id, init));
        }
        for (CompletableFuture<JsonNode> reply : started) {
            assertThat(reply.get(PATIENCE_SECONDS, TimeUnit.SECONDS)
                            .path("type")
                            .asText())
                    .isEqualTo("init_ok");
        }
    }

    private void endInput() throws Exception {
        for (NodeProcess node : nodes.values()) {
            node.input.close();
        }
        for (NodeProcess node : nodes.values()) {
            assertThat(node.process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
            assertThat(node.process.exitValue()).isZero();
            node.reader.join();
        }
    }

    @AfterEach
    void kill() throws Exception {
        for (NodeProcess node : nodes.values()) {
            node.process.destroyForcibly().waitFor();
        }
    }

    @Test
    void threeProcessesServeWithoutAnySocketAndEndWithTheirInput() throws Exception {
        start(Map.of("DSFM_WORKLOAD", "lin-kv"));
        for (int i = 0; i < 20; i++) {
            insist(ALL.get(i % 3), "{'type':'write','key':1,'value':" + i + "}", "write_ok");
            assertThat(insist(ALL.get((i + 1) % 3), "{'type':'read','key':1}", "read_ok")
                            .path("value")
                            .asInt())
                    .isEqualTo(i);
        }
        for (NodeProcess node : nodes.values()) {
            assertThat(networkSockets(node.process.pid())).isEmpty();
        }
        assertThat(files("dsfm-maelstrom-")).hasSize(3);
        endInput();
        assertThat(wrong).isEmpty();
        assertThat(files("dsfm-maelstrom-")).as("temporary folders").isEmpty();
    }

    @Test
    void aKilledProcessIsTheJavaProcessItselfAndComesBackWithItsData() throws Exception {
        Map<String, String> environment = Map.of(
                "DSFM_WORKLOAD",
                "pn-counter",
                "DSFM_MAELSTROM_DATA",
                directory.resolve("kept").toString());
        start(environment);
        insist("n1", "{'type':'read'}", "read_ok");
        assertThat(ask("n1", "{'type':'add','delta':5}").path("type").asText()).isEqualTo("add_ok");
        for (NodeProcess node : nodes.values()) {
            assertThat(Path.of("/proc/" + node.process.pid() + "/exe")
                            .toRealPath()
                            .getFileName())
                    .hasToString("java");
            node.kill();
        }
        start(environment);
        for (String id : ALL) {
            assertThat(insist(id, "{'type':'read'}", "read_ok").path("value").asInt())
                    .isEqualTo(5);
        }
        endInput();
        assertThat(wrong).isEmpty();
    }

    @Test
    void theFoldersOfKilledProcessesAreRemovedByTheNextOnes() throws Exception {
        start(Map.of());
        List<String> before = files("dsfm-maelstrom-");
        for (NodeProcess node : nodes.values()) {
            node.kill();
        }
        assertThat(files("dsfm-maelstrom-")).hasSize(3);
        for (String folder : before) { // younger ones could be those of nodes that are just being started
            Files.setLastModifiedTime(
                    directory.resolve(folder), FileTime.from(Instant.now().minusSeconds(120)));
        }
        start(Map.of());
        assertThat(files("dsfm-maelstrom-")).hasSize(3).doesNotContainAnyElementsOf(before);
        endInput();
        assertThat(files("dsfm-maelstrom-")).isEmpty();
    }

    @Test
    void initIsAnsweredWhileTheStartHangsAndALaterFailureEndsTheProcess() throws Exception {
        // The node's first look at its data is to read this file, and reading a named pipe waits for a writer.
        Path pipe = Files.createDirectories(directory.resolve("kept/n1")).resolve("dsfm.properties");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        nodes.put(
                "n1",
                new NodeProcess(
                        "n1",
                        Map.of("DSFM_MAELSTROM_DATA", directory.resolve("kept").toString())));

        assertThat(ask("n1", "{'type':'init','node_id':'n1','node_ids':['n1']}")
                        .path("type")
                        .asText())
                .isEqualTo("init_ok");
        assertThat(ask("n1", "{'type':'topology'}").path("type").asText()).isEqualTo("topology_ok");
        assertThat(ask("n1", "{'type':'echo','echo':7}").path("echo").asInt()).isEqualTo(7);
        assertThat(ask("n1", "{'type':'dsfm_status'}").path("code").asInt()).isEqualTo(11);

        try (Writer writer = Files.newBufferedWriter(pipe)) {
            Files.delete(pipe);
            Files.writeString(pipe, "damaged"); // a regular file, because the node reads it again
            writer.write("damaged");
        }
        assertFailsToStart("n1");
    }

    @Test
    void aStartThatFailsBeforeTheReplyIsReportedInIt() throws Exception {
        Path file = Files.createFile(directory.resolve("no-directory"));
        nodes.put("n1", new NodeProcess("n1", Map.of("DSFM_MAELSTROM_DATA", file.toString())));

        JsonNode reply = ask("n1", "{'type':'init','node_id':'n1','node_ids':['n1'],'dsfm_await_start':true}");

        assertThat(reply.path("code").asInt()).isEqualTo(13);
        assertFailsToStart("n1");
    }

    @Test
    void theBuildLeavesACdsArchiveThatNodesUse() throws Exception {
        Path classes = directory.resolve("classes.log");
        String javaOptions = "-Djava.io.tmpdir=" + directory + " -Xlog:class+load:file=" + classes;
        nodes.put(
                "n1",
                new NodeProcess(
                        "n1", Map.of("JAVA_HOME", System.getProperty("java.home"), "DSFM_JAVA_OPTS", javaOptions)));

        ask("n1", "{'type':'init','node_id':'n1','node_ids':['n1'],'dsfm_await_start':true}");
        endInput();

        assertThat(Files.readAllLines(classes))
                .anyMatch(line -> line.contains(GroupNode.class.getName() + " source: shared objects file"));
    }

    private void assertFailsToStart(String id) throws Exception {
        Process process = nodes.get(id).process;
        assertThat(process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).isEqualTo(1);
        assertThat(directory.resolve(id + ".log")).content().contains("cannot start node");
    }

    private List<String> files(String prefix) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith(prefix))
                    .toList();
        }
    }

    /**
     * The sockets of a process by which anybody could be reached: all but those that are in none of the kernel's tables of
     * connections. The JVM itself keeps half of an unconnected pair, of which the other half is closed, to put in the place
     * of descriptors that it closes.
     */
    private static List<String> networkSockets(long pid) throws IOException {
        List<String> found = new ArrayList<>();
        int halves = 0;
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/" + pid + "/fd"))) {
            for (Path descriptor : descriptors.toList()) {
                String target = targetOf(descriptor);
                if (target.startsWith("socket:[")) {
                    String inode = target.substring(8, target.length() - 1);
                    if (isUnconnectedHalf(pid, inode) && halves == 0) {
                        halves++;
                    } else {
                        found.add(target);
                    }
                }
            }
        }
        return found;
    }

    private static String targetOf(Path descriptor) throws IOException {
        try {
            return Files.readSymbolicLink(descriptor).toString();
        } catch (NoSuchFileException e) {
            return ""; // closed since it was listed
        }
    }

    /** Whether it is an unnamed local socket and no internet one. */
    private static boolean isUnconnectedHalf(long pid, String inode) throws IOException {
        for (String table : List.of("tcp", "tcp6", "udp", "udp6", "raw", "raw6")) {
            Path file = Path.of("/proc/" + pid + "/net/" + table);
            if (Files.exists(file)
                    && Files.readAllLines(file).stream()
                            .anyMatch(line -> List.of(line.trim().split("\\s+")).contains(inode))) {
                return false;
            }
        }
        return Files.readAllLines(Path.of("/proc/" + pid + "/net/unix")).stream()
                .map(line -> List.of(line.trim().split("\\s+")))
                .filter(fields -> fields.size() > 6 && fields.get(6).equals(inode))
                .allMatch(fields -> fields.size() == 7);
    }
}
