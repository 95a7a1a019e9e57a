package io.dsfm.check;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.check.judge.Judge;
import io.dsfm.check.judge.Logs;
import io.dsfm.check.judge.Verdict;
import io.dsfm.check.observed.Observations;
import io.dsfm.check.project.Application;
import io.dsfm.check.project.Calls;
import io.dsfm.check.run.FaultRun;
import io.dsfm.check.run.Schedule;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * One check: the run under faults, and then its judgment.
 *
 * @param progress receives a line for each step
 */
record Check(Application application, Calls calls, Schedule schedule, Path directory, Consumer<String> progress) {

    Verdict run() throws CommandException, IOException, InterruptedException {
        progress.accept("checking " + application.describe() + ", seed " + schedule.seed());
        progress.accept("calls: " + calls.origin() + "; invariants: " + application.invariantNames());
        // The replays execute every call several times, and would bury the report in the application's own output.
        PrintStream out = System.out;
        PrintStream err = System.err;
        try (PrintStream log = new PrintStream(Files.newOutputStream(directory.resolve("check.log")), true, UTF_8)) {
            System.setOut(log);
            System.setErr(log);
            return runAndJudge();
        } catch (IOException | UncheckedIOException e) {
            throw CommandException.failed("the check could not finish: " + e.getMessage() + "; see " + directory, e);
        } finally {
            System.setOut(out);
            System.setErr(err);
        }
    }

    private Verdict runAndJudge() throws CommandException, IOException, InterruptedException {
        Observations observed = new FaultRun(application, calls, schedule, directory, progress).run();
        Logs.Log log;
        try {
            log = Logs.newest(observed.completeDirectories());
        } catch (Logs.DamagedException e) {
            return Judge.ofDamagedLogs(application, observed, e);
        }
        Verdict verdict = new Judge(application, observed, log, progress).decide();
        if (verdict.kind() == Verdict.Kind.PASSED) {
            for (Path data : observed.dataDirectories()) {
                FileTree.delete(data);
            }
        }
        return verdict;
    }
}
