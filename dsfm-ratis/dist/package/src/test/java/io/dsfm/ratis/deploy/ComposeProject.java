package io.dsfm.ratis.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.archive.Programs.Run;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A copy of docker/compose.yaml, run by Docker Compose on an {@link Engine}.
 *
 * @param variables as {@code NAME=VALUE}
 */
record ComposeProject(Engine engine, Path file, List<String> variables) {

    static final List<String> NODES = List.of("n1", "n2", "n3");

    /** Runs a command that must succeed, and returns its output. */
    String run(String... arguments) throws Exception {
        return engine.machine().output(command(arguments).toArray(String[]::new));
    }

    /** Runs a command, prints its output for the test's report, and returns whether it has succeeded. */
    boolean tryRun(String... arguments) throws Exception {
        Run run = engine.machine().run(command(arguments));
        System.out.println(run.output());
        return run.isGood();
    }

    /** Creates and starts the containers, and has Compose wait until the nodes are healthy. */
    void up() throws Exception {
        Host machine = engine.machine();
        Process up = machine.start("compose", command("up", "--detach", "--wait"));
        for (String node : NODES) {
            Network.await(node + " is healthy", () -> {
                boolean hasFailed = !up.isAlive() && up.exitValue() != 0;
                assertThat(hasFailed).as(() -> machine.log("compose")).isFalse();
                return isHealthy(node);
            });
        }
        Network.await("Compose has seen that all containers are healthy", () -> {
            boolean unused = engine.isHealthy(container("bootstrap")); // Compose reports a failure
            return !up.isAlive();
        });
        assertThat(up.exitValue()).as(() -> machine.log("compose")).isZero();
    }

    /** Asks the published port first, because the image's check starts a JVM while that port is closed. */
    boolean isHealthy(String node) throws Exception {
        Run ready = engine.machine().run("curl", "--fail", "--max-time", "5", url("910", node) + "/readyz");
        return ready.isGood() && engine.isHealthy(container(node));
    }

    /** The URL of a published port: {@code 610} and {@code n2} give port 6102. */
    static String url(String portPrefix, String node) {
        return "http://127.0.0.1:" + portPrefix + node.substring(1);
    }

    static String container(String node) {
        return "group-" + node + "-1";
    }

    private List<String> command(String... arguments) {
        List<String> command = new ArrayList<>(List.of("env"));
        command.addAll(variables);
        command.addAll(List.of("docker-compose", "--project-name=group", "--file=" + file));
        command.addAll(List.of(arguments));
        return command;
    }
}
