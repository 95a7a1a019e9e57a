package io.dsfm.ratis.cli.data;

import io.dsfm.ratis.cli.CommandRun;
import io.dsfm.ratis.cli.Dsfm;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.util.Map;
import picocli.CommandLine;

/** Runs {@code dsfm table} in this process. Unlike other commands, it writes straight to the file descriptor. */
public final class TableRun {

    private TableRun() {}

    /** The text of {@code out} becomes the run's output. */
    public static CommandRun of(Writer out, String... arguments) {
        StringWriter err = new StringWriter();
        CommandLine dsfm = Dsfm.commandLine(Map.of(), InputStream.nullInputStream(), arguments);
        TableReadCommand command = dsfm.getSubcommands()
                .get("table")
                .getSubcommands()
                .get(arguments[1])
                .getCommand();
        command.lines = new PrintWriter(out);
        int exitCode = dsfm.setErr(new PrintWriter(err)).execute(arguments);
        return new CommandRun(exitCode, out.toString(), err.toString());
    }
}
