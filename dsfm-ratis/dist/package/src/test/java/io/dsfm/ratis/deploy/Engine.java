package io.dsfm.ratis.deploy;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dsfm.ratis.archive.Programs;
import io.dsfm.ratis.archive.Programs.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.opentest4j.TestAbortedException;

/**
 * A container engine, Podman with runc, on a {@link Host} without a network connection. Its bridges, firewall rules and
 * published ports exist only in that host's network namespace, and it shares no image or container with another Podman.
 * It also serves Docker's API, for Compose.
 *
 * <p>Threading: one thread, and a shutdown hook.
 */
final class Engine {

    /** The directory that {@code .ci/base-images} has filled. */
    private static final String BASE_IMAGES = System.getProperty("dsfm.base-images", "");

    /** Works without systemd, and without the privilege to raise a limit. */
    private static final String CONTAINERS_CONF = """
            [containers]
            default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]
            log_driver = "k8s-file"
            [engine]
            runtime = "runc"
            cgroup_manager = "cgroupfs"
            events_logger = "file"
            lock_type = "file"
            [network]
            network_backend = "netavark"
            network_config_dir = "/run/networks"
            """;

    private static final String STORAGE_CONF = """
            [storage]
            driver = "overlay"
            graphroot = "%s"
            runroot = "/run/containers/storage"
            """;

    private static final String SOCKET = "unix:///run/podman.sock";
    private static final int LOG_TAIL_LINES = 40;

    private final Path folder;
    private final Host machine;
    private final Thread cleanUp = new Thread(this::removeAll);

    /** Skips the test if the privilege, a program or the base images are missing. */
    static void require() throws Exception {
        Network.require("unshare", "nsenter", "ip", "hostname", "podman", "runc", "iptables");
        assumeTrue(
                !BASE_IMAGES.isEmpty() && Files.exists(Path.of(BASE_IMAGES, "build.tar")),
                "no base images; run .ci/base-images DIRECTORY, and pass -Ddsfm.base-images=DIRECTORY");
    }

    /** Starts the engine with the images {@code base-build} and {@code base-runtime}. */
    Engine(Path folder, Map<String, String> environment) throws Exception {
        this.folder = folder;
        Files.createDirectories(folder.resolve("tmp"));
        Map<String, String> variables = new HashMap<>(environment);
        variables.put("HOME", folder.toString());
        variables.put("TMPDIR", folder + "/tmp");
        variables.put("CONTAINERS_CONF", "/etc/engine/containers.conf");
        variables.put("CONTAINERS_STORAGE_CONF", "/etc/engine/storage.conf");
        variables.put("DOCKER_HOST", SOCKET);
        Map<String, String> etc = Map.of(
                "engine/containers.conf",
                CONTAINERS_CONF,
                "engine/storage.conf",
                STORAGE_CONF.formatted(folder.resolve("storage")),
                // Has no route. Podman would replace a loopback address with a public name server.
                "resolv.conf",
                "nameserver " + Network.MACHINE + "\n",
                "hosts",
                "127.0.0.1 localhost machine\n");
        try {
            machine = new Host("machine", folder, folder.resolve("volume"), etc, variables);
        } catch (IOException e) {
            throw new TestAbortedException("this test must run as root: " + e.getMessage(), e);
        }
        // The host's /var/lib is read-only, and Podman keeps a cache there.
        machine.output("sh", "-ec", "mount -n -t tmpfs tmpfs /run; mount -n -t tmpfs tmpfs /var/lib");
        Runtime.getRuntime().addShutdownHook(cleanUp);
        podman("import", "--quiet", BASE_IMAGES + "/build.tar", "localhost/base-build");
        podman("import", "--quiet", BASE_IMAGES + "/runtime.tar", "localhost/base-runtime");
        machine.start("service", List.of("podman", "system", "service", "--time=0", SOCKET));
        Network.await(
                "the engine serves its API",
                () -> machine.run("podman", "--url", SOCKET, "version").isGood());
    }

    /** The host that runs the engine, and has the published ports. */
    Host machine() {
        return machine;
    }

    /** Runs a command that must succeed, and returns its output. */
    String podman(String... arguments) throws Exception {
        return podman(List.of(arguments));
    }

    String podman(List<String> arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("podman"));
        command.addAll(arguments);
        return machine.output(command.toArray(String[]::new));
    }

    /** Builds an image in Docker's format, which keeps the health check. The build has no network either. */
    void build(String... arguments) throws Exception {
        List<String> command =
                new ArrayList<>(List.of("build", "--isolation=chroot", "--format=docker", "--pull=never"));
        command.addAll(List.of(arguments));
        podman(command);
    }

    /** Returns a field of a container, such as {@code .State.ExitCode}. */
    String inspect(String container, String field) throws Exception {
        return podman("inspect", "--format={{" + field + "}}", container).strip();
    }

    /** Runs the image's health check once. Without systemd, Podman does not schedule it. */
    boolean isHealthy(String container) throws Exception {
        return machine.run("podman", "healthcheck", "run", container).isGood();
    }

    /** Prints the end of each container's log for the test's report, and removes the containers and volumes. */
    void reset() throws Exception {
        for (String container :
                podman("ps", "--all", "--format={{.Names}}").lines().toList()) {
            Run log = machine.run("podman", "logs", "--tail=" + LOG_TAIL_LINES, container);
            System.out.println("--- " + container + "\n" + log.output());
        }
        podman("rm", "--all", "--force", "--time=0");
        podman("volume", "prune", "--force");
    }

    /** Containers are not descendants of this JVM, so only the engine can end them. */
    private void removeAll() {
        try {
            podman("rm", "--all", "--force", "--time=0");
        } catch (Exception e) {
            throw new IllegalStateException("the containers cannot be removed", e);
        } finally {
            machine.close();
        }
    }

    void close() throws Exception {
        Runtime.getRuntime().removeShutdownHook(cleanUp);
        removeAll();
        // JUnit would log a warning for each symbolic link in the images.
        Programs.run(folder, Map.of(), List.of("rm", "-rf", "--one-file-system", "storage"));
    }
}
