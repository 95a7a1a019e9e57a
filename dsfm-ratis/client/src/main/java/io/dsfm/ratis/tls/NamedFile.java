package io.dsfm.ratis.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.ConfigException.Problem;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A file and the option that named it, for error messages.
 *
 * @param where the configuration file, or "command line"
 * @param key the option's name
 * @param content the bytes that the file had at some point, one per character; null to read it on demand
 */
record NamedFile(
        String where, String key, Path path, @Nullable String content) {

    NamedFile(String where, String key, Path path) {
        this(where, key, path, null);
    }

    /**
     * Returns the file with its current content, or with none if it is unreadable. Comparing contents detects every kind of
     * replacement, whereas timestamps miss copies that preserve them. A pipe keeps the content of its only read.
     */
    NamedFile reread() {
        if (content != null && Files.exists(path) && !Files.isRegularFile(path)) {
            return this;
        }
        try {
            return new NamedFile(where, key, path, Files.readString(path, ISO_8859_1));
        } catch (IOException e) {
            return new NamedFile(where, key, path); // read() reports the cause
        }
    }

    /** Returns the path as one word of a shell command. */
    String shellWord() {
        return "'" + path.toString().replace("'", "'\\''") + "'";
    }

    /** Omits the content, which may be a private key. */
    @Override
    public String toString() {
        return key + "=" + path;
    }

    ConfigException wrong(String what, String accepted) {
        return new ConfigException(new Problem(where, key, "found '" + path + "', " + what, accepted));
    }

    byte[] read(String accepted) throws ConfigException {
        try {
            return content == null ? Files.readAllBytes(path) : content.getBytes(ISO_8859_1);
        } catch (NoSuchFileException e) {
            throw wrong("which does not exist", accepted);
        } catch (AccessDeniedException e) {
            throw wrong("which this user may not read", accepted);
        } catch (IOException e) {
            throw wrong("which cannot be read (" + e.getMessage() + ")", accepted);
        }
    }

    interface Loading<T> {
        T load() throws ConfigException;
    }

    /**
     * Runs a load. On failure, adds its problems to the list and returns null, so that all errors are reported
     * together.
     */
    static <T> @Nullable T tryLoad(Loading<T> loading, List<Problem> problems) {
        try {
            return loading.load();
        } catch (ConfigException e) {
            problems.addAll(e.problems());
            return null;
        }
    }
}
