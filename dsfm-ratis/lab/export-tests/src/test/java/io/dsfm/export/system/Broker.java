package io.dsfm.export.system;

import io.dsfm.ratis.application.host.JvmFlags;
import io.dsfm.ratis.cluster.FreePorts;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * A real Kafka broker in KRaft mode, run from this JVM's class path. It does not fsync, which loses nothing on SIGKILL,
 * because the page cache survives.
 */
final class Broker implements AutoCloseable {

    static final String USER = "exporter";

    /** Needs escaping in a JAAS entry. */
    static final String PASSWORD = "s3cr3t \"pa\\ss\";";

    /** Client settings that notice a restarted broker sooner. */
    static final Map<String, String> QUICK_RECONNECT =
            Map.of("reconnect.backoff.max.ms", "200", "retry.backoff.max.ms", "200");

    private static final String CONFIG = """
            process.roles=broker,controller
            node.id=1
            log.dirs=data
            listeners=PLAINTEXT://127.0.0.1:%1$d,SASL_PLAINTEXT://127.0.0.1:%2$d,CONTROLLER://127.0.0.1:%3$d%5$s
            listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,SSL:SSL,SASL_SSL:SASL_SSL,CONTROLLER:PLAINTEXT
            controller.listener.names=CONTROLLER
            controller.quorum.voters=1@127.0.0.1:%3$d
            sasl.enabled.mechanisms=PLAIN
            listener.name.sasl_plaintext.plain.sasl.jaas.config=%4$s
            offsets.topic.num.partitions=1
            offsets.topic.replication.factor=1
            transaction.state.log.num.partitions=1
            transaction.state.log.replication.factor=1
            transaction.state.log.min.isr=1
            transaction.abort.timed.out.transaction.cleanup.interval.ms=250
            # A broker that stalls for longer is fenced, and no topic can be created until its next heartbeat.
            broker.session.timeout.ms=60000
            broker.heartbeat.interval.ms=300
            log.cleaner.dedupe.buffer.size=4194304
            log.index.size.max.bytes=262144
            num.network.threads=1
            num.io.threads=2
            background.threads=2
            metric.reporters=
            """;

    private static final String LOGGING = """
            <configuration>
              <appender name="OUT" class="ch.qos.logback.core.ConsoleAppender">
                <encoder><pattern>%d{HH:mm:ss.SSS} %level %logger{0} %msg%n</pattern></encoder>
              </appender>
              <logger name="kafka.server.KafkaRaftServer" level="INFO"/>
              <root level="WARN"><appender-ref ref="OUT"/></root>
            </configuration>
            """;

    private final Path directory;
    private final List<Integer> ports = FreePorts.find(3);
    private int starts;
    private volatile Child process;

    /** Formats a directory and starts the broker, without waiting for it. */
    Broker(Path directory, List<String> flags) throws IOException {
        this(directory, flags, "", "");
    }

    /**
     * Starts a broker with more settings.
     *
     * @param listeners each preceded by a comma, and named after its security protocol
     */
    Broker(Path directory, List<String> flags, String listeners, String settings) throws IOException {
        this.directory = Files.createDirectories(directory);
        String jaas = "org.apache.kafka.common.security.plain.PlainLoginModule required user_" + USER + "=\""
                + PASSWORD.replace("\\", "\\\\").replace("\"", "\\\"") + "\";";
        Files.writeString(
                directory.resolve("server.properties"),
                CONFIG.formatted(ports.get(0), ports.get(1), ports.get(2), jaas.replace("\\", "\\\\"), listeners)
                        + settings);
        Files.writeString(directory.resolve("logback.xml"), LOGGING);
        start(java(
                flags,
                JvmFlags.classPathForArchive(),
                Formatted.class.getName(),
                "server.properties",
                Uuid.randomUuid().toString()));
    }

    /** Formats the storage and then runs the broker, which saves the start of a JVM. */
    static final class Formatted {

        private Formatted() {}

        public static void main(String[] arguments) throws ReflectiveOperationException {
            String[] format = {"format", "--config", arguments[0], "--cluster-id=" + arguments[1]};
            Class.forName("kafka.tools.StorageTool")
                    .getMethod("execute", String[].class, PrintStream.class)
                    .invoke(null, format, System.out);
            Class.forName("kafka.Kafka").getMethod("main", String[].class).invoke(null, (Object)
                    new String[] {arguments[0]});
        }
    }

    String address() {
        return "127.0.0.1:" + ports.get(0);
    }

    String saslAddress() {
        return "127.0.0.1:" + ports.get(1);
    }

    void awaitReady() throws Exception {
        process.awaitLog("Kafka Server started");
    }

    void requireAlive() throws IOException {
        process.requireAlive();
    }

    /** Sends SIGKILL and starts the broker again, without waiting for it. */
    void killAndRestart(List<String> flags) throws IOException {
        process.kill();
        restart(flags);
    }

    void restart(List<String> flags) throws IOException {
        // The broker is rejected until the session of the killed one has expired. The last value of a key counts.
        Files.writeString(
                directory.resolve("server.properties"),
                "\nbroker.session.timeout.ms=1500\n",
                StandardOpenOption.APPEND);
        start(command(flags));
    }

    /** Returns the file with the records of a topic's first partition. */
    Path segment(String topic) {
        return directory.resolve("data/" + topic + "-0/00000000000000000000.log");
    }

    /** Returns the values of a topic's first partition, as an ordinary consumer with {@code read_committed} sees them. */
    List<String> read(String topic) throws Exception {
        Map<String, Object> config = Map.of(
                "bootstrap.servers",
                address(),
                "isolation.level",
                "read_committed",
                "auto.offset.reset",
                "none",
                "max.poll.records",
                100_000,
                "max.partition.fetch.bytes",
                8 << 20,
                "fetch.max.wait.ms",
                10);
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            TopicPartition partition = new TopicPartition(topic, 0);
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            long end = consumer.endOffsets(List.of(partition), Await.TIMEOUT).get(partition);
            List<String> values = new ArrayList<>();
            Await.reaches("the end of " + topic, end, () -> {
                consumer.poll(Duration.ofMillis(50)).forEach(record -> values.add(record.value()));
                return consumer.position(partition);
            });
            return values;
        }
    }

    /** Returns the command that runs the broker. Its class path has only jars, as a CDS archive requires. */
    static ProcessBuilder command(List<String> flags) {
        String jars = JvmFlags.jars().collect(Collectors.joining(File.pathSeparator));
        return java(flags, jars, "kafka.Kafka", "server.properties");
    }

    private static ProcessBuilder java(List<String> flags, String classPath, String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(flags);
        command.addAll(List.of("-Xmx512m", "-Dlogback.configurationFile=logback.xml", "-cp", classPath));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command);
    }

    private void start(ProcessBuilder command) throws IOException {
        starts++;
        process = new Child(command.directory(directory.toFile()), directory.resolve("broker-" + starts + ".log"));
    }

    @Override
    public void close() {
        process.close();
    }
}
