package io.dsfm.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.dsfm.ratis.cli.Dsfm;
import io.dsfm.ratis.cli.data.BulkOutput;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;

/**
 * A {@code dsfm} command that has run in the test's JVM, which saves the seconds that a JVM needs to start. Use
 * {@link Workspace#start} for a server, and where the launcher or the class path matters.
 */
record InJvmCommand(int exitCode, String out, String err) {

    private static final Pattern WORD = Pattern.compile("'([^']*)'|\\S+");

    /** Runs the command with these arguments, each converted to a string. */
    static InJvmCommand of(Object... arguments) {
        return execute(Stream.of(arguments).map(Object::toString), "");
    }

    /** Runs a command line. Single quotes group words, and a word that starts with {@code ./} is a path in the workspace. */
    static InJvmCommand in(Workspace workspace, String line) {
        return in(workspace, line, "");
    }

    /** Like {@link #in(Workspace, String)}, with text on standard input. */
    static InJvmCommand in(Workspace workspace, String line, String input) {
        Stream<String> words = WORD.matcher(line)
                .results()
                .map(word -> word.group(1) == null ? word.group() : word.group(1))
                .map(word -> word.startsWith("./") ? workspace.directory() + word.substring(1) : word);
        return execute(words, input);
    }

    private static InJvmCommand execute(Stream<String> words, String input) {
        String[] arguments = words.toArray(String[]::new);
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine dsfm = Dsfm.commandLine(Map.of(), new ByteArrayInputStream(input.getBytes(UTF_8)), arguments)
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err));
        BulkOutput.redirect(dsfm, dsfm.getOut());
        int exitCode = dsfm.execute(arguments);
        return new InJvmCommand(exitCode, out.toString(), err.toString());
    }

    /** Returns standard output, followed by standard error. */
    String requireSuccess() {
        return requireExit(0);
    }

    /** Returns standard output, followed by standard error. */
    String requireExit(int expected) {
        assertThat(exitCode).as("%s%s", out, err).isEqualTo(expected);
        return out + err;
    }

    /** Requires success, and parses standard output. */
    List<JsonNode> jsonLines() throws IOException {
        requireSuccess();
        return new ObjectMapper()
                .readerFor(JsonNode.class)
                .<JsonNode>readValues(out)
                .readAll();
    }
}
