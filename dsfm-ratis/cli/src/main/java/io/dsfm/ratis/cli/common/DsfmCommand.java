package io.dsfm.ratis.cli.common;

import io.dsfm.ratis.cli.Dsfm;
import io.dsfm.ratis.config.EncodedText;
import io.dsfm.statemachine.TextFormat;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The base of the built-in commands: adds {@code --help} and {@code --version}, and gives access to the standard streams.
 *
 * <p>Threading: commands run on the main thread.
 */
@Command(mixinStandardHelpOptions = true, versionProvider = JarVersion.class)
public abstract class DsfmCommand implements Callable<Integer> {

    @Spec
    public CommandSpec spec;

    public final Dsfm program() {
        return (Dsfm) spec.root().userObject();
    }

    public final PrintWriter out() {
        return spec.commandLine().getOut();
    }

    /** Flushes after each line. */
    public final PrintWriter err() {
        return spec.commandLine().getErr();
    }

    public final void print(String line) {
        out().println(line);
        out().flush();
    }

    public final void printError(String line) {
        err().println(line);
    }

    public final ParameterException usageError(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    public final ParameterException usageError(String message, Exception cause) {
        return new ParameterException(spec.commandLine(), message, cause);
    }

    /** Parses an input or a query from the command line, with one of the format's parsers. */
    public final byte[] parseWords(List<String> words, TextFormat format, Function<String, byte[]> parser) {
        String line = String.join(" ", words);
        try {
            EncodedText.requireWhole(line);
            return parser.apply(line);
        } catch (IllegalArgumentException e) {
            throw usageError(e.getMessage() + System.lineSeparator() + format.syntaxOf(line), e);
        }
    }
}
