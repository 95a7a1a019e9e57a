package io.dsfm.system;

import static io.dsfm.system.Workspace.entries;
import static io.dsfm.system.Workspace.freePort;
import static io.dsfm.system.Workspace.older;
import static io.dsfm.system.Workspace.path;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.stub.BlockingClientCall;
import io.micrometer.common.KeyValue;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The published client, node, API port and command line work inside a program that has other versions of their libraries. */
final class ShadedJarsIT {

    private static final String ON_MODULE_PATH = """
            package program;

            import io.dsfm.ratis.client.*;
            import io.dsfm.ratis.config.*;

            public final class Program {
                public static void main(String[] arguments) throws Exception {
                    var map = ShardMap.of(new NamedGroup("only", java.util.List.of(HostPort.parse(arguments[0]))));
                    try (ShardedClient shards = ShardedClient.connect(map)) {
                        System.out.println(shards.submit(new byte[1]).handle((result, failure) -> "" + failure).get());
                    }
                    System.out.println(io.dsfm.ratis.proto.Status.newBuilder().setTerm(7).build().toString());
                    var options = ClientOptions.builder(arguments[0]).deadline(java.time.Duration.ofMillis(300)).build();
                    try (GroupClient client = GroupClient.connect(options)) {
                        String outcome = "lastFailure=none";
                        // A cold JVM may reach the deadline before its first connection attempt ends.
                        for (int i = 0; i < 100 && outcome.contains("lastFailure=none"); i++) {
                            outcome = client.submit(new byte[1]).handle((result, failure) -> "" + failure).get();
                        }
                        System.out.println(outcome);
                    }
                }
            }
            """;

    private static final String EMBEDDING = """
            import io.dsfm.ratis.client.*;
            import io.dsfm.ratis.cluster.*;
            import io.dsfm.ratis.config.*;
            import io.dsfm.ratis.node.*;
            import io.dsfm.statemachine.*;
            import java.io.*;
            import java.net.URI;
            import java.nio.ByteBuffer;
            import java.nio.file.*;
            import java.time.Duration;
            import java.util.List;

            public final class Program implements StateMachineProvider, StateMachine {
                public String application() { return "echo"; }
                public String variant() { return "plain"; }
                public int specificationVersion() { return 1; }
                public StateMachine create() { return new Program(); }
                public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
                    outputs.reply(com.google.protobuf.Any.class.getSuperclass().getSimpleName().getBytes());
                }
                public byte[] query(ByteBuffer query) { return new byte[0]; }
                public void writeSnapshot(OutputStream out) {}
                public void restoreSnapshot(InputStream in) {}
                public long digest() { return 0; }

                static void submit(String where, ClientOptions.Builder options) {
                    try (GroupClient client = GroupClient.connect(options.deadline(Duration.ofMinutes(2)).build())) {
                        System.out.println(where + ": " + new String(client.submit(new byte[1]).join().reply()));
                    }
                }

                static String get(String url) throws IOException {
                    try (InputStream in = URI.create(url).toURL().openStream()) {
                        return new String(in.readAllBytes());
                    }
                }

                public static void main(String[] arguments) throws Exception {
                    try (DsfmNode node = DsfmNode.start(NodeConfigReader.read(Path.of("n1.yaml")), StateMachineCatalog.load())) {
                        submit("embedded", ClientOptions.builder(arguments[0]));
                        System.out.println(get(arguments[1] + "/metrics") + get(arguments[1] + "/uplot.js").length());
                    }
                    System.out.println(io.dsfm.ratis.wire.SocketTransport.INSTANCE.clientChannel());
                    var variants = List.of(List.of("plain"), List.of("plain"));
                    try (LocalCluster cluster = LocalCluster.start(ClusterOptions.of("echo", Path.of("cluster"), variants))) {
                        submit("cluster", ClientOptions.builder(cluster.clientAddresses()));
                        Files.copy(cluster.awaitLeader(Duration.ofMinutes(1)).logFile(), Path.of("leader.log"));
                    }
                }
            }
            """;

