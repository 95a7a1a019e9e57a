package io.dsfm.export.command;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.config.SecretFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Finds the sink's password. */
final class Password {

    static final String VARIABLE = "DSFM_EXPORT_PASSWORD";
    static final String SOURCES = "--password-file FILE, or the environment variable " + VARIABLE;

    private Password() {}

    /** Supplies the file's current line or, without a file, the environment variable; null if there is neither. */
    static @Nullable Supplier<String> source(@Nullable Path file, Map<String, String> environment)
            throws CommandException {
        if (file == null) {
            String value = environment.getOrDefault(VARIABLE, "");
            return value.isEmpty() ? null : () -> value;
        }
        try {
            return new SecretFile<>(file, SecretFile::onlyLine);
        } catch (IllegalArgumentException e) {
            throw new CommandException(
                    ExitCode.USAGE, "--password-file: not a password: file=" + file + "; " + e.getMessage(), e);
        } catch (IOException e) {
            throw new CommandException(ExitCode.USAGE, "--password-file: cannot read the file: " + e, e);
        }
    }
}
