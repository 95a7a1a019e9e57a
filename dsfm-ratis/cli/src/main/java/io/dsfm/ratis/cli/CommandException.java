package io.dsfm.ratis.cli;

/**
 * An expected failure of a command. The user sees the message, and a stack trace only with {@code --verbose}.
 *
 * <p>Failure: the process exits with the exit code.
 */
public final class CommandException extends Exception {

    private static final long serialVersionUID = 1;

    private final ExitCode exitCode;

    /** Creates a failure with the given exit code. */
    public CommandException(ExitCode exitCode, String message) {
        super(message);
        this.exitCode = exitCode;
    }

    /** Creates a failure with a cause, which {@code message} should already describe. */
    public CommandException(ExitCode exitCode, String message, Throwable cause) {
        super(message, cause);
        this.exitCode = exitCode;
    }

    public static CommandException failed(String message) {
        return new CommandException(ExitCode.FAILED, message);
    }

    public static CommandException failed(String message, Throwable cause) {
        return new CommandException(ExitCode.FAILED, message, cause);
    }

    public static CommandException usage(String message) {
        return new CommandException(ExitCode.USAGE, message);
    }

    public static CommandException usage(String message, Throwable cause) {
        return new CommandException(ExitCode.USAGE, message, cause);
    }

    public static CommandException unreachable(String message) {
        return new CommandException(ExitCode.UNREACHABLE, message);
    }

    /** Returns the exit code for the process. */
    public ExitCode exitCode() {
        return exitCode;
    }
}
