package io.dsfm.ratis.cli;

import io.dsfm.ratis.application.host.JvmFlags;
import io.dsfm.ratis.application.jar.ApplicationClassPath;
import io.dsfm.ratis.cli.common.FailureReport;
import io.dsfm.ratis.cli.common.JarVersion;
import io.dsfm.ratis.cli.common.MomentConverter;
import io.dsfm.ratis.cli.common.NewerClass;
import io.dsfm.ratis.cli.common.OutputException;
import io.dsfm.ratis.cli.common.StandardOutput;
import io.dsfm.ratis.cli.connect.GroupOptions;
import io.dsfm.ratis.cli.connect.SubscriberCommand;
import io.dsfm.ratis.cli.node.NodeCommand;
import io.dsfm.ratis.cli.node.WarmUpCommand;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.PathText;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.wire.AddressCache;
import java.io.InputStream;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.ServiceConfigurationError;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/**
 * The {@code dsfm} program: the built-in commands, plus those that other modules provide.
 *
 * <p>Threading: the main thread.
 */
@Command(
        name = "dsfm",
        mixinStandardHelpOptions = true,
        versionProvider = JarVersion.class,
        description = {
            "DSFM (Data Synchronization and Failover Management) is a replicated state machine framework for Java, built on Raft. A group of nodes executes every input exactly once, in one order, even when a node fails.",
            "",
            "Try 'dsfm demo', or start a project with 'dsfm new'. 'dsfm COMMAND --help' describes a command.",
            ""
        },
        footer = {
            "",
            "Environment:",
            "  DSFM_NODES            client addresses, if there is no --nodes or --config",
            "  DSFM_LOG_LEVEL        ERROR, WARN, INFO or DEBUG (default WARN; servers INFO)",
            "  DSFM_RATIS_LOG_LEVEL  the log level of Apache Ratis (default WARN)",
            "  NO_COLOR              disables colors if set",
            "  JAVA_HOME             the JDK to use (default: java on the PATH)",
            "  DSFM_CLASSPATH        jars or directories with your state machines",
            "  DSFM_JAVA_OPTS        JVM options, such as -Xmx2g",
            "  DSFM_CACHE            the directory for the CDS archive, or 'off'"
        })
public final class Dsfm implements Runnable {

    private final Map<String, String> environment;
    private final InputStream input;

    @Spec
    private CommandSpec spec;

    @Option(
            names = {"-v", "--verbose"},
            scope = ScopeType.INHERIT,
            description = "Print stack traces for errors.")
    private boolean verbose;

    Dsfm(Map<String, String> environment, InputStream input) {
        this.environment = environment;
        this.input = input;
    }

    public static void main(String[] arguments) {
        AddressCache.shorten();
        // A node has one certificate, and the JDK would reject a client whose server name contains an underscore.
        System.getProperties().putIfAbsent("jdk.tls.server.disableExtensions", "server_name");
        System.setProperty(JvmFlags.OWN_LOG, Boolean.toString(true));
        JulBridge.install();
        // Netty's events would load the flight recorder. The JDK sets this property if that is already running.
        boolean isRecording = System.getProperty("jdk.jfr.repository") != null;
        System.getProperties().putIfAbsent("io.netty.jfr.enabled", Boolean.toString(isRecording));
        // Picocli would search every jar for Groovy.
        System.getProperties().putIfAbsent("picocli.disable.closures", "true");
        System.exit(exitCodeOf(arguments));
    }

    private static int exitCodeOf(String[] arguments) {
        Optional<PlainNodeCommand> node = PlainNodeCommand.parse(List.of(arguments));
        OptionalInt exitCode = node.isPresent() ? node.get().tryRun(System.getenv()) : OptionalInt.empty();
        if (exitCode.isPresent()) {
            return exitCode.getAsInt();
        }
        return commandLine(System.getenv(), System.in, arguments)
                .setOut(StandardOutput.text())
                .execute(arguments);
    }

