import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Release;
import io.dsfm.ratis.cluster.ClusterOptions;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.cluster.WarmUpMode;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.ProcessOptions;
import io.dsfm.ratis.harness.load.LoadClock;
import io.dsfm.ratis.harness.load.LoadGenerator;
import io.dsfm.ratis.harness.load.Measurement;
import io.dsfm.ratis.harness.load.Sender;
import io.dsfm.ratis.proto.InstanceStatus;
import io.dsfm.sample.matching.flow.GeneratedFlow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** Measures pairs of out-of-process instances against each instance alone, on one node at {@code local}. */
record Race(Path scratch, Duration time, int perSecond) {

    private static final String VARIANT = "tree"; // allocates, unlike the ladder
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int WINDOW = 16_384;

    public static void main(String[] arguments) throws Exception {
        Duration time = Duration.ofSeconds(Long.parseLong(arguments[2]));
        Race race = new Race(Path.of(arguments[0]), time, Integer.parseInt(arguments[3]));
        Path cache = race.scratch.resolve("engine.aot");
        System.out.println("instances  phase     p50 ms   p99 ms  p99.9 ms  first output");
        race.run(List.of(instance("training", "-XX:+UseG1GC", "-XX:AOTCacheOutput=" + cache)), 0);

        // -Xshare keeps the node's cache from an instance, and AOTMode=on makes an unusable cache an error.
        InstanceProfile jit = instance("jit", "-XX:+UseG1GC", "-Xshare:auto");
        InstanceProfile aot = instance("aot", "-XX:+UseG1GC", "-XX:AOTMode=on", "-XX:AOTCache=" + cache);
        InstanceProfile zgc = instance("zgc", "-XX:+UseZGC", "-Xshare:auto");
        for (int round = 1; round <= Integer.parseInt(arguments[1]); round++) {
            for (var instances : List.of(List.of(jit), List.of(aot), List.of(jit, aot), List.of(zgc), List.of(jit, zgc))) {
                race.run(round % 2 == 1 ? instances : instances.reversed(), round); // the position may decide a race
            }
        }
    }

    private static InstanceProfile instance(String name, String... flags) {
        // The small heap makes collections frequent enough for a short measurement.
        String[] all = Stream.concat(Stream.of("-Xmx64m"), Stream.of(flags)).toArray(String[]::new);
        return InstanceProfile.of(VARIANT).named(name).in(ProcessOptions.of(all));
    }

    private void run(List<InstanceProfile> instances, long seed) throws Exception {
        Path directory = Files.createTempDirectory(scratch, "group");
        ClusterOptions options = ClusterOptions.of("matching-engine", directory, List.of(List.of(VARIANT)))
                .withConfiguration(config -> config.with(NodeConfig.Release.LOCAL).withInstances(instances));
        String title = instances.stream().map(InstanceProfile::name).collect(Collectors.joining("+"));
        try (LocalCluster cluster = LocalCluster.start(options, WarmUpMode.FIRST)) {
            NodeProcess node = cluster.awaitLeader(TIMEOUT);
            try (GroupClient client = GroupClient.connect(
                    new ClientOptions(cluster.clientAddresses(), options.group(), 1, WINDOW, TIMEOUT))) {
                client.ready().join();
                GeneratedFlow orders = new GeneratedFlow(seed, Long.MAX_VALUE);
                Sender sender = () -> client.submit(orders.next(), Release.LOCAL).released();
                LoadGenerator load = new LoadGenerator(sender, TIMEOUT, 1, LoadClock.SYSTEM);
                measure(title, "cold", node, load);
                load.openLoop(perSecond, WINDOW, time.multipliedBy(2));
                measure(title, "warm", node, load);
            }
            // A node that stops kills its instances. An orphan exits by itself, and so writes its cache.
            ProcessHandle process = ProcessHandle.of(node.pid()).orElseThrow();
            List<ProcessHandle> hosts = process.children().toList();
            process.destroyForcibly();
            for (ProcessHandle host : hosts) {
                host.onExit().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            }
        }
    }

    private void measure(String title, String phase, NodeProcess node, LoadGenerator load) throws InterruptedException {
        List<InstanceStatus> before = node.status().orElseThrow().getInstancesList();
        Measurement measured = load.openLoop(perSecond, WINDOW, time);
        List<InstanceStatus> after = node.status().orElseThrow().getInstancesList();
        System.out.printf("%-10s %-5s  ", title, phase);
        DoubleStream.of(50, 99, 99.9)
                .forEach(rank -> System.out.printf("%9.2f", measured.latencies().getValueAtPercentile(rank) / 1e6));
        for (int i = 0; i < after.size(); i++) {
            long wins = after.get(i).getWins() - before.get(i).getWins();
            System.out.printf("   %s %.0f%%", after.get(i).getName(), 100.0 * wins / measured.sent());
        }
        System.out.println(measured.isSustained() ? "" : "   (not sustained)");
    }
}
