package io.dsfm.shaded.log;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.slf4j.ILoggerFactory;
import org.slf4j.IMarkerFactory;
import org.slf4j.Logger;
import org.slf4j.helpers.BasicMarkerFactory;
import org.slf4j.helpers.NOPMDCAdapter;
import org.slf4j.spi.MDCAdapter;
import org.slf4j.spi.SLF4JServiceProvider;

/**
 * The backend of the relocated SLF4J. It logs to the program's SLF4J, of any version, or else to {@link System.Logger}.
 * Loggers have the names that they had before relocation. In a process that runs DSFM's command line, such as a node of a
 * local cluster, it uses the relocated Logback instead.
 *
 * <p>Threading: thread-safe once initialized.
 */
public final class ProgramLog implements SLF4JServiceProvider {

    /** Set by the command line; see {@code JvmFlags.OWN_LOG}. */
    private static final String OWN_LOG = "dsfm.log.own";

    private static final String LOGBACK = "ch.qos.logback.classic.spi.LogbackServiceProvider";
    private static final String RELOCATED = "io.dsfm.shaded.";

    private final IMarkerFactory markers = new BasicMarkerFactory();
    private final MDCAdapter context = new NOPMDCAdapter();
    private ILoggerFactory loggers;

    /** Called by SLF4J, through {@link java.util.ServiceLoader}. */
    public ProgramLog() {}

    @Override
    public void initialize() {
        loggers = Boolean.getBoolean(OWN_LOG) ? logback() : forwarding();
    }

    private static ILoggerFactory logback() {
        try {
            SLF4JServiceProvider logback = Class.forName(LOGBACK)
                    .asSubclass(SLF4JServiceProvider.class)
                    .getConstructor()
                    .newInstance();
            logback.initialize();
            return logback.getLoggerFactory();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the command line's logging backend cannot be loaded", e);
        }
    }

    private static ILoggerFactory forwarding() {
        Function<String, Destination> destinations = Slf4jDestination.factory().orElse(SystemDestination::new);
        Map<String, Logger> known = new ConcurrentHashMap<>();
        return name -> {
            Logger logger = known.get(name);
            if (logger == null) { // not computeIfAbsent: the program's backend may call back while it starts
                logger = new ForwardingLogger(name, destinations.apply(original(name)));
                known.put(name, logger);
            }
            return logger;
        };
    }

    private static String original(String name) {
        return name.startsWith(RELOCATED) ? name.substring(RELOCATED.length()) : name;
    }

    @Override
    public ILoggerFactory getLoggerFactory() {
        return loggers;
    }

    @Override
    public IMarkerFactory getMarkerFactory() {
        return markers;
    }

    @Override
    public MDCAdapter getMDCAdapter() {
        return context;
    }

    @Override
    public String getRequestedApiVersion() {
        return "2.0.99";
    }
}