    /**
     * Builds the command line parser.
     *
     * @param arguments the arguments that will be run, so that other commands can be left out
     */
    public static CommandLine commandLine(Map<String, String> environment, InputStream input, String... arguments) {
        Dsfm dsfm = new Dsfm(environment, input);
        CommandLine commandLine = new CommandLine(dsfm);
        addCommands(commandLine, arguments.length == 0 ? "" : arguments[0]);
        describeExitCodes(commandLine);
        return commandLine
                .registerConverter(RestorePoint.class, text -> new MomentConverter().convert(text))
                .registerConverter(Path.class, Dsfm::parsePath)
                .registerConverter(HostPort.class, GroupOptions::parseAddress)
                .setExecutionStrategy(dsfm::execute)
                .setParameterExceptionHandler(FailureReport::onUsageError)
                .setExecutionExceptionHandler((failure, command, parsed) -> FailureReport.onFailure(failure, command));
    }

    /** Adds few commands besides the named one, because building all of them takes as long as most commands take to run. */
    private static void addCommands(CommandLine program, String name) {
        boolean isBuiltIn = BuiltInCommands.has(name);
        boolean hasApplicationCommands = ProvidedCommands.hasApplicationCommands();
        if (hasApplicationCommands || !isBuiltIn) {
            ProvidedCommands.addTo(program, ApplicationClassPath.ofProcess());
        }
        boolean isProvided = program.getSubcommands().containsKey(name);
        if (isBuiltIn && !isProvided) {
            BuiltInCommands.addTo(program, name);
        } else if (!isProvided || hasApplicationCommands) { // an application's command may call any other
            BuiltInCommands.addMissingTo(program);
            CommandList.install(program);
        }
    }

    /** Called when no command was given. */
    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "a command is missing");
    }

    public boolean verbose() {
        return verbose;
    }

    public Map<String, String> environment() {
        return environment;
    }

    public InputStream input() {
        return input;
    }

    /** Sets the default log level (INFO for a node, its training or an exporter, otherwise WARN) and runs the command. */
    private int execute(ParseResult parsed) {
        boolean isServer = parsed.subcommands().stream()
                .map(sub -> sub.commandSpec().userObject())
                .anyMatch(command -> command instanceof NodeCommand
                        || command instanceof WarmUpCommand
                        || command instanceof SubscriberCommand);
        try {
            LogLevel.configure(environment, isServer ? "INFO" : "WARN");
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
        if (parsed.hasSubcommand()) {
            // A command that the application adds may look up its own services and resources.
            ClassLoader loader =
                    parsed.subcommand().commandSpec().userObject().getClass().getClassLoader();
            applicationLoader()
                    .filter(own -> own.equals(loader))
                    .ifPresent(Thread.currentThread()::setContextClassLoader);
        }
        try {
            return new CommandLine.RunLast().execute(parsed);
        } catch (OutputException e) {
            return FailureReport.onFailure(e, spec.commandLine()); // while printing help
        } catch (Error e) {
            return FailureReport.onError(e, spec.commandLine());
        }
    }

    private Optional<ClassLoader> applicationLoader() {
        try {
            return ApplicationClassPath.ofProcess().loader();
        } catch (ServiceConfigurationError | LinkageError e) {
            String cause = e.getCause() == null ? "" : " (" + e.getCause() + ")";
            throw new ParameterException(
                    spec.commandLine(),
                    "cannot load the application in DSFM_CLASSPATH: "
                            + NewerClass.describe(e).orElse(e.getMessage() + cause)
                            + "; accepted: the application's jars with all their libraries",
                    e);
        }
    }

    private static void describeExitCodes(CommandLine commandLine) {
        UsageMessageSpec usage = commandLine.getCommandSpec().usageMessage();
        usage.exitCodeListHeading("%nExit codes:%n").exitCodeList(ExitCode.list());
        commandLine.getSubcommands().values().forEach(Dsfm::describeExitCodes);
    }

    /** Rejects an unexpanded {@code ~}. */
    private static Path parsePath(String value) {
        try {
            return PathText.onCommandLine(value);
        } catch (InvalidPathException e) {
            throw new TypeConversionException("found '" + value + "'; " + e.getReason());
        }
    }
}
