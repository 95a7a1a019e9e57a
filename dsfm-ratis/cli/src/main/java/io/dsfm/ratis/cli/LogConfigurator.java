package io.dsfm.ratis.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.pattern.ThrowableProxyConverter;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ConfiguratorRank;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.joran.spi.JoranException;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.status.StatusUtil;
import io.dsfm.ratis.application.jar.ApplicationClassPath;
import io.dsfm.ratis.support.thread.NodeThreads;
import java.net.URL;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.slf4j.LoggerFactory;

/**
 * Configures Logback to write to standard error, unless the program or the application has its own {@code logback.xml}.
 * The configuration is code rather than XML, so that it follows the libraries when the build relocates them.
 *
 * <p>Threading: the thread that creates the first logger.
 */
@ConfiguratorRank(LogConfigurator.AFTER_FILES)
public final class LogConfigurator extends ContextAwareBase implements Configurator {

    /**
     * Runs after Logback's file-based configurators and before its fallback, which logs everything to standard output.
     */
    static final int AFTER_FILES = (ConfiguratorRank.NOMINAL + ConfiguratorRank.FALLBACK) / 2;

    /** The levels of Ratis's loggers, unless the environment sets one for all. */
    private static final Map<String, Level> RATIS = Map.of(
            // Ratis logs every election, request and file at INFO. The node logs what an operator needs itself.
            "org.apache.ratis", Level.WARN,
            // Logs exceptions that it then throws; the caller already reports startup failures.
            "org.apache.ratis.util.LifeCycle", Level.OFF,
            // Logs a stack trace for every rejected snapshot chunk; the node logs a rate-limited summary.
            "org.apache.ratis.server.impl.SnapshotInstallationHandler", Level.OFF,
            // Logs a stack trace if the target of a leadership transfer is down; the node logs one line instead.
            "org.apache.ratis.server.impl.TransferLeadership", Level.ERROR,
            // The plain Ratis client in the benchmark logs an error for every request that it retries.
            "org.apache.ratis.client.impl.OrderedAsync", Level.OFF);

    /** Below INFO, these libraries log what they send and receive: tokens, passwords, requests and rows. */
    private static final List<String> WIRE_LOGGERS = List.of(
            "io.grpc",
            "io.netty.handler",
            "org.apache.hc",
            "org.apache.http",
            "org.apache.kafka",
            "org.postgresql",
            "software.amazon.awssdk");

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        URL own = ApplicationClassPath.ofProcess()
                .loader()
                .map(loader -> loader.getResource("logback.xml"))
                .orElse(null);
        if (own == null) {
            useDefaults(context);
        } else if (!tryRead(own, context)) {
            context.reset();
            useDefaults(context);
            context.getLogger(LogConfigurator.class)
                    .warn(
                            "the application's log configuration has errors, using the default; custom appenders and encoders must be in lib/: file={}",
                            own);
        }
        limitWireLoggers(context);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    /** Keeps them from inheriting DEBUG or TRACE. A level that a configuration gives to one of them stays. */
    static void limitWireLoggers(LoggerContext context) {
        for (String name : WIRE_LOGGERS) {
            Logger logger = context.getLogger(name);
            if (logger.getLevel() == null && !logger.getEffectiveLevel().isGreaterOrEqual(Level.INFO)) {
                logger.setLevel(Level.INFO);
            }
        }
    }

    /** Shows the application's INFO lines, but not those of DSFM and its libraries. */
    public static void showApplication() {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context
                && LogLevel.current().equals("WARN")) {
            context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.INFO);
            // Ratis complains about every quick restart, and the node reports real failures itself.
            context.getLogger("org.apache.ratis").setLevel(Level.OFF);
            List.of("io.dsfm.ratis", "io.netty", "io.grpc")
                    .forEach(name -> context.getLogger(name).setLevel(Level.WARN));
        }
    }

    private static boolean tryRead(URL file, LoggerContext context) {
        JoranConfigurator reader = new JoranConfigurator();
        reader.setContext(context);
        try {
            reader.doConfigure(file);
            return new StatusUtil(context).isErrorFree(0);
        } catch (JoranException e) {
            return false; // Logback prints the reason
        }
    }

    /**
     * Formats a line without Logback's patterns, whose many converters would slow every start. It runs on the thread that logs,
     * and names that thread's group and node where a process has several.
     */
    private static final class LineLayout extends LayoutBase<ILoggingEvent> {
        private static final int LEVEL_WIDTH = 5;

        private final ThrowableProxyConverter stackTraces = new ThrowableProxyConverter();

        /** Initialized by the first line, which most commands never log. */
        private static final class Time {
            static final DateTimeFormatter FORMAT = DateTimeFormatter.ofPattern(
                            "yyyy-MM-dd'T'HH:mm:ss.SSSXXX", Locale.ROOT)
                    .withZone(ZoneId.systemDefault());
        }

        @Override
        public void start() {
            stackTraces.start();
            super.start();
        }

        @Override
        public String doLayout(ILoggingEvent event) {
            String level = event.getLevel().toString();
            String logger = event.getLoggerName();
            return Time.FORMAT.format(event.getInstant()) + " " + level + " ".repeat(LEVEL_WIDTH - level.length())
                    + " [" + NodeThreads.nameOfCurrent() + "] " + logger.substring(logger.lastIndexOf('.') + 1) + " "
                    + event.getFormattedMessage() + System.lineSeparator() + stackTraces.convert(event);
        }
    }

    private static void useDefaults(LoggerContext context) {
        LineLayout layout = new LineLayout();
        layout.setContext(context);
        layout.start();
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setContext(context);
        encoder.setLayout(layout);
        encoder.start();
        ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
        appender.setContext(context);
        appender.setName("STDERR");
        appender.setTarget("System.err"); // standard output is reserved for results
        appender.setEncoder(encoder);
        appender.start();

        Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.toLevel(LogLevel.current(), Level.INFO));
        root.addAppender(appender);
        String ratis = System.getProperty(LogLevel.RATIS_VARIABLE, System.getenv(LogLevel.RATIS_VARIABLE));
        RATIS.forEach((name, level) -> context.getLogger(name).setLevel(Level.toLevel(ratis, level)));
        // In-process channels log a stack trace if the peer's event loop has already stopped.
        context.getLogger("io.netty.channel.local.LocalChannel").setLevel(Level.ERROR);
        // Kafka's clients log their configuration and every connection attempt. The exporter reports failures itself.
        context.getLogger("org.apache.kafka").setLevel(root.isDebugEnabled() ? Level.WARN : Level.OFF);
    }
}
