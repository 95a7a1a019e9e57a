package io.dsfm.maelstrom.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three real nodes of a group in this process, whose every message goes through a network with faults. */
@Tag("slow")
class GroupTest {

    private static final List<String> ALL = List.of("n1", "n2", "n3");
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final long PATIENCE_MILLIS = 60_000;

    @TempDir
    private Path directory;

    private final TestNetwork network = new TestNetwork(11);
    private final Map<String, GroupNode> nodes = new LinkedHashMap<>();
    private final Map<String, RequestHandler> handlers = new LinkedHashMap<>();
    private final Map<String, String> environment = new LinkedHashMap<>(Map.of(
            "DSFM_WORKLOAD", "lin-kv",
            "DSFM_CLIENT", "java",
            "DSFM_ELECTION_MIN_MS", "500",
            "DSFM_DEADLINE_MS", "20000",
            "DSFM_SNAPSHOT_ENTRIES", "100"));
    private long run = 1;

    private void start(String... started) throws Exception {
        for (String id : started) {
            start(id, directory.resolve(id));
        }
    }

    private void start(String id, Path data) throws Exception {
        NodeOptions options = NodeOptions.of(environment);
        GroupNode node = new GroupNode(id, ALL, data, ++run, options, network);
        RequestHandler requests = new RequestHandler(id, node.operations(), options, network, System::nanoTime);
        nodes.put(id, node);
        handlers.put(id, requests);
        network.add(id, message -> {
            if (ALL.contains(message.source())) {
                node.onPeerMessage(message);
            } else {
                requests.onMessage(message);
            }
        });
    }

    private void stop(String id) {
        network.remove(id);
        handlers.remove(id).close();
        nodes.remove(id).close();
    }

    @AfterEach
    void close() {
        handlers.values().forEach(RequestHandler::close);
        nodes.values().forEach(GroupNode::close);
        network.close();
        assertThat(network.strayMessages()).as("messages without a recipient").isZero();
    }

