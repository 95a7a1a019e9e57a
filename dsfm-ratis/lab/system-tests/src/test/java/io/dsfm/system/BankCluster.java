package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NamedGroup;
import io.dsfm.ratis.config.ShardMap;
import io.dsfm.ratis.harness.process.Polling;
import io.dsfm.ratis.proto.Status;
import io.dsfm.system.MachineNetwork.Port;
import io.dsfm.system.Workspace.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Three processes, each with a node of every shard of the bank. Each shard prefers another machine as its leader. */
final class BankCluster implements AutoCloseable {

    static final List<String> SHARDS = List.of("bank-0", "bank-1", "bank-2");
    /** Also the names of their nodes. */
    static final List<String> MACHINES = List.of("n1", "n2", "n3");

    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
    private static final String CONFIG = """
            group: %1$s
            data-directory: data/%1$s/${node}
            application: bank
            variants: [heap]
            shards: shards.yaml
            deploy: on
            listen: {host: 127.0.0.1, tunnels: off} # a tunnel would get around a partition
            api: 127.0.0.1:%2$d
            leader-return-delay: 200ms
            timeouts: {election-min: 600ms, election-max: 1200ms}
            snapshots: {kept: 1}
            sessions: {timeout: 5s}
            idempotency: {retention: 7s}
            stream: {memory-results: 16, disk-bytes: 0B}
            members:
            %3$s
            """;

    private final Workspace workspace;
    private final Path jar;
    private final List<Port> ports = new ArrayList<>();
    private final Map<String, List<Integer>> apiPorts = new HashMap<>();
    private final Map<String, Program> processes = new ConcurrentHashMap<>();
    private final ShardMap map;
    private final MachineNetwork network;

    BankCluster(Workspace workspace, Path jar) throws IOException, InterruptedException {
        this.workspace = workspace;
        this.jar = jar;
        Installation.linkInto(workspace.directory());
        for (String shard : SHARDS) {
            apiPorts.put(shard, FreePorts.find(MACHINES.size()));
            for (String machine : MACHINES) {
                ports.add(new Port(shard, machine, true, Workspace.freePort()));
                ports.add(new Port(shard, machine, false, Workspace.freePort()));
            }
        }
        network = new MachineNetwork(MACHINES, ports);
        map = new ShardMap(SHARDS.stream()
                .map(shard -> new NamedGroup(shard, addresses(shard)))
                .toList());
        workspace.write("shards.yaml", map.toYaml());
        for (String machine : MACHINES) {
            workspace.write(machine + ".hosts", network.hostsFile(machine));
            for (String shard : SHARDS) {
                int apiPort = apiPorts.get(shard).get(MACHINES.indexOf(machine));
                workspace.write(configFile(shard, machine), CONFIG.formatted(shard, apiPort, members(shard)));
            }
        }
    }

    private static String configFile(String shard, String machine) {
        return shard + "-" + machine + ".yaml";
    }

    private String members(String shard) {
        return MACHINES.stream()
                .map(machine -> "  - {node: %s, raft-address: '%s', client-address: '%s', leader-priority: %d}"
                        .formatted(
                                machine,
                                address(shard, machine, true),
                                address(shard, machine, false),
                                machine.equals(preferredLeader(shard)) ? 1 : 0))
                .collect(Collectors.joining("\n"));
    }

    static String preferredLeader(String shard) {
        return MACHINES.get(SHARDS.indexOf(shard));
    }

    private HostPort address(String shard, String machine, boolean isRaft) {
        return ports.stream()
                .filter(port -> port.shard().equals(shard) && port.machine().equals(machine) && port.isRaft() == isRaft)
                .map(port -> new HostPort(MachineNetwork.HOST, port.number()))
                .findFirst()
                .orElseThrow();
    }

    List<HostPort> addresses(String shard) {
        return MACHINES.stream().map(machine -> address(shard, machine, false)).toList();
    }

