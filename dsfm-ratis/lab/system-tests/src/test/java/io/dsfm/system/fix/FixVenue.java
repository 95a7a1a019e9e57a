package io.dsfm.system.fix;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.ResultStream;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.cluster.Certificates;
import io.dsfm.ratis.cluster.ClusterOptions;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.Permission;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.stream.StreamResult;
import io.dsfm.ratis.tls.ClientTls;
import io.dsfm.sample.matching.domain.AddSymbol;
import io.dsfm.sample.matching.domain.Answer;
import io.dsfm.sample.matching.domain.Cancel;
import io.dsfm.sample.matching.domain.Command;
import io.dsfm.sample.matching.domain.Query;
import io.dsfm.sample.matching.domain.Reply;
import io.dsfm.sample.matching.fix.FixGateway;
import io.dsfm.sample.matching.orderentry.EntryInput;
import io.dsfm.sample.matching.orderentry.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Three node processes with the matching engine, and the FIX gateway in a fourth. */
final class FixVenue implements AutoCloseable {

    static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final String GROUP = "local";
    private static final String DOMAIN = ".traders.example.org";
    private static final List<Permission> PERMISSIONS = List.of(
            new Permission("gateway", Set.of(Right.SUBMIT, Right.QUERY)),
            Permission.delegate("gateway", List.of("*" + DOMAIN)),
            new Permission("spare", Set.of(Right.SUBMIT, Right.QUERY)),
            Permission.delegate("spare", List.of("*" + DOMAIN)),
            new Permission("*" + DOMAIN, Set.of(Right.SUBMIT, Right.QUERY)));

    /** A gateway's process, and the file with its output. */
    record Gateway(Process process, Path log) {

        String output() throws IOException {
            return new String(Files.readAllBytes(log), UTF_8);
        }

        int awaitExit() throws Exception {
            assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .as(output())
                    .isTrue();
            return process.exitValue();
        }

        void awaitOutput(String text) throws Exception {
            awaitOutputAfter("", text);
        }

        /** Waits until the text follows the last occurrence of the earlier one, which may be empty. */
        void awaitOutputAfter(String earlier, String text) throws Exception {
            while (!follows(output(), earlier, text)) {
                assertThat(process.waitFor(20, TimeUnit.MILLISECONDS))
                        .as("the gateway has exited: %s", output())
                        .isFalse();
            }
        }

        private static boolean follows(String output, String earlier, String text) {
            int start = earlier.isEmpty() ? 0 : output.lastIndexOf(earlier);
            return start >= 0 && output.indexOf(text, start) >= 0;
        }

        void signal(String name) throws Exception {
            assertThat(new ProcessBuilder("bash", "-c", "kill -" + name + " " + process.pid())
                            .start()
                            .waitFor())
                    .isZero();
        }

        void stop() throws Exception {
            process.destroy();
            assertThat(awaitExit()).isZero();
        }

        void kill() {
            process.destroyForcibly().onExit().join();
        }
    }

    final LocalCluster cluster;
    final int port = FreePorts.find(1).get(0);
    final Path settings;

    private final Path directory;
    private final ClientTls operatorTls;
    private final List<Gateway> started = new ArrayList<>();
    private GroupClient operator;
    private Gateway gateway;

    /** The symbols are S1, S2 and so on. A trader has cancel-on-disconnect if its name starts with "cod". It has no permission if it starts with "barred". */
    FixVenue(Path directory, List<String> traders, int symbols, String tickSize) throws Exception {
        this.directory = directory;
        Certificates certificates = Certificates.in(directory.resolve("tls"));
        certificates.client("gateway");
        certificates.client("spare");
        Map<String, NodeConfig.Tls> tls = new HashMap<>();
        for (String node : List.of("n1", "n2", "n3")) {
            tls.put(
                    node,
                    certificates
                            .node(GROUP, node, NodeConfig.ClientCertificates.REQUIRED)
                            .with(PERMISSIONS));
        }
        List<List<String>> variants = List.of(List.of("tree"), List.of("tree"), List.of("ladder"));
        cluster = LocalCluster.start(ClusterOptions.of("matching-engine", directory.resolve("cluster"), variants)
                .withHeapMegabytes(256)
                .withConfiguration(config -> config.with(tls.get(config.node()))));
        cluster.awaitReady(TIMEOUT);
        operatorTls = ClientTls.of(cluster.node("n1").config(), "n1");
        operator = connectOperator();
        List<String> instruments = new ArrayList<>();
        for (int id = 1; id <= symbols; id++) {
            operate(new AddSymbol(id, "S" + id));
            instruments.add("S" + id + ":" + id + ":" + tickSize);
        }
        StringBuilder text = new StringBuilder(defaults(certificates, instruments));
        for (String trader : traders) {
            text.append(session(trader));
        }
        settings = Files.writeString(directory.resolve("gateway.cfg"), text);
    }

