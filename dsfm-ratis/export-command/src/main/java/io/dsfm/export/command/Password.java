package io.dsfm.export.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.config.EncodedText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads the sink's password. */
final class Password {

    static final String VARIABLE = "DSFM_EXPORT_PASSWORD";
    static final String SOURCES = "--password-file FILE, or the environment variable " + VARIABLE;

    private static final int BYTES_MAX = 16 << 10;

    private Password() {}

    /** Returns the file's only line or, without a file, the environment variable; null if there is neither. */
    static @Nullable String read(@Nullable Path file, Map<String, String> environment) throws CommandException {
        if (file == null) {
            String value = environment.getOrDefault(VARIABLE, "");
            return value.isEmpty() ? null : value;
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            List<String> lines = EncodedText.reader(new ByteArrayInputStream(bytes), UTF_8)
                    .lines()
                    .filter(line -> !line.isEmpty())
                    .toList();
            if (bytes.length > BYTES_MAX || lines.size() != 1 || lines.get(0).indexOf('\ufffd') >= 0) {
                throw new CommandException(
                        ExitCode.USAGE,
                        "--password-file: not a password: file=" + file
                                + "; accepted: exactly one line, in UTF-8 or UTF-16");
            }
            return lines.get(0);
        } catch (IOException e) {
            throw new CommandException(ExitCode.USAGE, "--password-file: cannot read the file: " + e, e);
        }
    }
}
