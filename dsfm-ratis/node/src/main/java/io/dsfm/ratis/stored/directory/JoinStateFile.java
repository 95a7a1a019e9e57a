package io.dsfm.ratis.stored.directory;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.member.JoinState;
import io.dsfm.ratis.core.base.member.JoinStatus;
import io.dsfm.ratis.support.disk.SmallFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Persists a {@link JoinState} in the data directory, as one {@code key=value} line per field. The file is written
 * before the node acts on the new state, so it is accurate after a crash at any point.
 */
public final class JoinStateFile {

    public static final String NAME = SmallFile.JOIN_STATE.fileName();
    /** The number of values. A node that is being added has one more. */
    private static final int LINES = 4;

    private static final String LET_IN = "let-in";

    private JoinStateFile() {}

    /** Returns a random, positive id for a new data directory. */
    public static long newDirectoryId() {
        return 1 + (new SecureRandom().nextLong() & Long.MAX_VALUE - 1);
    }

    /**
     * Reads the file without changing anything.
     *
     * @return empty if there is no file, as in a new directory or one written by version 0.1
     * @throws IllegalArgumentException if the file is corrupt
     */
    public static Optional<JoinState> find(Path directory) throws IOException {
        return Files.exists(directory.resolve(NAME)) ? Optional.of(read(directory)) : Optional.empty();
    }

    /** Whether the file is as this version has written it. */
    public static boolean isIntact(Path directory) {
        return SmallFile.JOIN_STATE.isIntact(directory);
    }

    /** Reads the file, and throws {@link IllegalArgumentException} if it is corrupt. */
    static JoinState read(Path directory) throws IOException {
        try {
            return parse(SmallFile.JOIN_STATE.read(directory, DamagedDataException.FROM_THE_OTHERS));
        } catch (DamagedDataException e) {
            throw new IllegalArgumentException(e.found(), e);
        }
    }

    private static JoinState parse(String text) {
        String[] lines = text.lines().filter(line -> !line.startsWith("#")).toArray(String[]::new);
        if (lines.length != LINES && lines.length != LINES + 1) {
            throw new IllegalArgumentException(
                    "found " + lines.length + " values, accepted: " + LINES + " or " + (LINES + 1));
        }
        String founders = value(lines[3], "founders");
        return new JoinState(
                JoinStatus.valueOf(value(lines[0], "standing").toUpperCase(Locale.ROOT)),
                HexFormat.fromHexDigitsToLong(value(lines[1], "life")),
                HexFormat.fromHexDigitsToLong(value(lines[2], "identity")),
                founders.isEmpty()
                        ? Set.of()
                        : Set.of(founders.split(",")).stream()
                                .map(HexFormat::fromHexDigitsToLong)
                                .collect(Collectors.toSet()),
                lines.length == LINES ? null : entry(value(lines[LINES], LET_IN)));
    }

    private static EntryId entry(String text) {
        if (!text.matches("\\d{1,18}/\\d{1,18}")) {
            throw new IllegalArgumentException(
                    "found '" + LET_IN + "=" + text + "', accepted: " + LET_IN + "=TERM/INDEX");
        }
        int slash = text.indexOf('/');
        return new EntryId(Long.parseLong(text.substring(0, slash)), Long.parseLong(text.substring(slash + 1)));
    }

    private static String value(String line, String key) {
        if (!line.startsWith(key + "=")) {
            throw new IllegalArgumentException("found '" + line + "', accepted: " + key + "=...");
        }
        return line.substring(key.length() + 1);
    }

    /** Replaces the file atomically and durably. */
    public static void write(Path directory, JoinState state) throws IOException {
        EntryId admittedAt = state.admittedAt();
        HexFormat hex = HexFormat.of();
        String text = "# How this node joined its group. Written by the node; never copy it to another node.\n"
                + "standing=" + state.status().name().toLowerCase(Locale.ROOT) + "\n"
                + "life=" + hex.toHexDigits(state.directoryId()) + "\n"
                + "identity=" + hex.toHexDigits(state.identity()) + "\n"
                + "founders="
                + new TreeSet<>(state.founders()).stream().map(hex::toHexDigits).collect(Collectors.joining(","))
                + "\n"
                + (admittedAt == null ? "" : LET_IN + "=" + admittedAt.term() + "/" + admittedAt.index() + "\n");
        SmallFile.JOIN_STATE.write(directory, text);
    }
}