    private GroupClient connectOperator() {
        return GroupClient.connect(ClientOptions.builder(cluster.clientAddresses())
                .deadline(TIMEOUT)
                .tls(operatorTls)
                .build());
    }

    /** The operator's session ends if the group loses its results. */
    void reconnectOperator() {
        operator.close();
        operator = connectOperator();
    }

    private String defaults(Certificates certificates, List<String> instruments) {
        return """
                [DEFAULT]
                BeginString=FIX.4.4
                SenderCompID=VENUE
                JournalDirectory=journal
                SocketAcceptPort=%d
                Symbols=%s
                DsfmNodes=%s
                DsfmTrust=%s
                DsfmCertificate=%s
                DsfmKey=%s
                """.formatted(
                        port,
                        String.join(",", instruments),
                        cluster.clientAddresses().stream().map(Object::toString).collect(Collectors.joining(",")),
                        certificates.trust(),
                        certificates.certificate("gateway"),
                        certificates.key("gateway"));
    }

    static String session(String trader) throws NoSuchAlgorithmException {
        byte[] hash =
                MessageDigest.getInstance("SHA-256").digest(password(trader).getBytes(UTF_8));
        return """
                [SESSION]
                TargetCompID=%s
                Caller=%s
                PasswordSha256=%s
                CancelOnDisconnect=%s
                """.formatted(
                        trader, caller(trader), HexFormat.of().formatHex(hash), trader.startsWith("cod") ? "Y" : "N");
    }

    static String caller(String trader) {
        return trader.startsWith("barred") ? trader : trader + DOMAIN;
    }

    static String password(String trader) {
        return "password-of-" + trader;
    }

    Path gatewayDirectory() {
        return directory.resolve("journal");
    }

    /** Returns the settings of a gateway with another directory and port. */
    Path standby(String name, int standbyPort) throws IOException {
        String text = Files.readString(settings)
                .replace("JournalDirectory=journal", "JournalDirectory=" + name)
                .replace("SocketAcceptPort=" + port, "SocketAcceptPort=" + standbyPort);
        return Files.writeString(directory.resolve(name + ".cfg"), text);
    }

    /** Makes a standby the gateway of this venue, once it has taken over. */
    void promote(Gateway standby) throws Exception {
        standby.awaitOutput("accepts logons");
        gateway = standby;
    }

    static void delete(Path tree) throws IOException {
        try (Stream<Path> files = Files.walk(tree)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    Gateway gateway() {
        return gateway;
    }

    int gatewaysStarted() {
        return started.size();
    }

    boolean isGatewayAlive() {
        return gateway != null && gateway.process().isAlive();
    }

    void startGateway() throws Exception {
        startGateway(settings);
    }

    /** The wrapper is a command that runs its arguments. */
    void startGateway(Path settingsFile, String... wrapper) throws Exception {
        gateway = launch(settingsFile, wrapper);
        gateway.awaitOutput("accepts logons");
    }

    Gateway launch(Path settingsFile, String... wrapper) throws IOException {
        return launch(System.getProperty("java.class.path"), settingsFile, wrapper);
    }

    Gateway launch(String classPath, Path settingsFile, String... wrapper) throws IOException {
        Path log = directory.resolve("gateway-" + started.size() + ".log");
        List<String> command = new ArrayList<>(List.of(wrapper));
        command.addAll(List.of(
                System.getProperty("java.home") + "/bin/java",
                "-Xmx512m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Ddsfm.log.level=WARN", // or it would log every message
                "-cp",
                classPath,
                FixGateway.class.getName(),
                settingsFile.toString()));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        started.add(new Gateway(process, log));
        return started.get(started.size() - 1);
    }

    void operate(Command command) {
        Result result = operator.submit(command.encode()).join();
        assertThat(Reply.decode(ByteBuffer.wrap(result.reply())).isAccepted())
                .as("%s", command)
                .isTrue();
    }

    void bar(String trader, boolean isBarred) {
        Result result = operator.submit(new EntryInput.Bar(caller(trader), isBarred).encode())
                .join();
        assertThat(Outcome.decode(ByteBuffer.wrap(result.reply())).isDone()).isTrue();
    }

    long traderId(String trader) {
        byte[] answer =
                operator.query(new Query.Trader(caller(trader)).encode()).join();
        return ((Answer.Trader) Answer.decode(ByteBuffer.wrap(answer))).traderId();
    }

    /** Returns the complete result stream up to now. */
    List<StreamResult> results() throws InterruptedException {
        long end = operator.submit(new Cancel(0, 0).encode()).join().sequence();
        List<StreamResult> results = new ArrayList<>();
        try (ResultStream stream = ResultStream.open(StreamOptions.builder(cluster.clientAddresses())
                .from(1)
                .tls(operatorTls)
                .build())) {
            for (StreamResult result = stream.take(); result.sequence() < end; result = stream.take()) {
                results.add(result);
            }
        }
        return results;
    }

    @Override
    public void close() {
        started.forEach(Gateway::kill);
        operator.close();
        cluster.close();
    }
}
