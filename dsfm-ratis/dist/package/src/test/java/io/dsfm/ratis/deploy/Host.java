package io.dsfm.ratis.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.archive.Programs;
import io.dsfm.ratis.archive.Programs.Run;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A machine or container: its own network, mount and host name namespaces. It sees the real file system, overlaid with
 * its own files in /etc and its own /var/lib/dsfm. The namespaces have no names, and end with their last process.
 *
 * <p>Threading: thread-safe.
 */
final class Host implements AutoCloseable {

    /** The last command holds the namespaces until this JVM closes its input. */
    private static final String SETUP = """
            hostname "$1"
            ip link set lo up
            mount -n -t overlay overlay -o "lowerdir=$2/etc:/etc" /etc
            mount -n -t overlay overlay -o "lowerdir=$2/lib:/var/lib" /var/lib
            mount -n --bind "$3" /var/lib/dsfm
            echo ready
            exec cat
            """;

    private final Path folder;
    private final Map<String, String> environment;
    private final Process holder;
    private final List<Process> processes = new CopyOnWriteArrayList<>();

    /**
     * Creates a host without a network connection.
     *
     * @param files the content of files by their path relative to /etc
     */
    Host(String name, Path folder, Path volume, Map<String, String> files, Map<String, String> environment)
            throws IOException {
        this.folder = folder;
        this.environment = environment;
        Files.createDirectories(volume);
        Files.createDirectories(folder.resolve("lib/dsfm"));
        Files.createDirectories(folder.resolve("etc"));
        for (Map.Entry<String, String> file : files.entrySet()) {
            Path path = folder.resolve("etc").resolve(file.getKey());
            Files.createDirectories(path.getParent());
            Files.writeString(path, file.getValue());
        }
        List<String> command =
                new ArrayList<>(List.of("unshare", "--net", "--uts", "--mount", "--propagation=private"));
        command.addAll(List.of("bash", "-ec", SETUP, "host", name, folder.toString(), volume.toString()));
        holder = new ProcessBuilder(command).redirectErrorStream(true).start();
        String answer = holder.inputReader(UTF_8).readLine();
        if (!"ready".equals(answer)) {
            throw new IOException("namespaces cannot be created: " + answer);
        }
    }

    long pid() {
        return holder.pid();
    }

    /** The command line that runs its arguments on this host. */
    List<String> entrance() {
        List<String> command = new ArrayList<>(List.of("nsenter", "--target=" + pid(), "--net", "--uts", "--mount"));
        command.addAll(List.of("env", "--ignore-environment", "--chdir=" + folder));
        environment.forEach((name, value) -> command.add(name + "=" + value));
        return command;
    }

    private List<String> inside(List<String> command) {
        List<String> all = entrance();
        all.addAll(command);
        return all;
    }

    Run run(List<String> command) throws Exception {
        return Programs.run(folder, Map.of(), inside(command));
    }

    Run run(String... command) throws Exception {
        return run(List.of(command));
    }

    /** Runs a command that must succeed, and returns its output. */
    String output(String... command) throws Exception {
        Run run = run(command);
        assertThat(run.exitCode()).as("%s: %s", List.of(command), run.output()).isZero();
        return run.output();
    }

    /** Starts a program, and appends its output to the log of this name. */
    Process start(String log, List<String> command) throws IOException {
        Process process = new ProcessBuilder(inside(command))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        folder.resolve(log + ".log").toFile()))
                .start();
        processes.add(process);
        return process;
    }

    String log(String name) {
        try {
            return new String(Files.readAllBytes(folder.resolve(name + ".log")), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Kills all programs that were started here. */
    @Override
    public void close() {
        processes.add(holder);
        for (Process process : processes) {
            List<ProcessHandle> children = process.descendants().toList();
            process.destroyForcibly().onExit().join();
            children.forEach(ProcessHandle::destroyForcibly);
        }
    }
}
