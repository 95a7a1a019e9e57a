package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.application.jar.Build;
import io.dsfm.ratis.application.jar.BuildIdentity;
import io.dsfm.ratis.application.jar.Variants;
import io.dsfm.ratis.application.version.ProviderVersions;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.core.base.machine.RestoreFailure;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.node.release.Restore;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.stored.snapshot.RefusedSnapshotException;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.support.disk.KeyFile;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The entry point of a {@link CheckProcess}. It reads a request from standard input, restores one snapshot, and prints the result.
 * It halts when standard input ends, because the node has then gone.
 */
public final class CheckMain {

    // The keys of the request.
    static final String GROUP = "group";
    static final String APPLICATION = "application";
    static final String VARIANT = "variant";
    static final String JAR = "jar";
    static final String BUILD = "build";
    static final String DATA_DIRECTORY = "data-directory";
    static final String SNAPSHOT = "snapshot";
    static final String OUTPUT_BYTES = "output-bytes";
    static final String SETTING = "setting.";

    /** Marks the result among the lines that native code may print. */
    private static final String RESULT = "dsfm-check ";

    /** The result must fit into the pipe, which the node reads only after the exit. */
    private static final int REASON_CHARS_MAX = 1_000;

    private static final long EXIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    private CheckMain() {}

    public static void main(String[] arguments) throws IOException {
        PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
        System.setOut(System.err);
        DataInputStream node = new DataInputStream(System.in);
        System.setIn(InputStream.nullInputStream());
        Properties request = new Properties();
        request.load(new ByteArrayInputStream(node.readNBytes(node.readInt())));
        Daemons.start("node-watch", () -> haltAtEndOf(node));
        yieldMemory();

        CheckResult result = check(request);
        String reason = result.reason().replaceAll("\\R", " ");
        out.println(
                "\n" + RESULT + result.kind() + " " + reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX)));

        Daemons.start("exit-watch", () -> {
            LockSupport.parkNanos(EXIT_NANOS_MAX);
            Runtime.getRuntime().halt(0);
        });
        System.exit(0); // libraries delete their temporary files in shutdown hooks
    }

    /** Finds the result in what a process has printed. */
    static Optional<CheckResult> parse(List<String> lines) {
        return lines.stream()
                .filter(line -> line.startsWith(RESULT))
                .map(line -> line.split(" ", 3))
                .map(fields -> new CheckResult(CheckResult.Kind.valueOf(fields[1]), fields[2]))
                .findFirst();
    }

    private static void haltAtEndOf(InputStream node) {
        try {
            node.transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            e.printStackTrace(System.err);
        }
        Runtime.getRuntime().halt(1);
    }

    /** Makes the kernel kill this process first if memory runs out. */
    private static void yieldMemory() {
        try {
            Files.writeString(Path.of("/proc/self/oom_score_adj"), "1000", StandardOpenOption.WRITE);
        } catch (IOException e) {
            e.printStackTrace(System.err); // this is not Linux
        }
    }

    private static CheckResult check(Properties request) {
        try {
            restore(request, load(request));
            return new CheckResult(CheckResult.Kind.RESTORED, "");
        } catch (RefusedSnapshotException e) {
            String reason = RestoreFailure.describe(Objects.requireNonNull(e.getCause()));
            return new CheckResult(e.isConclusive() ? CheckResult.Kind.REFUSED : CheckResult.Kind.INCONCLUSIVE, reason);
        } catch (IOException | RuntimeException | Error e) { // it runs application code
            return CheckResult.inconclusive(e.toString());
        }
    }

    private static Build load(Properties request) throws IOException {
        String variant = request.getProperty(VARIANT);
        Map<String, String> settings = new HashMap<>();
        for (String key : request.stringPropertyNames()) {
            if (key.startsWith(SETTING)) {
                settings.put(key.substring(SETTING.length()), request.getProperty(key));
            }
        }
        Build build = new Build(
                new InstanceProfile(variant, "", settings, null, null, InstanceProfile.Role.FULL),
                Variants.find(request.getProperty(APPLICATION), variant, request.getProperty(JAR)));
        if (BuildIdentity.of(build, Path.of(request.getProperty(DATA_DIRECTORY)))
                != Long.parseLong(request.getProperty(BUILD))) {
            throw new IOException("the application's files have changed since the node started");
        }
        return build;
    }

    private static void restore(Properties request, Build build) throws IOException {
        Path file = Path.of(request.getProperty(SNAPSHOT));
        RaftDirectory group =
                RaftDirectory.of(Path.of(request.getProperty(DATA_DIRECTORY)), request.getProperty(GROUP));
        var identity = new SnapshotFile.Identity(
                request.getProperty(GROUP), request.getProperty(APPLICATION), build.version());
        var versions = new ProviderVersions(
                List.of(build.provider()),
                provider -> provider.create(build.profile().settings()));
        int outputBytes = Integer.parseInt(request.getProperty(OUTPUT_BYTES));

        try (Replica replica = versions.replica(build.version(), outputBytes, new KeyFile(group.temporary()))) {
            try {
                Restore.read(file, identity, replica, () -> {}, () -> false);
            } catch (NoSuchFileException e) { // compaction has moved it, before the machine has read any of it
                Restore.read(group.retained().resolve(file.getFileName()), identity, replica, () -> {}, () -> false);
            }
        }
    }
}
