package io.dsfm.ratis.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Objects;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.SimpleFormatter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends {@code java.util.logging}, and with it {@link System.Logger}, to the node's log. The JDK instantiates this class
 * when it first needs its logging configuration, so a process that does not log pays nothing. Host processes inherit the
 * system property that names it.
 *
 * <p>Threading: thread-safe.
 */
public final class JulBridge {

    private static final String CONFIG_CLASS = "java.util.logging.config.class";
    private static final String CONFIG_FILE = "java.util.logging.config.file";

    /** Called by {@link LogManager}. */
    public JulBridge() throws IOException {
        String level = switch (LogLevel.current()) {
            case "TRACE" -> "ALL";
            case "DEBUG" -> "FINE";
            default -> "INFO";
        };
        // At FINE, the JDK itself would log every certificate and process.
        String configuration = "handlers=" + Forwarder.class.getName() + "\n.level=" + level
                + "\njava.level=INFO\njavax.level=INFO\njdk.level=INFO\nsun.level=INFO\n";
        LogManager.getLogManager().readConfiguration(new ByteArrayInputStream(configuration.getBytes(ISO_8859_1)));
    }

    /** Selects this configuration, unless the user has chosen another. */
    static void install() {
        if (System.getProperty(CONFIG_CLASS) == null && System.getProperty(CONFIG_FILE) == null) {
            System.setProperty(CONFIG_CLASS, JulBridge.class.getName());
        }
    }

    public static final class Forwarder extends Handler {

        private final Formatter parameters = new SimpleFormatter();

        @Override
        public void publish(LogRecord record) {
            Logger logger = LoggerFactory.getLogger(Objects.requireNonNullElse(record.getLoggerName(), "anonymous"));
            String message = parameters.formatMessage(record);
            int level = record.getLevel().intValue();
            if (level >= Level.SEVERE.intValue()) {
                logger.error(message, record.getThrown());
            } else if (level >= Level.WARNING.intValue()) {
                logger.warn(message, record.getThrown());
            } else if (level >= Level.INFO.intValue()) {
                logger.info(message, record.getThrown());
            } else if (level >= Level.FINE.intValue()) {
                logger.debug(message, record.getThrown());
            } else {
                logger.trace(message, record.getThrown());
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
