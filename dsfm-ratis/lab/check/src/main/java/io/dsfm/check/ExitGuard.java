package io.dsfm.check;

import io.dsfm.check.project.ApplicationFrames;
import io.dsfm.ratis.cli.ExitCode;
import java.io.PrintWriter;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps an application that calls {@link System#exit} in a replay from ending the command with an exit code of its choice.
 * That call waits for the shutdown hooks, so this hook lets the check finish, and then halts with the check's own code.
 */
final class ExitGuard {

    private final CompletableFuture<ExitCode> outcome = new CompletableFuture<>();
    private final Thread command = Thread.currentThread();
    private final PrintWriter err;

    private ExitGuard(PrintWriter err) {
        this.err = err;
    }

    /** Guards the rest of this process's life. Call it on the command's thread. */
    static ExitGuard install(PrintWriter err) {
        ExitGuard guard = new ExitGuard(err);
        Runtime.getRuntime().addShutdownHook(new Thread(guard::onShutdown, "check-exit"));
        return guard;
    }

    /** Says that the command has printed its verdict, or has failed. Only the first call counts. */
    void onFinished(ExitCode exitCode) {
        outcome.complete(exitCode);
    }

    private void onShutdown() {
        Map<Thread, StackTraceElement[]> stacks = Thread.getAllStackTraces();
        if (stacks.values().stream().noneMatch(ApplicationFrames::isExiting)) {
            return; // a signal, or the command's own exit
        }
        // The command cannot finish if it is the caller itself.
        boolean canFinish = !ApplicationFrames.isExiting(command.getStackTrace());
        ExitCode exitCode = canFinish ? outcome.join() : ExitCode.FAILED;
        if (exitCode == ExitCode.FAILED) {
            err.println("dsfm check: no verdict, and the application or its FaultCheck has called System.exit");
        }
        Runtime.getRuntime().halt(exitCode.code());
    }
}
