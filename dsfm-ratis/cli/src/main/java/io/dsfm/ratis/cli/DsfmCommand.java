package io.dsfm.ratis.cli;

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
abstract class DsfmCommand implements Callable<Integer> {

    @Spec
    CommandSpec spec;

    final Dsfm program() {
        return (Dsfm) spec.root().userObject();
    }

    final PrintWriter out() {
        return spec.commandLine().getOut();
    }

    /** Flushes after each line. */
    final PrintWriter err() {
        return spec.commandLine().getErr();
    }

    final void print(String line) {
        out().println(line);
        out().flush();
    }

    final void printError(String line) {
        err().println(line);
    }

    final ParameterException usageError(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    final ParameterException usageError(String message, Exception cause) {
        return new ParameterException(spec.commandLine(), message, cause);
    }

    /** Parses an input or a query from the command line, with one of the format's parsers. */
    final byte[] parseWords(List<String> words, TextFormat format, Function<String, byte[]> parser) {
        String line = String.join(" ", words);
        try {
            EncodedText.requireWhole(line);
            return parser.apply(line);
        } catch (IllegalArgumentException e) {
            throw usageError(e.getMessage() + System.lineSeparator() + format.syntaxOf(line), e);
        }
    }
}
