package io.dsfm.ratis.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The client programs in the guides compile without a warning, and do what the guides say, with a group of one node. */
@Tag("slow")
final class ClientPageTest {

    private static final String CONFIGURATION = """
            group: counter
            node: n1
            data-directory: data
            application: counter
            variants: [long]
            members:
              - {node: n1, raft-address: '127.0.0.1:%d', client-address: '127.0.0.1:%d'}
            """;

    @TempDir
    private Path directory;

    @Test
    @Timeout(120)
    void examplesDoWhatThePageSays() throws Exception {
        List<Integer> ports = FreePorts.find(2);
        Path classes = PageExamples.compile(directory, source -> adapt(source, ports.get(1)));
        NodeConfig config = NodeConfigReader.parse(
                CONFIGURATION.formatted(ports.get(0), ports.get(1)), directory.resolve("n1.yaml"));
        Path numbers = directory.resolve("numbers");

        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {classes.toUri().toURL()})) {
            List<StateMachineProvider> variants = ServiceLoader.load(StateMachineProvider.class, loader).stream()
                    .map(ServiceLoader.Provider::get)
                    .toList();
            try (DsfmNode node = DsfmNode.start(config, new StateMachineCatalog(variants))) {
                assertThat(run(loader, "Adder")).containsExactly("input 1 made it 5", "now it is 5");
                assertThat(run(loader, "EarlyAdder")).containsExactly("provisional: 10", "confirmed: 10");

                Files.writeString(numbers, "100\n200\n");
                assertThat(run(loader, "Import", numbers.toString())).containsExactly("0 of 2 lines were added before");
                Files.writeString(numbers, "100\n200\n300\n");
                assertThat(run(loader, "Import", numbers.toString())).containsExactly("2 of 3 lines were added before");
                assertThat(run(loader, "Import", numbers.toString())).containsExactly("3 of 3 lines were added before");

                assertThat(runUntil("request 3", loader, "Watch"))
                        .containsExactly("request 1 made it 115", "request 2 made it 315", "request 3 made it 615");
            }
        }
    }

    /** Gives an example the node's port, and a deadline that allows for the first election on a busy machine. */
    private static String adapt(String source, int port) {
        String builder = "ClientOptions.builder(NODES)";
        return source.replaceAll("127\\.0\\.0\\.1:810[1-3]", "127.0.0.1:" + port)
                .replace(builder, builder + ".deadline(java.time.Duration.ofMinutes(1))");
    }

    private static List<String> run(ClassLoader loader, String program, String... arguments) throws Exception {
        return runUntil("", loader, program, arguments);
    }

    /** What a program prints until it has printed a text, or until it ends if the text is empty. */
    private static List<String> runUntil(String text, ClassLoader loader, String program, String... arguments)
            throws Exception {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream before = System.out;
        System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
        try {
            Thread thread = new Thread(() -> main(loader, program, arguments), program);
            thread.start();
            while (thread.isAlive()) {
                thread.join(10);
                if (!text.isEmpty() && printed.toString(StandardCharsets.UTF_8).contains(text)) {
                    thread.interrupt();
                }
            }
        } finally {
            System.setOut(before);
        }
        return printed.toString(StandardCharsets.UTF_8).lines().toList();
    }

    private static void main(ClassLoader loader, String program, String... arguments) {
        try {
            loader.loadClass(program).getMethod("main", String[].class).invoke(null, (Object) arguments);
        } catch (ReflectiveOperationException e) {
            if (!(e.getCause() instanceof InterruptedException)) {
                throw new IllegalStateException(e);
            }
        }
    }
}
