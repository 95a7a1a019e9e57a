package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.harness.process.Polling;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.LoggerFactory;

/** Two shards of {@link ShardedLedgerJars}, with one node each in this JVM. Shard 0 owns account 1, and shard 1 account 2. */
final class ShardedLedger implements AutoCloseable {

    static final List<Integer> SHARDS = List.of(0, 1);
    static final long OPENING_CENTS = 900;

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final Workspace workspace;
    private final Path jar;
    private final List<Integer> raftPorts = FreePorts.find(2);
    private final List<Integer> clientPorts = FreePorts.find(2);
    private final Map<Integer, DsfmNode> nodes = new HashMap<>();
    private final long[] balances = {OPENING_CENTS, OPENING_CENTS};
    private String groupPrefix = "ledger-";

    ShardedLedger(Workspace workspace, Path jar) {
        this.workspace = workspace;
        this.jar = jar;
    }

    /** Writes the map, and the file {@code SHARD.yaml} for the shard's next start. */
    void configure(int shard, List<String> engines, String settings) throws IOException {
        List<String> entries = SHARDS.stream()
                .map(each -> "{name: ledger-%d, group: %s, addresses: ['%s']}"
                        .formatted(each, groupPrefix + each, address(each)))
                .toList();
        workspace.write("shards.yaml", "shards: " + entries);
        List<String> variants = engines.stream().map(this::variant).toList();
        workspace.write(shard + ".yaml", """
                group: %1$s
                node: n1
                data-directory: data/%1$s
                application: ledger
                shards: shards.yaml
                deploy: on
                variants: %2$s
                members: [{node: n1, raft-address: '127.0.0.1:%3$d', client-address: '%4$s'}]
                %5$s
                """.formatted(
                        groupPrefix + shard, variants, raftPorts.get(shard), address(shard), settings));
    }

    private String variant(String engine) {
        String settings = engine.equals("disk") ? ", settings: {directory: '" + data().resolve("tables") + "'}" : "";
        return "{variant: %s, jar: '%s'%s}".formatted(engine, jar, settings);
    }

    /** The directory with all files of the nodes. */
    Path data() {
        return workspace.directory().resolve("data");
    }

    String address(int shard) {
        return "127.0.0.1:" + clientPorts.get(shard);
    }

    /** Stops the nodes and deletes their files. Later configurations have new group names. */
    void loseSite() throws IOException {
        close();
        FileTree.delete(data());
        groupPrefix = "restored-";
    }

    /** Starts or restarts a shard's node. */
    void start(int shard) throws Exception {
        stop(shard);
        NodeConfig config = NodeConfigReader.read(workspace.directory().resolve(shard + ".yaml"));
        nodes.put(shard, DsfmNode.start(config, new StateMachineCatalog(List.of())));
    }

    /** Restarts a node while no other one starts, and returns the log line that names the source of its state. */
    String restartAndReport(int shard) throws Exception {
        CompletableFuture<String> report = new CompletableFuture<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (event.getMessage().startsWith("restored the state")) {
                    report.complete(event.getFormattedMessage());
                }
            }
        };
        Logger logger = (Logger) LoggerFactory.getLogger("io.dsfm.ratis.node.snapshot");
        appender.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(appender);
        try {
            start(shard);
            return report.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        } finally {
            logger.detachAppender(appender);
            logger.setLevel(null);
        }
    }

    void stop(int shard) {
        DsfmNode node = nodes.remove(shard);
        if (node != null) {
            node.close();
        }
    }

    void openAccounts() {
        for (int shard : SHARDS) {
            run(shard, "submit Open '{\"id\": %d, \"cents\": %d}'".formatted(shard + 1, OPENING_CENTS));
        }
    }

    /** Pays from this shard's account to the other shard's. */
    void pay(int shard, long cents, String memo) {
        int other = 1 - shard;
        run(
                shard,
                "submit Transfer '{\"from\": %d, \"to\": %d, \"cents\": %d, \"memo\": \"%s\"}'"
                        .formatted(shard + 1, other + 1, cents, memo));
        balances[shard] -= cents;
        balances[other] += cents;
    }

    /** What the shard's account must hold once all payments have arrived. */
    long balance(int shard) {
        return balances[shard];
    }

    void awaitBalances() throws Exception {
        for (int shard : SHARDS) {
            String row = "\n%1$d,%1$d,%2$d,".formatted(shard + 1, balance(shard));
            await(
                    () -> attempt(shard, "table dump --format csv accounts"),
                    dump -> dump.out().contains(row));
        }
    }

    /** Runs a command on one shard, and requires success. */
    String run(int shard, String command) {
        return attempt(shard, command).requireSuccess();
    }

    InJvmCommand attempt(int shard, String command) {
        return InJvmCommand.in(workspace, command + " --deadline 2m --nodes " + address(shard));
    }

    InJvmCommand onAllShards(String command) {
        return InJvmCommand.in(workspace, command + " --deadline 2m --shards ./shards.yaml");
    }

    /** Waits for a value. A timeout shows the last one. */
    static <T> void await(Callable<T> read, Predicate<T> condition) throws Exception {
        if (!Polling.until(PATIENCE, 200, () -> condition.test(read.call()))) {
            assertThat(read.call()).matches(condition);
        }
    }

    @Override
    public void close() {
        SHARDS.forEach(this::stop);
    }
}
