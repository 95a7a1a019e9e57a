package io.dsfm.export.command;

import io.dsfm.export.Sink;
import io.dsfm.export.jdbc.JdbcSink;
import io.dsfm.export.mirror.Mirror;
import io.dsfm.export.mirror.Selection;
import io.dsfm.export.mirror.Source;
import io.dsfm.ratis.application.jar.ApplicationClassPath;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicReference;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of the JDBC sink. No message repeats the URL, which may hold a secret in a form that is not recognized. */
final class JdbcOptions implements Destination {

    private static final String DEFAULT_TABLE = "dsfm_events";
    private static final String POSTGRESQL = "jdbc:postgresql:";
    private static final String EXAMPLE = "jdbc:postgresql://HOST:5432/DATABASE";

    /** A parameter such as {@code password} or {@code sslpassword}, {@code //user:secret@}, or Oracle's {@code user/secret@}. */
    private static final Pattern SECRET =
            Pattern.compile("(?i)(password\\d?|passwd|pwd)\\s*(=|%3d)|//[^/?;=@]*:[^?;=]*@|^jdbc:oracle:[^@]*/[^@]*@");

    @Option(names = "--jdbc", paramLabel = "URL", description = "Export to this database, such as " + EXAMPLE + ".")
    private @Nullable String url;

    @Option(
            names = "--table",
            paramLabel = "TABLE",
            description = "With --jdbc: the table, which is created if it is missing (default: " + DEFAULT_TABLE + ").")
    private @Nullable String table;

    @Option(
            names = "--tables",
            paramLabel = "TABLE",
            split = ",",
            description = "With --jdbc: mirror these tables of a service into PostgreSQL, instead of exporting events.")
    private @Nullable List<String> tables;

    @Option(
            names = "--exclude",
            paramLabel = "TABLE.FIELD",
            split = ",",
            description =
                    "With --tables: leave out these fields, also after a rename. Append '?' to one that the active version may lack.")
    private List<String> excluded = new ArrayList<>();

    /** The password of the latest connection. */
    private final AtomicReference<String> usedPassword = new AtomicReference<>("");

    /** Keeps the driver's log level, since the JDK holds loggers only weakly. */
    private @Nullable Logger driverLog;

    @Override
    public String option() {
        return "--jdbc URL";
    }

    @Override
    public boolean isSelected() {
        return url != null || table != null || isMirror();
    }

    boolean isMirror() {
        return tables != null || !excluded.isEmpty();
    }

    @Override
    public Sink sink(Shared shared) throws CommandException {
        return JdbcSink.builder(connector(shared))
                .name(shared.name())
                .redactCurrent(usedPassword::get)
                .events(table(), shared.format());
    }

    /** Creates the mirror, without connecting. An {@link IllegalArgumentException} is reported as a usage error. */
    Mirror mirror(Shared shared, List<Source> sources) throws CommandException {
        if (tables == null) {
            throw CommandException.usage("--exclude requires --tables");
        }
        if (table != null) {
            throw CommandException.usage(
                    "give either --table for events or --tables for a mirror, each to its own exporter");
        }
        if (url == null || !url.strip().startsWith(POSTGRESQL)) {
            throw CommandException.usage("--tables requires --jdbc with a PostgreSQL URL, such as " + EXAMPLE);
        }
        return new Mirror(
                sources, connector(shared), usedPassword::get, shared.name(), new Selection(tables, excluded));
    }

    private JdbcSink.Connector connector(Shared shared) throws CommandException {
        if (url == null) {
            throw new CommandException(ExitCode.USAGE, "--table requires --jdbc URL");
        }
        String address = url.strip();
        if (SECRET.matcher(address).find()) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "--jdbc: the URL contains a password, which other users of this machine can see; accepted: "
                            + Password.SOURCES);
        }
        // The driver logs a malformed URL, and at finer levels the authentication messages.
        driverLog = Logger.getLogger("org.postgresql");
        driverLog.setLevel(Level.SEVERE);
        Driver driver = driver(address);
        return () -> {
            Properties properties = properties(address, shared);
            usedPassword.set(properties.getProperty("password", ""));
            Connection connection = driver.connect(address, properties);
            if (address.startsWith(POSTGRESQL) && !address.contains("socketTimeout=")) {
                connection.setNetworkTimeout(
                        Runnable::run, 0); // the sink times its calls, and lets a slow commit finish
            }
            return connection;
        };
    }

    private static Driver driver(String address) throws CommandException {
        List<Throwable> failures = new ArrayList<>(); // they matter only if no other driver accepts the URL
        try {
            for (Driver driver : ApplicationClassPath.ofProcess().services(Driver.class, failures::add)) {
                if (driver.acceptsURL(address)) {
                    return driver;
                }
            }
        } catch (SQLException | LinkageError e) {
            failures.add(e);
        }
        if (!failures.isEmpty()) {
            Throwable first = failures.get(0);
            throw new CommandException(ExitCode.USAGE, "--jdbc: a JDBC driver cannot be loaded: " + first, first);
        }
        boolean isOtherDatabase = address.matches("jdbc:\\w{1,32}:.*") && !address.startsWith("jdbc:postgres");
        throw new CommandException(
                ExitCode.USAGE,
                isOtherDatabase
                        ? "--jdbc: no driver accepts this " + address.substring(0, address.indexOf(':', 5))
                                + " URL; add the driver's jar to DSFM_CLASSPATH"
                        : "--jdbc: the URL is malformed; accepted: a JDBC URL, such as " + EXAMPLE);
    }

    /** Returns the current credentials, and defaults that the URL may override. */
    private static Properties properties(String address, Shared shared) {
        Properties properties = new Properties();
        if (shared.user() != null) {
            properties.setProperty("user", shared.user());
        }
        if (shared.password() != null) {
            properties.setProperty("password", shared.password().get());
        }
        if (address.startsWith(POSTGRESQL)) {
            properties.setProperty("ApplicationName", "dsfm-export");
            properties.setProperty("reWriteBatchedInserts", "true");
            // A pool such as PgBouncer would pass named statements on to its other clients.
            properties.setProperty("prepareThreshold", "0");
            properties.setProperty("connectTimeout", "5");
            properties.setProperty("socketTimeout", "20"); // ends a login that the sink has abandoned
        }
        return properties;
    }

    private String table() {
        return Objects.requireNonNullElse(table, DEFAULT_TABLE);
    }

    @Override
    public String adviceAfterGap() {
        return "stop all exporters, drop the table " + table() + "_position, and start with --from first";
    }

    @Override
    public String adviceAfterRestore() {
        return "export it to a new --table with --from first; or, to keep this table, stop all exporters, delete its rows"
                + " after the sequence that the group was restored to, drop the table " + table()
                + "_position, and start with --from set to the next sequence";
    }
}
