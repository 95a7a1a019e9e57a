package io.dsfm.ratis.cli;

import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Sets the log level from the environment or the command's default. This must happen before the first logger is
 * created, which is when {@link LogConfigurator} reads it.
 *
 * <p>Threading: the main thread.
 */
final class LogLevel {

    static final String VARIABLE = "DSFM_LOG_LEVEL";

    static final String RATIS_VARIABLE = "DSFM_RATIS_LOG_LEVEL";

    private static final String PROPERTY = "dsfm.log.level";

    private static final List<String> LEVELS = List.of("DEBUG", "ERROR", "INFO", "OFF", "TRACE", "WARN");

    private LogLevel() {}

    /** Returns the level in effect, which is INFO if none was set. */
    static String current() {
        return System.getProperty(PROPERTY, "INFO").toUpperCase(Locale.ROOT);
    }

    /**
     * Sets the level, unless it is already set.
     *
     * @param fallback the level to use if the environment sets none
     * @throws IllegalArgumentException if the environment names an unknown level
     */
    static void configure(Map<String, String> environment, String fallback) {
        String level = level(environment, VARIABLE, fallback);
        level(environment, RATIS_VARIABLE, "WARN");
        System.getProperties().putIfAbsent(PROPERTY, level);
    }

    private static String level(Map<String, String> environment, String variable, String fallback) {
        String found = environment.getOrDefault(variable, "");
        String level = found.isBlank() ? fallback : found.toUpperCase(Locale.ROOT);
        if (!LEVELS.contains(level)) {
            throw new IllegalArgumentException(
                    "environment: " + variable + ": found '" + found + "'; accepted: " + String.join(", ", LEVELS));
        }
        return level;
    }
}