    /** Serves the ledger until its standard input ends, and then exits only if no thread is left. */
    private static final String WITH_API_PORT = """
            import io.dsfm.ratis.embedded.EmbeddedNode;

            public final class Program {
                public static void main(String[] arguments) throws Exception {
                    try (EmbeddedNode node = EmbeddedNode.builder()
                            .group("ledger")
                            .dataDirectory(java.nio.file.Path.of("data"))
                            .member("n1", arguments[0], arguments[1])
                            .set("api.address", arguments[2])
                            .set("application", "ledger")
                            .set("variants[0].variant", "heap")
                            .set("variants[0].jar", arguments[3])
                            .start()) {
                        node.awaitReady(java.time.Duration.ofMinutes(2));
                        // As Spring does for a bean. It fails if a signature names Micrometer, which this program lacks.
                        for (Class<?> type : java.util.List.of(EmbeddedNode.class, EmbeddedNode.builder().getClass())) {
                            type.getDeclaredMethods();
                            type.getDeclaredFields();
                            type.getDeclaredConstructors();
                        }
                        System.out.println("ready: " + node.status());
                        System.in.read();
                    }
                }
            }
            """;

    private static final String WITH_MICROMETER = """
            import io.dsfm.ratis.embedded.*;
            import io.micrometer.core.instrument.simple.SimpleMeterRegistry;

            public final class Program {
                public static void main(String[] arguments) throws Exception {
                    var registry = new SimpleMeterRegistry();
                    try (EmbeddedNode node = EmbeddedNode.builder()
                            .group("ledger")
                            .dataDirectory(java.nio.file.Path.of("data"))
                            .member("n1", arguments[0], arguments[1])
                            .set("application", "ledger")
                            .set("variants[0].variant", "heap")
                            .set("variants[0].jar", arguments[2])
                            .start()) {
                        node.awaitReady(java.time.Duration.ofMinutes(2));
                        new MicrometerMetrics(node).bindTo(registry);
                        System.out.println(registry.getMetersAsString());
                    }
                    System.out.println("left: " + registry.getMeters());
                }
            }
            """;

    private Workspace workspace;
    private Path api;
    private Path client;
    private Path node;
    private Path cli;
    private Path port;

    @BeforeEach
    void findJars(@TempDir Path directory) throws IOException {
        workspace = new Workspace(directory);
        api = Workspace.jars(Workspace.LIB, "dsfm-statemachine-api.*").get(0);
        client = MavenProject.shadedJar("client");
        node = MavenProject.shadedJar("node");
        cli = MavenProject.shadedJar("cli");
        port = MavenProject.shadedJar("api-port");
    }

    @Test
    void holdEveryClassOnceAndUnderDsfmsName() throws IOException {
        List<String> classes = new ArrayList<>();
        for (Path jar : List.of(client, node, port, cli)) {
            List<String> entries = entries(jar);
            assertThat(entries).contains("META-INF/LICENSE", "META-INF/THIRD-PARTY.txt");
            assertThat(entries.stream().filter(name -> name.matches("META-INF/(services|native)/.+")))
                    .allMatch(name -> name.matches(".*/(lib)?io.dsfm.*"));
            entries.stream()
                    .filter(name ->
                            !name.endsWith("/") && !name.startsWith("META-INF/") && !name.equals("module-info.class"))
                    .forEach(classes::add);
        }
        assertThat(classes.stream().filter(name -> !name.matches("(io/dsfm/|dsfm-).*")))
                .isEmpty();
        assertThat(classes)
                .as("a program has its own copy")
                .noneMatch(name -> name.matches("io/dsfm/(service|ratis/api/v1)/.*"));
        assertThat(classes.stream().distinct().count()).isEqualTo(classes.size());
    }

    /** Fails if a module gains a library that its shaded jar does not include. */
    @Test
    void lackNothingThatDsfmUses() {
        assertThat(missing("io\\.dsfm\\.ratis\\..*", node, port, cli))
                .as("only OpenTelemetry and Micrometer, which a program may bring")
                .isNotEmpty()
                .allMatch(
                        line -> line.matches(" +io\\.dsfm\\.ratis\\.api\\.tracing\\..*-> io\\.opentelemetry\\..*")
                                || line.matches(
                                        " +io\\.dsfm\\.ratis\\.embedded\\.(MicrometerMetrics|MeterPublisher).*-> io\\.micrometer\\..*"));
    }

