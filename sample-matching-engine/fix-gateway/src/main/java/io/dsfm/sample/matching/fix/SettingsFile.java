package io.dsfm.sample.matching.fix;

import io.dsfm.ratis.config.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import quickfix.ConfigError;
import quickfix.FieldConvertError;

/**
 * The settings file, which may change while the gateway runs.
 *
 * <p>Threading: one thread.
 */
final class SettingsFile {

    private static final Logger LOG = LoggerFactory.getLogger(SettingsFile.class);

    private final Path file;

    private Settings latest;
    private String readVersion;
    private String seenVersion;

    SettingsFile(Path file) throws ConfigError {
        this.file = file;
        readVersion = version();
        seenVersion = readVersion;
        latest = read();
    }

    /** The latest valid settings. */
    Settings latest() {
        return latest;
    }

    /** Reads a changed file once it has stayed the same since the previous call, so that it is not half written. */
    boolean refresh() {
        String previous = seenVersion;
        seenVersion = version();
        if (seenVersion.equals(readVersion) || !seenVersion.equals(previous)) {
            return false;
        }
        readVersion = seenVersion;
        try {
            latest = read();
            return true;
        } catch (ConfigError | IllegalArgumentException e) {
            LOG.warn("ignores the changed settings, which are invalid: file={}, {}", file, e.getMessage());
            return false;
        }
    }

    private Settings read() throws ConfigError {
        try {
            return new Settings(file);
        } catch (NoSuchFileException e) {
            throw new ConfigError("no such file: " + e.getFile(), e);
        } catch (ConfigException | FieldConvertError | IOException e) {
            throw new ConfigError(e.getMessage(), e);
        }
    }

    private String version() {
        try {
            return Files.getLastModifiedTime(file) + " " + Files.size(file);
        } catch (IOException e) {
            return "missing";
        }
    }
}