    private ObjectNode ask(String node, String json) throws Exception {
        return begin(node, json).get(PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private CompletableFuture<ObjectNode> begin(String node, String json) throws Exception {
        return network.ask(node, (ObjectNode) MAPPER.readTree(json.replace('\'', '"')));
    }

    private void write(String node, int key, int value) throws Exception {
        assertThat(ask(node, "{'type':'write','key':" + key + ",'value':" + value + "}")
                        .path("type")
                        .asText())
                .isEqualTo("write_ok");
    }

    /** Asks a node that has a short deadline. It drops a reply that is 150 ms late, and the result is then empty. */
    private ObjectNode attempt(String node, String json) {
        try {
            return begin(node, json)
                    .completeOnTimeout(MAPPER.createObjectNode(), 5, TimeUnit.SECONDS)
                    .get();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private int read(String node, int key) throws Exception {
        ObjectNode reply = ask(node, "{'type':'read','key':" + key + "}");
        assertThat(reply.path("type").asText()).as("%s", reply).isEqualTo("read_ok");
        return reply.path("value").asInt();
    }

    private String awaitLeader(List<String> among) throws TimeoutException {
        List<String> leaders = new ArrayList<>();
        eventually(() -> leaders.addAll(
                among.stream().filter(id -> nodes.get(id).isLeaderReady()).toList()));
        return leaders.get(0);
    }

    /**
     * Cuts a node off, when the others can continue without it: one that has just been started must hear of a leader first.
     */
    private void isolate(String id) throws TimeoutException {
        eventually(() -> others(id).stream().allMatch(other -> nodes.get(other).isFitToLead()));
        network.isolate(id);
    }

    private static void eventually(BooleanSupplier holds) throws TimeoutException {
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PATIENCE_MILLIS);
        while (!holds.getAsBoolean()) {
            if (System.nanoTime() > deadlineNanos) {
                throw new TimeoutException("it did not come to be");
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
    }

    private List<String> others(String id) {
        return ALL.stream().filter(other -> !other.equals(id)).toList();
    }

    @Test
    void everyNodeServesEveryClientAndAllSeeTheSame() throws Exception {
        environment.put("DSFM_CLIENT", "both");
        network.latency(5);
        start("n1", "n2", "n3");
        for (int i = 0; i < 30; i++) {
            write(ALL.get(i % 3), i % 5, i);
            assertThat(read(ALL.get((i + 1) % 3), i % 5)).isEqualTo(i);
        }
        ObjectNode wrong = ask("n2", "{'type':'cas','key':1,'from':-1,'to':7}");
        assertThat(wrong.path("code").asInt()).isEqualTo(22);
        assertThat(ask("n3", "{'type':'read','key':99}").path("code").asInt()).isEqualTo(20);
    }

    @Test
    void whatIsAskedOfAnIsolatedLeaderIsDoneOnceWhenItIsHealed() throws Exception {
        start("n1", "n2", "n3");
        write("n1", 1, 10);
        String old = awaitLeader(ALL);
        isolate(old);

        CompletableFuture<ObjectNode> cutOff = begin(old, "{'type':'write','key':2,'value':5}");
        CompletableFuture<ObjectNode> stale = begin(old, "{'type':'read','key':1}");
        String next = awaitLeader(others(old));
        write(others(old).get(0), 1, 11);
        write(others(old).get(1), 1, 12);
        assertThat(cutOff.getNow(null)).isNull();
        assertThat(stale.getNow(null))
                .as("a leader that lost its majority must not answer a read")
                .isNull();

        network.heal();
        assertThat(cutOff.get(PATIENCE_MILLIS, TimeUnit.MILLISECONDS)
                        .path("type")
                        .asText())
                .isEqualTo("write_ok");
        assertThat(stale.get(PATIENCE_MILLIS, TimeUnit.MILLISECONDS)
                        .path("value")
                        .asInt())
                .isEqualTo(12);
        assertThat(read(next, 2)).isEqualTo(5);
        assertThat(read(old, 1)).isEqualTo(12);
    }

    @Test
    void closedLinksStartAnElectionBeforeTheTimeout() throws Exception {
        start("n1");
        environment.put("DSFM_ELECTION_MIN_MS", "60000");
        start("n2", "n3");
        awaitLeader(List.of("n1"));
        eventually(() -> ALL.stream().allMatch(id -> term(id) == term("n1")));
        long term = term("n2");
        isolate("n1");
        others("n1").forEach(id -> nodes.get(id).closeLinks(List.of("n1")));

        eventually(() -> term("n2") > term);
    }

    @Test
    void withReadPhasesAnIsolatedLeaderGetsOnlyReadsAndAnswersNoneStale() throws Exception {
        environment.put("DSFM_READ_PHASES", "true");
        environment.put("DSFM_ELECTION_MIN_MS", "3000");
        start("n1", "n2", "n3");
        String old = awaitLeader(ALL);
        writeUntil(old, 1, "write_ok");
        writeUntil(old, 1, "only reads");
        for (int i = 0; i < 20; i++) {
            assertThat(read(old, 1)).isEqualTo(1);
        }
        isolate(old);
        writeUntil(others(old).get(0), 2, "write_ok");

        CompletableFuture<ObjectNode> cutOff = begin(old, "{'type':'read','key':1}");
        writeUntil(old, 3, "minority");
        network.heal();
        ObjectNode reply = cutOff.get(PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
        assertThat(reply.path("value").asInt(2)).as("%s", reply).isEqualTo(2);
    }

    private void writeUntil(String node, int value, String expected) throws TimeoutException {
        eventually(() -> attempt(node, "{'type':'write','key':1,'value':" + value + "}")
                .toString()
                .contains(expected));
    }

    private long term(String id) {
        return nodes.get(id).admin().status().join().getTerm();
    }

    @ParameterizedTest
    @ValueSource(strings = {"java", "api-port"})
    void whatHasNotEnteredTheLogByItsDeadlineIsDefinitelyUndoneAndTheRestIsNot(String client) throws Exception {
        environment.put("DSFM_CLIENT", client);
        start("n1", "n2", "n3");
        write("n1", 1, 10);
        write("n2", 1, 10);
        write("n3", 1, 10);
        String leader = awaitLeader(ALL);
        stop(others(leader).get(0));
        environment.put("DSFM_DEADLINE_MS", "1500");
        start(others(leader).get(0)); // with a deadline of its own
        String impatient = others(leader).get(0);
        // Its start may take longer than its deadline.
        eventually(() -> attempt(impatient, "{'type':'write','key':1,'value':20}")
                .path("type")
                .asText()
                .equals("write_ok"));
        isolate(impatient);

        // It was sent to the leader, and who knows whether it arrived.
        ObjectNode unknown = attempt(impatient, "{'type':'cas','key':1,'from':20,'to':21}");
        assertThat(unknown.path("type").asText()).isIn("error", ""); // no reply is indefinite too
        assertThat(unknown.path("code").asInt()).isIn(0, 13);
        eventually(() -> {
            ObjectNode read = attempt(impatient, "{'type':'read','key':1}");
            assertThat(read.isEmpty() || read.path("code").asInt() == 11)
                    .as("%s", read)
                    .isTrue();
            return !read.isEmpty();
        });
    }

    @Test
    void everyUpdateIsDoneExactlyOnceWhateverTheNetworkDoes() throws Exception {
        environment.put("DSFM_WORKLOAD", "pn-counter");
        environment.put("DSFM_DEADLINE_MS", "50000"); // an update may wait for two elections on a lossy network
        network.latency(10).faults(0.05, 0.1);
        start("n1", "n2", "n3");
        long sum = 0;
        List<CompletableFuture<ObjectNode>> replies = new ArrayList<>();
        for (int i = 1; i <= 150; i++) {
            replies.add(begin(ALL.get(i % 3), "{'type':'add','delta':" + i + "}"));
            sum += i;
            if (i == 75) {
                replies.get(0).get(PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
                String old = awaitLeader(ALL);
                isolate(old);
                awaitLeader(others(old));
                network.heal();
            }
        }
        for (CompletableFuture<ObjectNode> reply : replies) {
            assertThat(reply.get(PATIENCE_MILLIS, TimeUnit.MILLISECONDS)
                            .path("type")
                            .asText())
                    .isEqualTo("add_ok");
        }
        for (String id : ALL) {
            assertThat(ask(id, "{'type':'read'}").path("value").asLong()).isEqualTo(sum);
        }
    }

    @Test
    void aNodeThatWasCutOffForLongGetsASnapshotAndCanLead() throws Exception {
        start("n1", "n2", "n3");
        write("n1", 1, 0);
        String leader = awaitLeader(ALL);
        String late = others(leader).get(0);
        String third = others(leader).get(1);
        eventually(() -> nodes.get(late).isFitToLead());
        isolate(late);
        write(leader, 0, 315);
        // Timing decides which entries the snapshots cover, so no fixed number of writes is sure to compact the log.
        String large = "{'type':'write','key':%d,'value':'" + "x".repeat(60_000) + "'}";
        for (int i = 0;
                segments(leader).anyMatch(name -> name.startsWith("log_0-") || name.equals("log_inprogress_0"));
                i++) {
            assertThat(i).as("writes before the log is compacted").isLessThan(5_000);
            assertThat(ask(leader, large.formatted(1 + i % 6)).path("type").asText())
                    .isEqualTo("write_ok");
        }
        network.heal();
        stop(third); // from here on nothing is committed without the one that was cut off
        write(leader, 1, 1_000);
        stop(leader);
        start(third);
        assertThat(read(late, 1)).isEqualTo(1_000);
        assertThat(read(third, 0)).isEqualTo(315);
    }

    /** The files of a node's log, without those that it retains behind an untried snapshot. */
    private Stream<String> segments(String id) {
        try (Stream<Path> files = Files.walk(directory.resolve(id))) {
            return files
                    .filter(file -> file.resolveSibling("").endsWith("current"))
                    .map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith("log_"))
                    .toList()
                    .stream();
        } catch (IOException | UncheckedIOException e) {
            return Stream.of("log_0-changing-while-it-is-listed");
        }
    }

    @Test
    void theServiceLayerServesListsAndNothingElse() throws Exception {
        environment.put("DSFM_LAYER", "service");
        environment.remove("DSFM_WORKLOAD");
        start("n1", "n2", "n3");

        ObjectNode reply = ask(
                "n1", "{'type':'txn','txn':[['r',1,null],['append',1,7],['append',1,8],['append',10,9],['r',1,null]]}");

        assertThat(reply.at("/txn/0/2").isNull()).isTrue();
        assertThat(reply.at("/txn/4/2").toString()).isEqualTo("[7,8]");
        assertThat(ask("n2", "{'type':'write','key':1,'value':2}").path("code").asInt())
                .isEqualTo(10);
    }

    @Test
    void aNodeStartedAnewHasItsStateAndASessionOfItsOwn() throws Exception {
        start("n1", "n2", "n3");
        for (String id : ALL) {
            write(id, 1, 7);
        }
        ALL.forEach(this::stop);
        start("n1", "n2", "n3");
        for (String id : ALL) {
            assertThat(read(id, 1)).isEqualTo(7);
            write(id, 2, 8);
        }
    }

    @Test
    void aClockThatJumpsChangesNoResultEvenPastTheEndOfEverySession() throws Exception {
        start("n1", "n2", "n3");
        write("n1", 1, 1);
        nodes.values().forEach(node -> node.setClock(TimeUnit.HOURS.toMillis(5)));
        for (String id : ALL) {
            eventually(() -> writesOrLosesItsSession(id));
            write(id, 1, 3);
        }
        nodes.values().forEach(node -> node.setClock(-TimeUnit.HOURS.toMillis(45)));
        write("n2", 1, 4);
        assertThat(read("n3", 1)).isEqualTo(4);
    }

    /** The first request after the jump is the one that finds its session gone. */
    private boolean writesOrLosesItsSession(String id) {
        try {
            ObjectNode reply = ask(id, "{'type':'write','key':1,'value':2}");
            assertThat(reply.path("code").asInt(13)).isEqualTo(13);
            return reply.path("type").asText().equals("write_ok");
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void provisionalAndCoveredResultsAreServedToo() throws Exception {
        for (String release : List.of("covered", "local")) {
            environment.put("DSFM_RELEASE", release);
            environment.put("DSFM_VARIANTS", "both");
            for (String id : ALL) {
                start(id, directory.resolve(release + id));
            }
            write("n1", 1, 10);
            assertThat(read("n2", 1)).isEqualTo(10);
            ALL.forEach(this::stop);
        }
    }
}
