package io.dsfm.ratis.cli.common;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.Dsfm;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.client.IndeterminateException;
import io.dsfm.ratis.client.RefusedException;
import io.dsfm.ratis.client.SessionLostException;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.node.NodeFailedException;
import io.dsfm.ratis.node.NodeStartException;
import io.dsfm.ratis.stored.replay.ReplayException;
import io.dsfm.ratis.stored.restore.RestoreException;
import io.dsfm.ratis.support.disk.DiskFault;
import java.io.PrintWriter;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Prints why a command failed, and determines the exit code. */
public final class FailureReport {

    private FailureReport() {}

    public static int onUsageError(ParameterException failure, String[] arguments) {
        CommandLine command = failure.getCommandLine();
        PrintWriter err = command.getErr();
        err.println(command.getCommandSpec().qualifiedName() + ": " + failure.getMessage());
        UnmatchedArgumentException.printSuggestions(failure, err);
        err.println("See '" + command.getCommandSpec().qualifiedName() + " --help'.");
        return ExitCode.USAGE.code();
    }

    public static int onFailure(Exception failure, CommandLine command) {
        if (failure instanceof OutputException output && output.isBrokenPipe()) {
            return ExitCode.OK.code();
        }
        PrintWriter err = command.getErr();
        Optional<String> newer = NewerClass.describe(failure);
        if (newer.isPresent()) {
            return onNewerClass(newer.get(), command);
        }
        ExitCode exitCode = exitCode(failure);
        String name = command.getCommandSpec().qualifiedName();
        boolean isExpected = failure instanceof CommandException
                || failure instanceof NodeFailedException
                || failure instanceof ReplayException
                || failure instanceof RestoreException;
        boolean internal = exitCode == ExitCode.INTERNAL && !isExpected;
        String message = internal ? "internal error: " + failure : String.valueOf(failure.getMessage());
        message.lines().forEach(line -> err.println(name + ": " + line));
        boolean verbose = command.getCommandSpec().root().userObject() instanceof Dsfm dsfm && dsfm.verbose();
        if (verbose || internal) {
            failure.printStackTrace(err);
        }
        return exitCode.code();
    }

    /** Reports an {@link Error}, which picocli does not pass to its exception handler. */
    public static int onError(Error error, CommandLine command) {
        Optional<String> newer = NewerClass.describe(error);
        if (newer.isPresent()) {
            return onNewerClass(newer.get(), command);
        }
        PrintWriter err = command.getErr();
        err.println("dsfm: internal error: " + error);
        if (error instanceof IllegalAccessError) {
            err.println("dsfm: the JVM is missing options that the 'dsfm' launcher sets, such as --add-opens");
        }
        error.printStackTrace(err);
        return ExitCode.INTERNAL.code();
    }

    private static int onNewerClass(String message, CommandLine command) {
        command.getErr().println(command.getCommandSpec().qualifiedName() + ": " + message);
        return ExitCode.USAGE.code();
    }

    /** Maps a failure to its exit code. Unexpected failures are internal errors. */
    public static ExitCode exitCode(Throwable failure) {
        if (failure instanceof CommandException expected) {
            return expected.exitCode();
        }
        if (failure instanceof ConfigException
                || failure instanceof NodeFailedException && failure.getCause() instanceof ConfigException) {
            return ExitCode.USAGE;
        }
        if (failure instanceof DamagedDataException
                || failure instanceof NodeFailedException && failure.getCause() instanceof DamagedDataException) {
            return ExitCode.DAMAGED_DATA;
        }
        if (failure instanceof NodeStartException start) {
            return switch (start.kind()) {
                case CONFIGURATION -> ExitCode.USAGE;
                case DAMAGED -> ExitCode.DAMAGED_DATA;
                case FAILED -> ExitCode.FAILED;
            };
        }
        if (failure instanceof ReplayException replay) {
            return switch (replay.kind()) {
                case NOT_FOUND -> ExitCode.FAILED;
                case DIFFERENCE -> ExitCode.DIVERGENCE;
                case STATE_MACHINE -> ExitCode.INTERNAL;
            };
        }
        if (failure instanceof RestoreException restore) {
            return switch (restore.kind()) {
                case NOT_THERE -> ExitCode.FAILED;
                case STATE_MACHINE -> ExitCode.INTERNAL;
                case DIFFERENCE -> ExitCode.DIVERGENCE;
            };
        }
        if (failure instanceof IndeterminateException) {
            return ExitCode.UNREACHABLE;
        }
        if (failure instanceof RefusedException refused && refused.reason() == RefusedException.Reason.NOT_PERMITTED) {
            return ExitCode.NOT_PERMITTED;
        }
        if (failure instanceof RefusedException
                || failure instanceof SessionLostException
                || failure instanceof OutputException) {
            return ExitCode.FAILED;
        }
        return ExitCode.INTERNAL;
    }

    /** Returns the message, with the exception's name if the message is only a path. */
    public static String describe(Exception failure) {
        return DiskFault.describe(failure);
    }
}
