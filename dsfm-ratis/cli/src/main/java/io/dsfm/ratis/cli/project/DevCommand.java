package io.dsfm.ratis.cli.project;

import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.LogConfigurator;
import io.dsfm.ratis.cli.common.DsfmCommand;
import io.dsfm.ratis.cli.node.NodeShutdown;
import io.dsfm.ratis.network.api.ApiPorts;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.StringJoiner;
import java.util.spi.ToolProvider;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code dsfm dev}: runs the project in the working directory, and reloads it after each change. */
@Command(name = "dev", description = "Runs this project on one node, and reloads it when you save a file.")
public final class DevCommand extends DsfmCommand {

    private static final long POLL_MILLIS = 100;
    private static final Map<JavaType, String> EXAMPLES =
            Map.of(JavaType.INT, "1", JavaType.LONG, "1", JavaType.STRING, "\"a\"");

    @Option(names = "--port", paramLabel = "PORT", description = "The API port (default: 6100).")
    private int port = 6100;

    @Option(names = "--client-port", paramLabel = "PORT", description = "The client port (default: 8100).")
    private int clientPort = 8100;

    @Option(names = "--reset", description = "Delete the data of earlier runs, which is in .dsfm-dev.")
    private boolean resets;

    @Override
    public Integer call() throws Exception {
        DevProject project = DevProject.find()
                .orElseThrow(
                        () -> usageError(
                                "no pom.xml with src/main here, and no build.gradle; go to your service's folder, or run 'dsfm new'"));
        if (ToolProvider.findFirst("javac").isEmpty()) {
            throw usageError("no compiler in " + System.getProperty("java.home") + "; set JAVA_HOME to a JDK");
        }
        try (FileOutputStream lock = new FileOutputStream(Files.createDirectories(DevNode.HOME) + "/lock")) {
            if (lock.getChannel().tryLock() == null) {
                throw usageError("another 'dsfm dev' is running in this project; stop it first");
            }
            String api = requireFree("--port", port);
            String clients = requireFree("--client-port", clientPort);
            Files.writeString(DevNode.HOME.resolve(".gitignore"), "*\n");
            Files.writeString(
                    DevNode.HOME.resolve("running"), ProcessHandle.current().pid() + " " + clients + "\n");
            if (resets) {
                DevNode.deleteBuilds();
            }
            LogConfigurator.showApplication();
            DevNode node = new DevNode(api, clients);
            try (NodeShutdown shutdown = new NodeShutdown(node::stop, Duration.ofSeconds(15), err())) {
                return watch(project, node, api, clients);
            }
        } catch (IOException e) {
            throw CommandException.failed("cannot use .dsfm-dev, which --reset clears: " + e, e);
        }
    }

    private String requireFree(String option, int number) {
        try (ServerSocket probe = new ServerSocket(number, 1, InetAddress.getLoopbackAddress())) {
            return "127.0.0.1:" + probe.getLocalPort();
        } catch (IOException | IllegalArgumentException e) {
            throw usageError("cannot listen at port " + number + " (" + e.getMessage() + "); set " + option, e);
        }
    }

    /** Polls, because the JDK's watch service misses changes on shared folders, and takes seconds on macOS. */
    private int watch(DevProject project, DevNode node, String api, String clients) throws Exception {
        Map<Path, Object> built = Map.of();
        String shown = null;
        while (true) {
            Map<Path, Object> sources = project.sources();
            Thread.sleep(POLL_MILLIS);
            // A build waits until the files have stopped changing, since an editor may save several.
            boolean isBuildDue = !sources.equals(built) && sources.equals(project.sources());
            if (!isBuildDue) {
                continue;
            }
            built = sources;
            print("building ...");
            String outcome = "ready; save a file to reload, or press Ctrl-C to stop";
            try {
                Path directory = node.spare();
                project.build(sources, directory);
                node.switchTo(directory);
            } catch (IOException | UncheckedIOException e) {
                printError(String.valueOf(e.getMessage()));
                outcome = "not reloaded; the last good build keeps serving";
            }
            byte[] schema = node.serve();
            String call = schema == null ? null : exampleCall(schema);
            if (call != null && !call.equals(shown)) {
                shown = call;
                print("  curl -s --retry 9 --retry-connrefused -H 'content-type: application/json' http://" + api
                        + call);
                print("  export DSFM_NODES=" + clients + "   # for other dsfm commands");
            }
            print(call == null ? "not started; save a file to try again" : outcome);
        }
    }

    /** Returns the path and body of a call, as arguments of curl. */
    private static String exampleCall(byte[] schema) {
        var commands = ApiPorts.commands(schema);
        if (commands.isEmpty()) {
            return "/grpc.health.v1.Health/Check -d '{}'";
        }
        var first = commands.get(0);
        var body = new StringJoiner(", ", " -d '{", "}'");
        for (var field : first.getInputType().getFields()) {
            String value = EXAMPLES.get(field.getJavaType());
            if (value != null && !field.isRepeated() && field.getRealContainingOneof() == null) {
                body.add('"' + field.getName() + "\": " + value);
            }
        }
        return "/" + first.getService().getFullName() + "/" + first.getName() + body;
    }
}
