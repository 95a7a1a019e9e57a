package io.dsfm.ratis.cluster;

import io.dsfm.ratis.support.thread.Daemons;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * The entry point of a local cluster's nodes: runs {@code dsfm}, and halts on EOF on standard input. The parent holds
 * the other end of that pipe and never writes to it, so the node exits however the parent dies.
 */
final class TetheredNode {

    /** Loaded by name, because the CLI module depends on this one. */
    private static final String PROGRAM = "io.dsfm.ratis.cli.Dsfm";

    /** The exit status of a process killed by SIGKILL. */
    private static final int EXIT_STATUS = 137;

    private static final int EXIT_USAGE = 2;

    private TetheredNode() {}

    public static void main(String[] arguments) throws ReflectiveOperationException {
        InputStream tether = System.in;
        Daemons.start("tether", () -> awaitEnd(tether));
        try {
            Class.forName(PROGRAM).getMethod("main", String[].class).invoke(null, (Object) arguments);
        } catch (ClassNotFoundException e) {
            System.err.println(
                    "dsfm: a local cluster needs the command line to run its nodes, but it is not on the class path: add"
                            + " the artifact io.dsfm:dsfm-cli");
            System.exit(EXIT_USAGE);
        }
    }

    private static void awaitEnd(InputStream tether) {
        try {
            tether.transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            // A broken pipe counts as EOF.
        }
        Runtime.getRuntime().halt(EXIT_STATUS);
    }
}
