package io.dsfm.ratis.cli;

/**
 * Adds a command to {@code dsfm}. Implementations are found with {@link java.util.ServiceLoader}: make the class
 * public, give it a public no-argument constructor, and list it in
 * {@code META-INF/services/io.dsfm.ratis.cli.CommandProvider}. Put its jar in {@code DSFM_CLASSPATH}. The command
 * replaces one of DSFM's with the same name.
 *
 * <p>Threading: called once, by the main thread.
 */
public interface CommandProvider {

    /**
     * Creates the command. The object must be annotated with {@code picocli.CommandLine.Command}, which names it, and
     * implement {@code Callable<Integer>} or {@code Runnable}. It must not declare {@code -v} or {@code --verbose},
     * which every command inherits. {@link CommandException} and {@link io.dsfm.ratis.config.ConfigException} are
     * reported as a message, and unexpected exceptions as an internal error.
     */
    Object command();
}
