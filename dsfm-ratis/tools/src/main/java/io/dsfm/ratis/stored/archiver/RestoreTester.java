package io.dsfm.ratis.stored.archiver;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.ratis.application.host.JvmFlags;
import io.dsfm.ratis.stored.archive.Archive;
import io.dsfm.ratis.stored.archive.ArchivedSnapshot;
import io.dsfm.ratis.stored.backup.format.DamagedBackupException;
import io.dsfm.ratis.support.disk.TemporaryDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tests periodically that an archive restores to its end, by running {@code dsfm verify --replay --latest}. That is a
 * process of its own, because the application and its state must not be able to stop the archiver. The time and snapshot of the last
 * good test are stored in the archive, so they outlive this process, and a standby knows them too.
 *
 * <p>Threading: one thread calls {@link #step}. Any thread may call the other methods.
 */
public final class RestoreTester {

    private static final Logger LOG = LoggerFactory.getLogger(RestoreTester.class);
    private static final Duration RETRY = Duration.ofMinutes(10);
    private static final Duration READ_INTERVAL = Duration.ofMinutes(1);
    /** A test may take this long, or as long as the interval if that is more. */
    private static final Duration TIMEOUT = Duration.ofHours(6);

    private static final int REPORT_BYTES_MAX = 2_000;
    /** The user's JVM options that the test needs too. Others, such as a debugger's port, would clash. */
    private static final Pattern INHERITED =
            Pattern.compile("-Xm[sx].*|-Xss.*|-XX:\\w*RAM.*|-D(?!com\\.sun\\.management).*");

    private final Archive archive;
    private final Duration interval;
    private final Program program;
    private final List<String> userOptions;
    private final long startedMillis = System.currentTimeMillis();
    private volatile long testedMillis;
    /** The snapshot before which retention wants to delete. A test is due while it is after {@link #testedIndex}. */
    private volatile long awaitedIndex;

    private volatile long testedIndex;
    private volatile @Nullable Process running;
    private long readMillis;
    private long failedMillis;

    /**
     * The program that tests the archive. It runs on this JVM's class path, and exits with 0 if the test passes.
     *
     * @param arguments the main class and its arguments
     * @param failures what its exit codes mean; any other is {@link ArchiverException.Kind#FAILED}
     */
    public record Program(List<String> arguments, Map<Integer, ArchiverException.Kind> failures) {}

    /** {@code javaOptions} is the value of {@code DSFM_JAVA_OPTS}. */
    public RestoreTester(Archive archive, Duration interval, Program program, String javaOptions) {
        this.program = program;
        this.archive = archive;
        this.interval = interval;
        userOptions = Pattern.compile("\\s+")
                .splitAsStream(javaOptions)
                .filter(INHERITED.asMatchPredicate())
                .toList();
    }

    /** Runs a test if one is due, and returns whether it did. Throws if the test fails. */
    public boolean step(boolean mayTest) throws IOException, ArchiverException, InterruptedException {
        long nowMillis = System.currentTimeMillis();
        refresh(nowMillis);
        boolean isDue = nowMillis - testedMillis >= interval.toMillis() || awaitedIndex > testedIndex;
        boolean hasJustFailed = nowMillis - failedMillis < shorter(RETRY);
        if (!mayTest || !isDue || hasJustFailed) {
            return false;
        }
        // The test may pick a snapshot that arrives meanwhile, which retention then keeps too.
        long newestIndex = archive.snapshots().stream()
                .mapToLong(ArchivedSnapshot::index)
                .max()
                .orElse(0);
        try {
            test();
        } catch (IOException | ArchiverException e) {
            failedMillis = System.currentTimeMillis();
            throw e;
        }
        onPassed(newestIndex);
        return true;
    }

    /** Returns how far retention may delete on its way to a snapshot, and makes a test due if that falls short. */
    long requestDeletionBefore(long snapshotIndex) throws IOException {
        refresh(System.currentTimeMillis());
        awaitedIndex = snapshotIndex;
        return Math.min(snapshotIndex, testedIndex);
    }

    private synchronized void onPassed(long snapshotIndex) throws IOException {
        testedMillis = System.currentTimeMillis();
        testedIndex = snapshotIndex;
        awaitedIndex = 0;
        archive.writeTested(testedMillis, snapshotIndex);
    }

    /** Learns of the tests that other archivers have run. */
    private synchronized void refresh(long nowMillis) throws IOException {
        if (nowMillis - readMillis < shorter(READ_INTERVAL)) {
            return;
        }
        try {
            long millis = archive.testedMillis();
            // A time in the future comes from a wrong clock, and would put off all tests.
            testedMillis = Math.max(testedMillis, millis > nowMillis + READ_INTERVAL.toMillis() ? 0 : millis);
            testedIndex = archive.testedIndex();
        } catch (DamagedBackupException e) {
            archive.writeTested(0, 0);
        }
        readMillis = nowMillis;
    }

    private long shorter(Duration other) {
        return Math.min(interval.toMillis(), other.toMillis());
    }

    private void test() throws IOException, ArchiverException, InterruptedException {
        TemporaryDirectory scratch = TemporaryDirectory.create("restore-test");
        Path output = scratch.path().resolve("output");
        try {
            Process process = new ProcessBuilder(command(scratch.path()))
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            running = process;
            LOG.info("testing a restore: archive={}", archive);
            Duration timeout = Collections.max(List.of(interval, TIMEOUT));
            if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new IOException("the test of a restore did not end within " + timeout.toHours() + " hours");
            } else if (process.exitValue() != 0) {
                throw new ArchiverException(
                        program.failures().getOrDefault(process.exitValue(), ArchiverException.Kind.FAILED),
                        "the test of a restore failed: archive=" + archive + ", exitCode=" + process.exitValue() + ", "
                                + report(output));
            }
            LOG.info("the test of a restore passed: archive={}", archive);
        } finally {
            stop();
            scratch.close();
        }
    }

    private List<String> command(Path scratch) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(JvmFlags.required(Runtime.version().feature()));
        command.addAll(JvmFlags.ofApplication());
        command.addAll(userOptions);
        command.addAll(List.of("-XX:+UseSerialGC", "-Djava.io.tmpdir=" + scratch, "-cp", JvmFlags.classPath()));
        command.addAll(program.arguments());
        return command;
    }

    /** Returns the end of the test's output, as one line. */
    private static String report(Path output) throws IOException {
        try (InputStream in = Files.newInputStream(output)) {
            in.skipNBytes(Math.max(0, Files.size(output) - REPORT_BYTES_MAX));
            return new String(in.readAllBytes(), UTF_8).strip().replaceAll("\\s*\\R\\s*", " | ");
        }
    }

    /** Ends a test that is running. */
    void stop() {
        Process process = running;
        if (process != null) {
            process.destroyForcibly();
        }
    }

    /** Returns the age of the last good test, or else of this archiver. */
    public double ageSeconds() {
        return Math.max(0, System.currentTimeMillis() - (testedMillis == 0 ? startedMillis : testedMillis)) / 1e3;
    }

    public Duration interval() {
        return interval;
    }
}
