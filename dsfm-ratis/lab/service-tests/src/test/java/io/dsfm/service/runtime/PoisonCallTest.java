package io.dsfm.service.runtime;

import static io.dsfm.service.runtime.Probe.note;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import example.poison.Bugs;
import io.dsfm.ratis.application.jar.JarMachine;
import io.dsfm.ratis.application.jar.VariantJar;
import io.dsfm.service.Code;
import io.dsfm.service.runtime.Driver.Output;
import io.dsfm.service.runtime.probe.Note;
import io.dsfm.service.store.HeapStore;
import io.dsfm.service.testkit.ServiceTester;
import io.dsfm.service.wire.Reply;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.internal.MachineInternals;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A call that runs into a limit is undone and has no output, and no limit changes the output of another call. */
final class PoisonCallTest {

    private static final long SMALL_STACK_BYTES = 256 << 10;

    @TempDir
    private static Path directory;

    private static StateMachineProvider bugs;

    private Driver driver;

    @BeforeAll
    static void load() throws IOException {
        bugs = GuardedJar.open(Bugs.class, directory);
    }

    @BeforeEach
    void start() {
        driver = new Driver(bugs.create());
        assertThat(run("count 1").failure).isNull();
    }

    @AfterEach
    void removeHook() {
        System.getProperties().remove(Bugs.HOOK);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"empty-loop", "reads", "scans", "overwrites", "sleeps", "catches", "swallows", "stream", "hook"})
    void abortEndsTheCallAndLeavesNoTrace(String bug) {
        abortAtHook();

        assertAborts(bug, "runs too long");
    }

    @ParameterizedTest
    @ValueSource(strings = {"reads", "scans", "overwrites", "sleeps", "hook"})
    void untransformedCodeIsStoppedAtItsTableOperations(String bug) {
        driver = Driver.of(Bugs.class, "heap");
        abortAtHook();

        assertAborts(bug, "runs too long");
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            nest -1,               recurses too deeply
            nest-in-finally -1,    recurses too deeply
            nest-in-monitor -1,    recurses too deeply
            nest-and-swallow -1,   recurses too deeply
            write-and-catch -1,    recurses too deeply
            streams -1,            recurses too deeply
            future -1,             recurses too deeply
            reference -1,          recurses too deeply
            foreign-reference -1,  recurses too deeply
            task -1,               recurses too deeply
            pattern 1000000,       recurses too deeply
            exits,                 tried to exit the JVM
            halts,                 tried to exit the JVM
            unlinked,              NoClassDefFoundError
            catches-out-of-memory, OutOfMemoryError
            """)
    void aFaultAbortsTheCallEvenIfItIsCaught(String bug, String reason) {
        assertAborts(bug, reason);
    }

    @Test
    void anAbortedCallCanBeExecutedAgain() throws IOException {
        Driver undisturbed = new Driver(bugs.create());
        undisturbed.submit("Run", note("count 1"));
        abortAtHook();
        assertThat(run("hook").abort).isNotNull();
        removeHook();
        MachineInternals.of(driver.machine).abortCall(); // there is no call to abort

        driver.sequence--;

        assertThat(text(run("hook").reply()))
                .isEqualTo(text(undisturbed.submit("Run", note("hook")).reply()));
        assertThat(driver.digest()).isEqualTo(undisturbed.digest());
    }

    @Test
    void finallyBlocksRunWhenACallIsAbortedOrRepeatedOnADeeperStack() throws IOException {
        assertThat(run("scoped 200000").abort).isNull();
        abortAtHook();
        assertThat(run("scoped").abort).isNotNull();
        removeHook();

        assertThat(text(run("scopes").reply())).endsWith(" 0");
    }

    @Test
    void theStackShowsTheLoop() {
        int[] hooks = {0};
        setHook(() -> {
            if (++hooks[0] == 2) {
                MachineInternals.of(driver.machine).abortCall();
            }
        });

        assertThat(run("empty-loop").abort.getStackTrace()[0].toString()).contains("Bugs.spin(Bugs.java:");
    }

    @Test
    void aClassInitializerIsNeitherStoppedNorInterrupted() throws IOException {
        abortAtHook();
        assertAborts("initialize", "runs too long");

        assertThat(result("initialize")).isEqualTo(result("count 10"));
    }

    @Test
    void probingForAClassIsNoFault() throws IOException {
        assertThat(result("probe")).isEqualTo(7);
        assertThat(result("probe")).isEqualTo(7);
    }

    @Test
    void streamsStayOnTheThreadOfTheCall() throws IOException {
        assertThat(result("threads")).isEqualTo(1);
        assertThat(result("parallel")).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"nest", "streams", "future", "nest-in-finally", "nest-in-monitor", "nest-and-swallow"})
    void deepRecursionSucceedsOnASmallStack(String shape) throws Exception {
        assertThat(onStack(SMALL_STACK_BYTES, () -> result(shape + " 20000"))).isEqualTo(20_000);
    }

    @Test
    void aReplayGetsAMuchLargerStack() throws IOException {
        assertThat(run("streams 100000").abort).isNotNull();
        driver.isReplay = true;

        assertThat(result("streams 100000")).isEqualTo(100_000);
    }

    @ParameterizedTest
    @CsvSource({
        "write-at-bottom, 6000, 59",
        "write-and-catch, 6000, 59",
        "write-at-each-level, 4000, 197",
        "write-in-streams, 400, 7"
    })
    @Tag("slow")
    void theSizeOfTheStackChangesNoResult(String shape, int depthMax, int step) throws Exception {
        for (int depth = 0; depth < depthMax; depth += step) {
            Note request = note(shape + " " + depth);
            Callable<String> call = () -> {
                Driver fresh = new Driver(bugs.create());
                Output output = fresh.submit("Run", request);
                return text(output.reply()) + " " + output.events.size() + " " + fresh.digest();
            };
            String expected = onStack(64 << 20, call);

            assertThat(onStack(SMALL_STACK_BYTES, call)).as(request.getText()).isEqualTo(expected);
        }
    }

    @Test
    void theGroupsDecisionFailsAnInputWithTheCauseOfItsAbort() {
        Throwable cause = run("exits").abort;
        long digest = driver.digest();

        driver.sequence--;
        Output here = driver.failInput("Run", note("exits"));
        Output elsewhere = driver.failInput("Run", note("exits"));

        assertThat(here.failure).isSameAs(cause);
        assertThat(here.reply().code()).isEqualTo(Code.INTERNAL);
        assertThat(here.reply().message())
                .isEqualTo("the handler failed, and the call was rolled back: method=Run, sequence=2;"
                        + " see the node's log for the exception");
        assertThat(elsewhere.failure).isNotSameAs(cause).hasMessageContaining("method=Run");
        assertThat(driver.digest()).isEqualTo(digest);
    }

    @Test
    void anAbortedTimerStaysPendingUntilTheGroupFailsIt() {
        run("timer nest -1");
        long digest = driver.digest();

        assertThat(driver.fire(1).abort).hasMessageContaining("method=probe.Alarm");
        assertThat(driver.digest()).isEqualTo(digest);
        assertThat(driver.failTimer(1).failure).hasMessageContaining("method=probe.Alarm");
        assertThat(driver.fire(1).failure).hasMessageContaining("not pending");
    }

    @Test
    void aTimerThatNeedsADeepStackFiresOnce() {
        run("timer nest 100000");

        assertThat(driver.fire(1).abort).isNull();
        assertThat(driver.fire(1).failure).hasMessageContaining("not pending");
    }

    @Test
    void anAbortedQueryRepliesInternal() {
        abortAtHook();

        assertThat(driver.query("Read", note("sleeps")).code()).isEqualTo(Code.INTERNAL);
        assertThat(driver.query("Read", note("nest -1")).code()).isEqualTo(Code.INTERNAL);
        assertThat(driver.query("Read", note("count 1")).code()).isNull();
    }

    @Test
    void anIndexFunctionAbortsItsWrite() throws IOException {
        driver = new Driver(GuardedJar.open(Bugs.WithIndex.class, directory).create());
        abortAtHook();

        assertAborts("later empty-loop", "runs too long");
        assertAborts("later unlinked", "NoClassDefFoundError");
    }

    @Test
    void aBackgroundStepIsUndone() throws IOException {
        run("fill 100");
        byte[] snapshot = driver.snapshot();
        driver = new Driver(GuardedJar.open(Bugs.WithIndex.class, directory).create());
        driver.restore(1, snapshot);
        long digest = driver.digest();
        abortAtHook();

        assertThat(driver.fire(StateMachine.BACKGROUND_TIMER_ID).abort).hasMessageContaining("method=acts");
        assertThat(driver.digest()).isEqualTo(digest);
    }

    @ParameterizedTest
    @ValueSource(strings = {"empty-loop", "overwrites", "exits"})
    @Tag("slow")
    void aStoppedMigrationLeavesTheOldVersionRunning(String bug) throws IOException {
        run("later " + bug);
        Driver second = new Driver(GuardedJar.open(Bugs.Second.class, directory).create());
        long digest = driver.digest();

        assertThatIOException()
                .isThrownBy(() -> JarMachine.transferable(second.machine)
                        .takeOver(1, JarMachine.transferable(driver.machine).state()))
                .withMessageContainingAll("the migration exceeded a limit", "method=@Migration");

        assertThat(driver.digest()).isEqualTo(digest);
        assertThat(result("count 1")).isZero();
    }

    @Test
    @Tag("slow")
    void aMigrationThatHangsIsLeftBehindAndItsRetryGetsMoreTime() throws Exception {
        run("later overwrites");
        byte[] snapshot = driver.snapshot();
        Driver second = Driver.of(Bugs.Second.class, "heap");
        Semaphore hang = new Semaphore(0);
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        setHook(() -> {
            thread.complete(Thread.currentThread());
            hang.acquireUninterruptibly();
        });

        assertThatIOException()
                .isThrownBy(() -> second.restore(1, snapshot))
                .withMessageContainingAll("the migration exceeded a limit", "1000 ms");
        hang.release();
        thread.get().join();

        setHook(() -> {
            try {
                Thread.sleep(Long.MAX_VALUE);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
        assertThatIOException().isThrownBy(() -> second.restore(1, snapshot)).withMessageContaining("4000 ms");
    }

    @Test
    void theOverrunsOfAnOlderLibraryAreIgnored() throws IOException {
        Definition definition = Definition.of(Bugs.class);
        var snapshot = new ByteArrayOutputStream();
        try (Rows rows = new Rows(HeapStore::new)) {
            rows.put(rows.table("$overruns"), "Run".getBytes(StandardCharsets.UTF_8), new byte[21]);
            var summary = new SnapshotFormat.Summary(definition.firstCatalog(), rows.rowCounts(), rows.digest());
            SnapshotFormat.write(summary, rows.current(), snapshot);
        }

        driver.restore(snapshot.toByteArray());

        assertThat(result("nest 3")).isEqualTo(3);
    }

    @Test
    void theTimeLimitIsTheStepsInNanosecondsAndAtLeastASecond() {
        assertThat(ServiceProvider.of(Bugs.class).get(0).callTimeLimit()).isEqualTo(Duration.ofSeconds(5));
        assertThat(ServiceProvider.of(Bugs.Second.class).get(0).callTimeLimit()).isEqualTo(Duration.ofSeconds(1));
    }

    @Test
    void aClassIsStillTransformedAfterABuildHasDeletedItsJar() throws IOException {
        Path jar = GuardedJar.write(Bugs.class, directory);
        driver = new Driver(VariantJar.open(jar, "bugs", "heap").create());

        Files.delete(jar);

        assertThat(result("parallel")).isZero();
    }

    @Test
    @Tag("slow")
    void keptMemoryIsStoppedBeforeTheHeapIsFullAndGarbageIsNot() throws Exception {
        Process child = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx400m",
                        "-XX:+UseG1GC",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-cp",
                        System.getProperty("java.class.path"),
                        SmallHeap.class.getName(),
                        directory.toString(),
                        "garbage 100",
                        "garbage 1048576",
                        "large-arrays",
                        "links",
                        "on a view large-arrays",
                        "on a view beside writes garbage 100")
                .redirectErrorStream(true)
                .start();
        try {
            assertThat(new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .contains(
                            "garbage 100: ok",
                            "garbage 1048576: ok",
                            "large-arrays: the call keeps too much memory",
                            "links: the call keeps too much memory",
                            "on a view large-arrays: INTERNAL, isBlamed=true",
                            "on a view beside writes garbage 100: INTERNAL, isBlamed=false");
        } finally {
            child.destroyForcibly();
        }
    }

    @Test
    void theTesterReportsAnAbortAndStaysUsable() {
        try (ServiceTester tester = ServiceTester.of(Bugs.class)) {
            assertThatThrownBy(() -> tester.call("Run", note("nest -1")))
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContainingAll("was aborted", "recurses too deeply", "method=Run");
            assertThatThrownBy(() -> {
                        tester.call("Run", note("timer unlinked"));
                        tester.advance(Duration.ofSeconds(1));
                    })
                    .hasMessageContaining("was aborted")
                    .hasRootCauseInstanceOf(NoClassDefFoundError.class);
            assertThat(tester.call("Read", note("nest 3"), Note.class).getText())
                    .isEqualTo("3");
        }
    }

    private void assertAborts(String bug, String reason) {
        long digest = driver.digest();

        Output output = run(bug);

        assertThat(output.abort).hasMessageContainingAll(reason, "method=Run");
        assertThat(output.failure).isNull();
        assertThat(output.sizeBytes).isZero();
        assertThat(driver.digest()).isEqualTo(digest);
        assertThat(Thread.interrupted()).isFalse();
    }

    /** Aborts from another thread, as a node does, at a known point of the handler. */
    private void abortAtHook() {
        setHook(() -> CompletableFuture.runAsync(MachineInternals.of(driver.machine)::abortCall)
                .join());
    }

    private static void setHook(Runnable hook) {
        System.getProperties().put(Bugs.HOOK, hook);
    }

    private static <T> T onStack(long stackBytes, Callable<T> call) throws Exception {
        FutureTask<T> task = new FutureTask<>(call);
        new Thread(null, task, "caller", stackBytes).start();
        return task.get();
    }

    private Output run(String text) {
        return driver.submit("Run", note(text));
    }

    private long result(String text) throws IOException {
        Output output = run(text);
        assertThat(output.abort).isNull();
        return Long.parseLong(text(output.reply()).split(" ", -1)[2]);
    }

    private static String text(Reply reply) throws IOException {
        assertThat(reply.code()).as(reply.message()).isNull();
        return Note.parseFrom(reply.response()).getText();
    }
}
