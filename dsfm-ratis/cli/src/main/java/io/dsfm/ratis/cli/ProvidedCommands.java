package io.dsfm.ratis.cli;

import io.dsfm.ratis.application.jar.ApplicationClassPath;
import io.dsfm.ratis.cli.common.NewerClass;
import java.util.Collections;
import java.util.HashSet;
import java.util.ServiceConfigurationError;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The commands of {@link CommandProvider}s. An application's command replaces one of DSFM's with the same name, because a later DSFM
 * may have taken that name.
 */
final class ProvidedCommands {

    private static final String PROVIDERS = "META-INF/services/" + CommandProvider.class.getName();

    private ProvidedCommands() {}

    /** Whether the application adds commands. Does not create them. */
    static boolean hasApplicationCommands() {
        try {
            return ApplicationClassPath.ofProcess()
                    .loader()
                    .map(loader -> loader.getResource(PROVIDERS))
                    .isPresent();
        } catch (ServiceConfigurationError | LinkageError e) {
            return false; // reported when the command runs
        }
    }

    /** Called before the built-in commands are added. A provider that fails is reported, and loses only its own command. */
    static void addTo(CommandLine program, ApplicationClassPath classPath) {
        Set<String> provided = new HashSet<>();
        // The application's providers come first.
        for (CommandProvider provider : classPath.services(CommandProvider.class, e -> report(program, "", e))) {
            try {
                Object created = provider.command();
                CommandLine command =
                        created instanceof CommandLine parser ? parser : new CommandLine(created, program.getFactory());
                Set<String> names = command.getCommandSpec().names();
                if (Collections.disjoint(provided, names)) {
                    add(program, command, names);
                    provided.addAll(names);
                }
            } catch (Exception | Error e) { // whatever the application throws
                report(program, "provider=" + provider.getClass().getName() + ", ", e);
            }
        }
    }

    private static void add(CommandLine program, CommandLine command, Set<String> names) {
        addHelpIfMissing(command.getCommandSpec());
        try {
            program.addSubcommand(command);
        } catch (CommandLine.InitializationException e) {
            remove(program, names); // picocli finds a clash with an inherited option after it has added the command
            throw e;
        }
    }

    private static void remove(CommandLine program, Set<String> names) {
        names.stream()
                .filter(program.getSubcommands()::containsKey)
                .forEach(program.getCommandSpec()::removeSubcommand);
    }

    private static void report(CommandLine program, String subject, Throwable failure) {
        String cause = failure.getCause() == null ? "" : " (" + failure.getCause() + ")";
        program.getErr()
                .println("dsfm: cannot load a command in DSFM_CLASSPATH, skipping it: " + subject
                        + NewerClass.describe(failure).orElse(failure + cause));
    }

    /** Every usage error refers to the command's {@code --help}. */
    private static void addHelpIfMissing(CommandSpec command) {
        if (command.findOption("--help") == null && command.options().stream().noneMatch(OptionSpec::usageHelp)) {
            command.addOption(OptionSpec.builder("--help")
                    .usageHelp(true)
                    .description("Show this help message and exit.")
                    .build());
        }
    }
}
