package io.dsfm.service.runtime;

import static io.dsfm.service.runtime.Probe.note;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import example.poison.Bugs;
import example.poison.LibraryBugs;
import io.dsfm.ratis.jar.JarMachine;
import io.dsfm.ratis.jar.VariantJar;
import io.dsfm.service.Code;
import io.dsfm.service.runtime.Driver.Output;
import io.dsfm.service.runtime.probe.Note;
import io.dsfm.service.wire.Reply;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A call that loops, recurses or allocates without end fails alone, and at the same point wherever it runs. */
final class PoisonCallTest {

    /** Takes a third of the budget, and far more than a reduced one. */
    private static final String HEAVY = "count 1000000";

    @TempDir
    private static Path directory;

    private static StateMachineProvider bugs;

    private Driver driver;

    @BeforeAll
    static void load() throws IOException {
        bugs = MeteredJar.open(Bugs.class, directory);
    }

    @BeforeEach
    void start() {
        driver = new Driver(bugs.create());
        assertThat(run("count 1").failure).isNull();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            empty-loop,            runs too long
            arithmetic,            runs too long
            reads,                 runs too long
            scans,                 runs too long
            writes,                runs too long
            overwrites,            runs too long
            formats,               runs too long
            sorts,                 runs too long
            searches,              runs too long
            sleeps,                runs too long
            throws,                runs too long
            catches,               runs too long
            swallows,              runs too long
            inserts,               runs too long
            maximum,               runs too long
            rebuilds,              runs too long
            squares,               runs too long
            recursion,             recurses too deeply
            recursion-with-writes, runs too long
            recursion-in-streams,  recurses too deeply
            recursion-in-finally,  recurses too deeply
            recursion-in-jdk,      recurses too deeply
            stream,                allocates too much memory
            large-arrays,          allocates too much memory
            huge-array,            allocates too much memory
            huge-matrix,           allocates too much memory
            huge-list,             allocates too much memory
            huge-text,             allocates too much memory
            boxes,                 allocates too much memory
            entries,               allocates too much memory
            links,                 allocates too much memory
            rows,                  runs too long
            appends,               allocates too much memory
            doubles-text,          allocates too much memory
            doubles-builder,       allocates too much memory
            doubles-list,          allocates too much memory
            collects,              allocates too much memory
            range-sum,             runs too long
            range-array,           allocates too much memory
            range-list,            allocates too much memory
            range-set,             allocates too much memory
            range-groups,          allocates too much memory
            range-joined,          allocates too much memory
            iterate-list,          allocates too much memory
            random-sorted,         allocates too much memory
            distinct,              allocates too much memory
            dates,                 allocates too much memory
            parallel,              runs too long
            add-reference,         allocates too much memory
            append-reference,      allocates too much memory
            factorial,             runs too long
            power,                 runs too long
            exponent,              runs too long
            rounds,                runs too long
            repeats,               allocates too much memory
            replaces,              allocates too much memory
            joins,                 allocates too much memory
            cube,                  allocates too much memory
            pads,                  runs too long
            appends-range,         allocates too much memory
            writes-range,          allocates too much memory
            doubles-bytes,         allocates too much memory
            adds-builders,         allocates too much memory
            nests-messages,        allocates too much memory
            sleeps-in-units,       runs too long
            same-date,             runs too long
            """)
    void failsAndUndoesOnlyThatCall(String bug, String reason) throws IOException {
        Output failed = run(bug);

        assertThat(failed.failure).hasMessageContainingAll(reason, "method=Run");
        assertThat(failed.failure.getStackTrace()).isNotEmpty();
        assertThat(failed.reply().code()).isEqualTo(Code.INTERNAL);
        assertThat(failed.reply().message()).contains("rolled back: method=Run, sequence=2");
        assertThat(failed.events).isEmpty();
        assertThat(text(driver.query("Read", note("sum")))).isEqualTo("0 count 1");
        assertThat(text(run("count 3").reply())).as("the id was not used up").startsWith("2 ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"pages", "fields", "wrapped-rows"})
    void rowsCountAsMemoryOnceTheyAreKept(String bug) {
        run("fill-large 100");

        assertThat(run(bug).failure).hasMessageContaining("allocates too much memory");
    }

    @Test
    void aScanAndAMigrationMayGoThroughMoreDataThanACallCanKeep() throws IOException {
        for (int i = 0; i < 6; i++) {
            assertThat(run("fill-large 500").failure).isNull();
        }
        Driver third = new Driver(MeteredJar.open(Bugs.Third.class, directory).create());

        assertThat(text(driver.query("Read", note("top")))).startsWith("2991 ");
        third.restore(1, driver.snapshot());

        assertThat(text(third.query("Read", note("count 0")))).isEqualTo("0 FILL-LARGE 500");
    }

    @Test
    void aReplayHasTheSameLimitAlthoughItsLoggerIsSilent() {
        long largest = largest(bugs, "log");
        driver.isReplay = true;

        assertThat(largest).isLessThan(100_000);
        assertThat(run("log " + (largest - 1)).failure).isNull();
        assertThat(run("log " + (largest + 2)).failure).isNotNull();
    }

    @Test
    void aTimerThatExceedsAReducedBudgetFiresAgainWithAFullOne() {
        run("timer empty-loop 1");
        run("timer empty-loop 2");
        run("timer " + HEAVY);
        assertThat(driver.fire(1).timers).isEmpty();
        assertThat(driver.fire(2).timers).isEmpty();

        driver.nowNanos += 1;
        long laterNanos = driver.nowNanos + Overruns.PERIOD.toNanos();
        assertThat(driver.fire(3).timers).containsExactly("schedule 3 at " + laterNanos);
        driver.nowNanos = laterNanos;

        assertThat(driver.fire(3).failure).isNull();
    }

    @Test
    void meteringChangesNoResultOfALibraryCall() throws IOException {
        assertThat(text(run("sound").reply())).endsWith(" " + LibraryBugs.sound());
    }

    @Test
    void theHighestLimitsLetACallOfAnySizeSucceed() throws IOException {
        driver = new Driver(MeteredJar.open(Bugs.Unlimited.class, directory).create());

        assertThat(text(run("fill 700000").reply())).endsWith(" 700001");
    }

    @Test
    void theStackBeginsInTheLoop() {
        assertThat(run("empty-loop").failure.getStackTrace()[0].toString()).contains("Bugs.spin(Bugs.java:");
    }

    @Test
    void aTimerAndAQueryFailToo() throws IOException {
        run("timer empty-loop");

        assertThat(driver.fire(1).failure).hasMessageContainingAll("runs too long", "method=probe.Alarm");
        long digest = driver.digest();
        assertThat(driver.query("Read", note("empty-loop")).code()).isEqualTo(Code.INTERNAL);
        assertThat(driver.query("Read", note("recursion")).code()).isEqualTo(Code.INTERNAL);
        assertThat(driver.digest()).isEqualTo(digest);
        assertThat(text(driver.query("Read", note("count 0")))).isEqualTo("0 timer empty-loop");
        assertThat(driver.query("Read", note(HEAVY)).code())
                .as("the budget is reduced after two overruns")
                .isEqualTo(Code.INTERNAL);
    }

    @Test
    void aMigrationThatNeverEndsLeavesTheOldVersionRunning() throws IOException {
        Driver second = new Driver(MeteredJar.open(Bugs.Second.class, directory).create());
        long digest = driver.digest();

        assertThatThrownBy(() -> JarMachine.transferable(second.machine)
                        .takeOver(1, JarMachine.transferable(driver.machine).state()))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("the migration failed", "runs too long");

        assertThat(driver.digest()).isEqualTo(digest);
        assertThat(text(driver.query("Read", note("count 0")))).isEqualTo("0 count 1");
        assertThat(run("count 1").failure).isNull();
    }

    @Test
    void deepRecursionSucceedsOnASmallStackAndTakesEffectOnce() throws Exception {
        Driver shallow = new Driver(bugs.create());
        shallow.submit("Run", note("count 1"));
        FutureTask<Output> deep = new FutureTask<>(() -> run("nest 19000"));

        new Thread(null, deep, "small-stack", 256 << 10).start();

        String idAndRandom = text(shallow.submit("Run", note("count 0")).reply());
        assertThat(text(deep.get().reply())).isEqualTo(idAndRandom.replaceFirst("0$", "19000"));
        assertThat(deep.get().events).hasSize(1);
    }

    @Test
    void aClassIsStillMeteredAfterABuildHasDeletedItsJar() throws IOException {
        Path jar = MeteredJar.write(Bugs.class, directory);
        driver = new Driver(VariantJar.open(jar, "bugs", "heap").create());

        Files.delete(jar);

        assertThat(run("links").failure).hasMessageContaining("allocates too much memory");
    }

    @Test
    void aClassInitializerIsNotCounted() {
        assertThat(run("initialize").failure).isNull();
        assertThat(run("probe 100000000").failure)
                .as("counting resumes after one has failed")
                .isNotNull();
    }

    /** A change of the costs would alter which calls fail when a log is replayed. */
    @Test
    void theCostsAreFixed() {
        assertThat(largest(bugs, "nest")).isEqualTo(19_997);
        assertThat(largest(bugs, "fill")).isEqualTo(5_985);
    }

    @ParameterizedTest
    @ValueSource(strings = {"count", "mixed"})
    void theFirstCallOfAJvmHasTheSameLimitAsAnyOther(String work) throws IOException {
        long largest = largest(bugs, work);

        assertThat(largest).isGreaterThan(1_000);
        assertThat(succeeds(MeteredJar.open(Bugs.class, directory), work, largest))
                .isTrue();
        assertThat(succeeds(MeteredJar.open(Bugs.class, directory), work, largest + 1))
                .isFalse();
    }

    @Test
    void aRetryGetsAReducedBudgetAndOtherCallsDoNot() {
        assertThat(run("empty-loop").failure).hasMessageContaining("up to 50000000 steps");
        assertThat(run("empty-loop").failure).hasMessageContaining("the limits are reduced");
        assertThat(run(HEAVY).failure).isNull();
    }

    @Test
    void twoOverrunsReduceTheWholeMethodForAWhileEvenAfterARestore() throws IOException {
        run("empty-loop 1");
        run("empty-loop 2");
        byte[] snapshot = driver.snapshot();
        driver = new Driver(bugs.create());
        driver.restore(snapshot);

        driver.nowNanos += Overruns.PERIOD.toNanos() - 1;
        assertThat(run("empty-loop 3").failure).hasMessageContaining("the limits are reduced");
        assertThat(run(HEAVY).failure).hasMessageContaining("the limits are reduced");
        assertThat(run("count 100").failure).isNull();
        driver.nowNanos++;
        assertThat(run(HEAVY).failure).isNull();
    }

    @Test
    void aRollbackForgetsAnOverrun() {
        long digest = driver.digest();
        driver.revertible().mark(1);
        run("empty-loop");

        driver.revertible().revertTo(1);

        assertThat(driver.digest()).isEqualTo(digest);
        assertThat(run("empty-loop").failure).hasMessageContaining("up to 50000000 steps");
    }

    private static long largest(StateMachineProvider service, String work) {
        long largest = 0;
        for (long step = 1 << 22; step > 0; step /= 2) {
            largest += succeeds(service, work, largest + step) ? step : 0;
        }
        return largest;
    }

    private static boolean succeeds(StateMachineProvider service, String work, long size) {
        return new Driver(service.create()).submit("Run", note(work + " " + size)).failure == null;
    }

    private Output run(String text) {
        return driver.submit("Run", note(text));
    }

    private static String text(Reply reply) throws IOException {
        assertThat(reply.code()).as(reply.message()).isNull();
        return Note.parseFrom(reply.response()).getText();
    }
}
