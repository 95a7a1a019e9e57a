package io.dsfm.system;

import io.dsfm.ratis.cluster.NodeCommandLine;
import io.dsfm.system.Workspace.Program;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Map;

/**
 * This build of DSFM, installed once for many system tests, with the CDS archive that {@code dsfm prepare} creates. The
 * archive saves about a fifth of the CPU time of a test that starts many nodes and commands.
 *
 * <p>An archive applies to one class path, so the tests share the directory. They must not change it.
 *
 * <p>Threading: any thread. A file lock makes the other test JVMs wait while one installs.
 */
final class Installation {

    private static final Path HOME = Path.of("target/installed").toAbsolutePath();
    private static final Path LAUNCHER = Path.of("../../../dsfm");

    /** The value of {@code DSFM_CACHE} with which the launcher in {@link #home} finds the archive. */
    static final String CACHE = HOME.resolve("cache").toString();

    /**
     * The launcher's environment for a small, short-lived JVM that uses the archive. The nodes that a command starts do not
     * warm up. With a longer class path than the archive's, they would also replace the archive under the other tests.
     */
    static final Map<String, String> ENVIRONMENT = Map.of(
            "DSFM_CACHE",
            CACHE,
            "DSFM_JAVA_OPTS",
            "-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -D" + NodeCommandLine.NO_WARM_UP + "=true");

    private static boolean isInstalled;

    private Installation() {}

    /** Returns the directory that holds the launcher and its libraries. The first call may take half a minute. */
    static synchronized Path home() throws IOException, InterruptedException {
        if (!isInstalled) {
            Path lockFile = Files.createDirectories(HOME).resolve("lock");
            try (FileChannel lock = FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                lock.lock(); // closing the channel releases it
                install();
                prepareArchive();
            }
            isInstalled = true;
        }
        return HOME;
    }

    /** Returns the value of {@code DSFM_CACHE} for the launcher in {@code home}. Other installations have no archive. */
    static String cacheOf(Path home) {
        return home.equals(HOME) ? CACHE : "off";
    }

    /** Makes {@code ./dsfm} in this directory run the installation. */
    static void linkInto(Path directory) throws IOException, InterruptedException {
        Files.createSymbolicLink(directory.resolve("dsfm"), home().resolve("dsfm"));
    }

    /** Replaces the files atomically, because another JVM's tests may be using them. */
    private static void install() throws IOException {
        Path fresh = HOME.resolve("fresh");
        Files.copy(LAUNCHER, fresh, StandardCopyOption.COPY_ATTRIBUTES, StandardCopyOption.REPLACE_EXISTING);
        Files.move(fresh, HOME.resolve("dsfm"), StandardCopyOption.ATOMIC_MOVE);
        Files.createSymbolicLink(fresh, Workspace.LIB);
        Files.move(fresh, HOME.resolve("lib"), StandardCopyOption.ATOMIC_MOVE);
    }

    /**
     * The command keeps an archive that matches the jars. Its training may time out on a busy machine, which only makes the
     * tests slower, so the exit code is ignored. {@code ClassArchiveIT} tests the command.
     */
    private static void prepareArchive() throws IOException, InterruptedException {
        try (Program prepare = new Workspace(HOME).start(ENVIRONMENT, "./dsfm", "prepare", "--training=1s")) {
            prepare.process().waitFor();
            System.out.println(prepare.output());
            Files.delete(prepare.log());
        }
    }
}
