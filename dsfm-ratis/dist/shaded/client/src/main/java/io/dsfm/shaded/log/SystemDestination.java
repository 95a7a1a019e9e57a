package io.dsfm.shaded.log;

import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/** A {@link System.Logger}, for a program without SLF4J. */
final class SystemDestination implements Destination {

    private final System.Logger logger;

    SystemDestination(String name) {
        logger = System.getLogger(name);
    }

    @Override
    public boolean isEnabled(Level level) {
        return logger.isLoggable(of(level));
    }

    @Override
    public void log(Level level, String message, @Nullable Throwable cause) {
        logger.log(of(level), message, cause);
    }

    private static System.Logger.Level of(Level level) {
        return switch (level) {
            case ERROR -> System.Logger.Level.ERROR;
            case WARN -> System.Logger.Level.WARNING;
            case INFO -> System.Logger.Level.INFO;
            case DEBUG -> System.Logger.Level.DEBUG;
            case TRACE -> System.Logger.Level.TRACE;
        };
    }
}
