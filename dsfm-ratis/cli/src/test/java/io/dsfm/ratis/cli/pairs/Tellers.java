package io.dsfm.ratis.cli.pairs;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.EnumValue;
import com.google.protobuf.Message;
import io.dsfm.ratis.cli.CommandRun;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.ratis.proto.Calls.OutboxRequest;
import io.dsfm.ratis.proto.Calls.Outcome;
import io.dsfm.ratis.proto.Calls.Pair;
import io.dsfm.ratis.proto.Calls.Pairs;
import io.dsfm.ratis.stored.directory.RestoredCalls;
import io.dsfm.service.runtime.HeapVariant;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.VariantSource;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Groups of {@link Teller} with one node each, in this JVM. A restored group has a new name, directory and ports. */
final class Tellers implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /** The group that serves a name today. */
    private record Home(String group, int raftPort, HostPort address) {
        static Home of(String group) {
            List<Integer> ports = FreePorts.find(2);
            return new Home(group, ports.get(0), new HostPort("127.0.0.1", ports.get(1)));
        }
    }

    /** Lets {@code dsfm restore} find the service. */
    public static final class Source implements VariantSource {
        @Override
        public List<StateMachineProvider> variants(ClassLoader loader) {
            return List.of(HeapVariant.of(Teller.class));
        }
    }

    private final Path folder;
    private final boolean areShards;
    private final Map<String, Home> homes = new TreeMap<>();
    private final Map<String, DsfmNode> nodes = new HashMap<>();

    /** The addresses that the next files have for a name, instead of the right one. */
    final Map<String, List<HostPort>> listed = new HashMap<>();

    /** Further lines for the next files. */
    String settings = "";

    Tellers(Path folder, boolean areShards, String... names) {
        this.folder = folder;
        this.areShards = areShards;
        Stream.of(names).forEach(name -> homes.put(name, Home.of(name)));
    }

    /** Starts or restarts the groups, with files that have everybody's current addresses. */
    void start(String... names) throws Exception {
        for (String name : names) {
            stop(name);
            StateMachineCatalog catalog = new StateMachineCatalog(List.of(HeapVariant.of(Teller.class)));
            nodes.put(name, DsfmNode.start(NodeConfigReader.read(config(name)), catalog));
        }
    }

    void stop(String name) {
        DsfmNode node = nodes.remove(name);
        if (node != null) {
            node.close();
        }
    }

    HostPort address(String name) {
        return homes.get(name).address();
    }

    /** Writes the shard map. */
    Path map() throws IOException {
        return Files.writeString(folder.resolve("shards.yaml"), "shards: " + groups());
    }

    /** Writes a node's file. */
    Path config(String name) throws IOException {
        Home home = homes.get(name);
        String text =
                """
                group: %1$s
                node: n1
                data-directory: %1$s
                application: teller
                variants: [heap]
                snapshots: {kept: 1}
                members: [{node: n1, raft-address: '127.0.0.1:%2$d', client-address: '%3$s'}]
                %4$s: %5$s
                """.formatted(home.group(), home.raftPort(), home.address(), areShards ? "shards" : "calls", groups());
        return Files.writeString(folder.resolve(name + ".yaml"), text + settings);
    }

    private List<String> groups() {
        List<String> entries = new ArrayList<>();
        homes.forEach((name, home) -> {
            List<String> quoted = listed.getOrDefault(name, List.of(home.address())).stream()
                    .map(address -> "'" + address + "'")
                    .toList();
            entries.add("{name: %s, group: %s%s}"
                    .formatted(name, home.group(), quoted.isEmpty() ? "" : ", addresses: " + quoted));
        });
        return entries;
    }

    void backUp(String name) throws IOException {
        run(0, "backup", backup(name), "--config=" + config(name));
    }

    private String backup(String name) {
        return folder.resolve(name + ".backup").toString();
    }

    /** Stops the group, and restores its backup under another name. Returns what the command has printed. */
    String restore(String name) throws IOException {
        return restore(name, backup(name));
    }

    /** Like {@link #restore(String)}, from another source. */
    String restore(String name, String source, String... options) throws IOException {
        stop(name);
        homes.put(name, Home.of(homes.get(name).group() + "-restored"));
        Path classes = folder.resolve("classes");
        Files.writeString(
                Files.createDirectories(classes.resolve("META-INF/services")).resolve(VariantSource.class.getName()),
                Source.class.getName());
        ClassLoader original = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {classes.toUri().toURL()}, original)) {
            Thread.currentThread().setContextClassLoader(loader);
            List<String> arguments = new ArrayList<>(List.of("restore", source, "--config=" + config(name)));
            arguments.addAll(List.of(options));
            return requireExit(0, CommandRun.of(arguments.toArray(String[]::new)))
                    .out();
        } finally {
            Thread.currentThread().setContextClassLoader(original);
        }
    }

    void pay(String from, String to, int... numbers) throws IOException {
        for (int number : numbers) {
            submit(
                    from,
                    "Pay",
                    EnumValue.newBuilder().setName(to).setNumber(number).build());
        }
    }

    /** Waits until a group's journal is exactly this. */
    void awaitJournal(String name, String expected) throws Exception {
        await(
                () -> EnumValue.parseFrom(submit(name, "Read", EnumValue.getDefaultInstance()))
                        .getName(),
                expected::equals);
    }

    ByteString submit(String name, String method, Message request) throws IOException {
        try (GroupClient client = connect(name)) {
            byte[] input = ServiceBytes.envelope(method, request.toByteString());
            Outcome outcome =
                    ServiceBytes.parse(client.submit(input).join().reply()).outcome();
            assertThat(outcome.getMessage()).isEmpty();
            return outcome.getResponse();
        }
    }

    Pairs pairs(String name) throws IOException {
        try (GroupClient client = connect(name)) {
            ByteString all = OutboxRequest.newBuilder().setAll(true).build().toByteString();
            byte[] answer = client.query(ServiceBytes.envelope("$Outbox", all)).join();
            return Pairs.parseFrom(ServiceBytes.parse(answer).body());
        }
    }

    /** Waits until a group has discarded the outcomes of all calls that it has received. */
    void awaitNoKeptReplies(String name) throws Exception {
        await(
                () -> pairs(name),
                pairs -> pairs.getPairsList().stream()
                        .flatMap(pair -> pair.getReceivedList().stream())
                        .allMatch(stream -> stream.getKeptReplies() == 0));
    }

    void awaitPair(String name, String peer, Predicate<Pair> condition) throws Exception {
        await(
                () -> pairs(name),
                pairs -> pairs.getPairsList().stream()
                        .anyMatch(pair -> pair.getPeer().equals(peer) && condition.test(pair)));
    }

    void awaitWarning(String name, String text) throws Exception {
        try (NodeClient node = NodeClient.connect(address(name), homes.get(name).group(), PATIENCE)) {
            await(() -> node.status().join().getWarningsList().toString(), warnings -> warnings.contains(text));
        }
    }

    Path restoredCalls(String name) {
        return new RestoredCalls(folder.resolve(homes.get(name).group())).file();
    }

    void awaitStopped(String one, String other) throws Exception {
        awaitPair(one, other, pair -> !pair.getStopped().isEmpty());
        awaitPair(other, one, pair -> !pair.getStopped().isEmpty());
    }

    private GroupClient connect(String name) {
        return GroupClient.connect(
                ClientOptions.builder(List.of(address(name))).deadline(PATIENCE).build());
    }

    /** Runs a command with a generous deadline. */
    static CommandRun run(String... command) {
        return CommandRun.of(
                Stream.concat(Stream.of(command), Stream.of("--deadline=2m")).toArray(String[]::new));
    }

    static CommandRun run(int exitCode, String... command) {
        return requireExit(exitCode, run(command));
    }

    private static CommandRun requireExit(int exitCode, CommandRun run) {
        assertThat(run.exitCode()).as(run.out() + run.err()).isEqualTo(exitCode);
        return run;
    }

    static <T> T await(Callable<T> read, Predicate<T> condition) throws Exception {
        long startNanos = System.nanoTime();
        while (true) {
            T value = read.call();
            if (condition.test(value)) {
                return value;
            }
            assertThat(System.nanoTime() - startNanos).as("still: %s", value).isLessThan(PATIENCE.toNanos());
            Thread.sleep(50);
        }
    }

    @Override
    public void close() {
        nodes.values().forEach(DsfmNode::close);
    }
}
