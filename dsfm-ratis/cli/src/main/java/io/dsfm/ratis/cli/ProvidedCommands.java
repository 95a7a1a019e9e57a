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

    /** Called after the built-in commands were added. */
    static void addTo(CommandLine program) {
        Set<String> provided = new HashSet<>();
        try {
            // The application's providers come first.
            for (CommandProvider provider : ApplicationClassPath.ofProcess().services(CommandProvider.class)) {
                Object created = provider.command();
                CommandLine command =
                        created instanceof CommandLine parser ? parser : new CommandLine(created, program.getFactory());
                Set<String> names = command.getCommandSpec().names();
                if (Collections.disjoint(provided, names)) {
                    provided.addAll(names);
                    names.stream()
                            .filter(program.getSubcommands()::containsKey)
                            .forEach(program.getCommandSpec()::removeSubcommand);
                    addHelpIfMissing(command.getCommandSpec());
                    program.addSubcommand(command);
                }
            }
        } catch (ServiceConfigurationError | LinkageError e) {
            // Not fatal: the built-in commands still work, and any other command is reported as unknown.
            program.getErr()
                    .println("dsfm: cannot load the commands of a jar: "
                            + NewerClass.describe(e).orElse(e.toString()));
        }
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
