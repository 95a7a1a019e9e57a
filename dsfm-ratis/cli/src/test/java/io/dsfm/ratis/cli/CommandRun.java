package io.dsfm.ratis.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;
import picocli.CommandLine;

/**
 * What came of running the program in this process.
 *
 * @param exitCode what the process would have ended with
 * @param out what it wrote to standard output
 * @param err what it wrote to standard error
 */
public record CommandRun(int exitCode, String out, String err) {

    public static CommandRun of(String... arguments) {
        return of(Map.of(), "", arguments);
    }

    static CommandRun of(Map<String, String> environment, String input, String... arguments) {
        return of(environment, input, new StringWriter(), arguments);
    }

    static CommandRun of(Map<String, String> environment, String input, StringWriter out, String... arguments) {
        StringWriter err = new StringWriter();
        CommandLine commandLine =
                Dsfm.commandLine(environment, new ByteArrayInputStream(input.getBytes(UTF_8)), arguments);
        commandLine.setOut(new PrintWriter(out)).setErr(new PrintWriter(err));
        int exitCode = commandLine.execute(arguments);
        return new CommandRun(exitCode, out.toString(), err.toString());
    }
}