    ClientOptions.Builder clientOptions(String shard) {
        return ClientOptions.builder(addresses(shard)).group(shard);
    }

    List<Integer> apiPorts(String shard) {
        return apiPorts.get(shard);
    }

    ShardMap map() {
        return map;
    }

    MachineNetwork network() {
        return network;
    }

    /** Starts a machine's process without waiting for it. */
    void start(String machine) throws IOException {
        Map<String, String> environment = new HashMap<>(Installation.ENVIRONMENT);
        environment.put("DSFM_CLASSPATH", jar.toString());
        environment.merge(
                "DSFM_JAVA_OPTS", " -XX:MetaspaceSize=128m -Djdk.net.hosts.file=" + machine + ".hosts", String::concat);
        List<String> command = new ArrayList<>(List.of("./dsfm", "node", "--no-warm-up", "--node", machine));
        SHARDS.forEach(shard -> command.addAll(List.of("--config", configFile(shard, machine))));
        network.setUp(machine, true);
        processes.put(machine, workspace.start(environment, command.toArray(String[]::new)));
    }

    /** Sends SIGKILL, waits for the exit, and prints the machine's log to the test's output. */
    void kill(String machine) throws IOException {
        network.setUp(machine, false);
        Program process = processes.remove(machine);
        process.close();
        System.out.println(process.output());
    }

    /** Waits until every node runs and has caught up. */
    void awaitReady() throws Exception {
        for (String shard : SHARDS) {
            for (String machine : MACHINES) {
                await(shard + " is ready on " + machine, () -> tests(shard, machine, Status::getReady));
            }
        }
    }

    boolean leads(String shard, String machine) {
        return tests(shard, machine, Status::getLeaderReady);
    }

    String awaitLeader(String shard) throws Exception {
        List<String> leaders = new ArrayList<>();
        await(
                shard + " has a leader",
                () -> leaders.addAll(MACHINES.stream()
                        .filter(machine -> leads(shard, machine))
                        .toList()));
        return leaders.get(0);
    }

    /** Makes every node of the shard take a snapshot, which lets it drop the log before. */
    void snapshot(String shard) throws Exception {
        for (String machine : MACHINES) {
            await(
                    shard + " has a snapshot on " + machine,
                    () -> ask(shard, machine, node -> node.snapshot().thenApply(taken -> true)));
        }
    }

    private boolean tests(String shard, String machine, Function<Status, Boolean> condition) {
        return ask(shard, machine, node -> node.status().thenApply(condition));
    }

    /** Returns a node's answer, or false if the request fails. */
    private boolean ask(String shard, String machine, Function<NodeClient, CompletableFuture<Boolean>> request) {
        try (NodeClient node = NodeClient.connect(address(shard, machine, false), shard, REQUEST_TIMEOUT)) {
            return request.apply(node).join();
        } catch (GroupClientException | CompletionException e) {
            return false;
        }
    }

    /** Runs a command on all shards, and returns its output. */
    String dsfm(String... arguments) throws IOException, InterruptedException {
        String[] command = Stream.of(
                        List.of("./dsfm"), List.of(arguments), List.of("--shards", "shards.yaml", "--deadline", "2m"))
                .flatMap(List::stream)
                .toArray(String[]::new);
        Program program = workspace.start(Installation.ENVIRONMENT, command);
        program.process().waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS); // in addition, since nine nodes check a jar
        String output = program.finish();
        System.out.println("$ " + String.join(" ", command) + "\n" + output);
        return output;
    }

    void await(String what, Callable<Boolean> condition) throws Exception {
        boolean holds = Polling.until(PATIENCE, 100, () -> {
            processes.forEach((machine, program) -> assertThat(program.process().isAlive())
                    .as("%s is running", machine)
                    .isTrue());
            return condition.call();
        });
        assertThat(holds).as("gave up waiting until %s", what).isTrue();
    }

    @Override
    public void close() throws IOException {
        try (network) {
            for (String machine : processes.keySet()) {
                kill(machine);
            }
        }
    }
}