    /** They are compiled against the unshaded client, so they must not use its Netty or Protobuf types. */
    @Test
    void theExportLibrariesWorkWithTheShadedClient() throws IOException {
        List<Path> libraries = Workspace.jars(Workspace.LIB.resolve("export"), "dsfm-export(-kafka)?-[0-9].*");

        assertThat(libraries).hasSize(2);
        assertThat(missing("io\\.dsfm\\.export\\..*", libraries.toArray(Path[]::new)))
                .isNotEmpty()
                .allMatch(
                        line -> line.matches(".*-> org\\.(slf4j|apache\\.kafka)\\..*")
                                // A worker runs beside dsfm-service, and handles the application's own messages.
                                || line.matches(
                                        " +io\\.dsfm\\.export\\.worker\\..*-> (io\\.dsfm\\.service\\.|com\\.google\\.protobuf\\.(Message|Descriptors)).*"));
    }

    /** Returns what the matching classes of the jars need, and neither they nor the shaded client have. */
    private List<String> missing(String classes, Path... jars) {
        StringWriter missing = new StringWriter();
        PrintWriter out = new PrintWriter(missing);
        List<String> arguments =
                new ArrayList<>(List.of("--missing-deps", "-include", classes, "-cp", path(api, client)));
        List.of(jars).forEach(jar -> arguments.add(jar.toString()));
        ToolProvider.findFirst("jdeps").orElseThrow().run(out, out, arguments.toArray(String[]::new));
        return missing.toString()
                .lines()
                .filter(line -> line.startsWith(" ") && !line.contains("org.jspecify"))
                .toList();
    }

    @Test
    void theClientIsAModuleThatNeedsOnlyTheApi() throws Exception {
        Path classes = workspace.compile(
                "-p",
                path(api, client),
                workspace.write("module-info.java", "module program { requires io.dsfm.client; }"),
                workspace.write("program/Program.java", ON_MODULE_PATH));

        assertThat(workspace.java(
                        "-p", path(classes, api, client), "-m", "program/program.Program", "127.0.0.1:" + freePort()))
                .contains("term: 7", "malformed call", "RefusedException", "connection refused")
                .doesNotContain("SLF4J");
    }

    @Test
    void theCommandLineCreatesAServiceWithTheShadedClient() throws Exception {
        workspace.java("-cp", path(api, client, node, cli), "io.dsfm.ratis.cli.Dsfm", "new", "a", "--sample", "ledger");

        Path project = workspace.directory().resolve("a");
        assertThat(project.resolve("src/main/proto/ledger.proto")).content().contains("service Ledger");
        assertThat(project.resolve("pom.xml")).content().contains("<artifactId>dsfm-client<");
        for (String artifact : List.of("shaded-parent", "parent")) {
            assertThat(project.resolve("repository/io/dsfm/dsfm-" + artifact)).isNotEmptyDirectory();
        }
        for (String artifact : List.of("statemachine-api", "service", "service-disk", "export", "client")) {
            assertThat(project.resolve("repository/io/dsfm/dsfm-" + artifact))
                    .isDirectoryRecursivelyContaining("glob:**-sources.jar")
                    .isDirectoryRecursivelyContaining("glob:**-javadoc.jar");
        }
    }

    @Test
    void anEmbeddedNodeServesItsServiceOverJsonAndGrpc() throws Exception {
        Path ledger = new LedgerJars(workspace.directory().resolve("ledger")).first();
        String dsfm = path(api, client, node, port);
        Path classes = workspace.compile("-cp", dsfm, workspace.write("Program.java", WITH_API_PORT));
        String address = "127.0.0.1:" + freePort();

        try (Workspace.Program program = workspace.start(
                Map.of(),
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                path(older("protobuf-java"), older("slf4j-api"), older("slf4j-simple"), classes) + ":" + dsfm,
                "Program",
                "127.0.0.1:" + freePort(),
                "127.0.0.1:" + freePort(),
                address,
                ledger.toString())) {
            program.await("ready: leader; API port at " + address, 1);

            HttpRequest open = HttpRequest.newBuilder(URI.create("http://" + address + "/ledger.Ledger/Open"))
                    .header("content-type", "application/json")
                    .header("idempotency-key", "first")
                    .POST(HttpRequest.BodyPublishers.ofString("{\"id\": 1, \"cents\": 1234}"))
                    .build();
            assertThat(HttpClient.newHttpClient()
                            .send(open, HttpResponse.BodyHandlers.ofString())
                            .body())
                    .containsPattern("\"cents\": ?\"?1234");
            assertThat(reflect(address, "ledger.Ledger")).contains("TransferRequest");
            assertThat(reflect(address, "grpc.health.v1.Health"))
                    .as("relocation leaves descriptors alone")
                    .contains("io.grpc.health.v1")
                    .doesNotContain("shaded");

            program.process().getOutputStream().close();
            assertThat(program.finish()).doesNotContain("Exception", "Error");
        }
    }

