package io.dsfm.shaded.log;

import java.lang.reflect.Method;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/** A logger of the program's own SLF4J. It uses only methods that every version has. */
final class Slf4jDestination implements Destination {

    /** Assembled at run time, because the build would relocate a constant. */
    private static final String PACKAGE = String.join(".", "org", "slf4j");

    private record Methods(Method isEnabled, Method log) {}

    private final Object logger;
    private final Map<Level, Methods> methods;

    private Slf4jDestination(Object logger, Map<Level, Methods> methods) {
        this.logger = logger;
        this.methods = methods;
    }

    /** Returns the source of loggers by name, or empty if the program has no usable SLF4J. */
    static Optional<Function<String, Destination>> factory() {
        try {
            Method getLogger = Class.forName(PACKAGE + ".LoggerFactory").getMethod("getLogger", String.class);
            Class<?> type = getLogger.getReturnType();
            Map<Level, Methods> methods = new EnumMap<>(Level.class);
            for (Level level : Level.values()) {
                String name = level.name().toLowerCase(Locale.ROOT);
                methods.put(
                        level,
                        new Methods(
                                type.getMethod("is" + level.name().charAt(0) + name.substring(1) + "Enabled"),
                                type.getMethod(name, String.class, Throwable.class)));
            }
            return Optional.of(name -> new Slf4jDestination(invoke(getLogger, null, name), methods));
        } catch (ReflectiveOperationException | LinkageError e) {
            return Optional.empty();
        }
    }

    @Override
    public boolean isEnabled(Level level) {
        return (Boolean) invoke(methods.get(level).isEnabled(), logger);
    }

    @Override
    public void log(Level level, String message, @Nullable Throwable cause) {
        invoke(methods.get(level).log(), logger, message, cause);
    }

    private static Object invoke(Method method, @Nullable Object target, @Nullable Object... arguments) {
        try {
            return method.invoke(target, arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the program's SLF4J failed: method=" + method.getName(), e);
        }
    }
}
