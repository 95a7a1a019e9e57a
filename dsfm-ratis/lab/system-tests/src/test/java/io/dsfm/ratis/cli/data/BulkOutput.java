package io.dsfm.ratis.cli.data;

import java.io.PrintWriter;
import picocli.CommandLine;

/** Captures the output of {@code table}, {@code history} and {@code impact}, which write straight to the file descriptor. */
public final class BulkOutput {

    private BulkOutput() {}

    /** Applies to this command and all its subcommands. */
    public static void redirect(CommandLine parser, PrintWriter out) {
        Object command = parser.getCommand();
        if (command instanceof PastCommand past) {
            past.lines = out;
        } else if (command instanceof TableReadCommand table) {
            table.lines = out;
        }
        parser.getSubcommands().values().forEach(subcommand -> redirect(subcommand, out));
    }
}