    @Test
    void anEmbeddedNodeReportsToTheProgramsMicrometer() throws Exception {
        Path ledger = new LedgerJars(workspace.directory().resolve("ledger")).first();
        String classPath =
                path(api, client, node, older("slf4j-api"), jarOf(MeterRegistry.class), jarOf(KeyValue.class));
        Path classes = workspace.compile("-cp", classPath, workspace.write("Program.java", WITH_MICROMETER));

        String output = workspace.java(
                "-cp",
                classPath + ":" + classes,
                "Program",
                "127.0.0.1:" + freePort(),
                "127.0.0.1:" + freePort(),
                ledger.toString());

        assertThat(output)
                .contains("dsfm.leader(GAUGE)[group='ledger', node='n1']; value=1.0", "left: []")
                .containsPattern("dsfm.method\\(TIMER\\).*method='Transfer'")
                .contains("ratis.log.sync.percentile(GAUGE)");
    }

    private static Path jarOf(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    /** Returns the descriptors of a service as text, by gRPC's server reflection. */
    private static String reflect(String address, String service) throws Exception {
        ManagedChannel channel = Grpc.newChannelBuilder(address, InsecureChannelCredentials.create())
                .build();
        try {
            BlockingClientCall<ServerReflectionRequest, ServerReflectionResponse> call =
                    ServerReflectionGrpc.newBlockingV2Stub(channel).serverReflectionInfo();
            call.write(ServerReflectionRequest.newBuilder()
                    .setFileContainingSymbol(service)
                    .build());
            return call.read(1, TimeUnit.MINUTES).toString();
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void aProgramEmbedsANodeAndRunsALocalCluster() throws Exception {
        String own = path(older("protobuf-java"), older("slf4j-api"), older("slf4j-simple"));
        String dsfm = path(api, client, node, cli);
        workspace.write("classes/META-INF/services/io.dsfm.statemachine.StateMachineProvider", "Program");
        workspace.write("classes/logback.xml", "<configuration><root level='OFF'/></configuration>");
        Path classes = workspace.compile("-cp", own + ":" + dsfm, workspace.write("Program.java", EMBEDDING));
        String clients = "127.0.0.1:" + freePort();
        String http = "127.0.0.1:" + freePort();
        workspace.write("n1.yaml", """
                group: echo
                node: n1
                data-directory: data
                application: echo
                variants: [plain]
                members:
                  - {node: n1, raft-address: '127.0.0.1:%d', client-address: '%s', http-address: '%s'}
                """.formatted(freePort(), clients, http));

        String output = workspace.java(
                "-Ddsfm.no-warm-up=true",
                "-cp",
                own + ":" + path(workspace.incompatibleLibraries("slf4j"), classes) + ":" + dsfm,
                "Program",
                clients,
                "http://" + http);

        assertThat(output)
                .contains("embedded: GeneratedMessageV3", "cluster: GeneratedMessageV3", "dsfm_")
                .contains("INFO io.dsfm.ratis.", "INFO org.apache.ratis.")
                .doesNotContain("SLF4J", "not found");
        if (System.getProperty("os.name").equals("Linux")) {
            assertThat(output).as("the native library loads").contains("EpollSocketChannel");
        }
        assertThat(Files.readString(workspace.directory().resolve("leader.log")))
                .contains("this node leads")
                .doesNotContainPattern("(INFO|DEBUG) .*RaftServer") // a busy machine can cause warnings
                .doesNotContain("SLF4J", "|-");
    }
}
