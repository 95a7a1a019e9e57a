package io.dsfm.check.maelstrom;

import io.dsfm.ratis.cli.CommandProvider;
import picocli.CommandLine;

/** Adds {@code dsfm maelstrom}. */
public final class MaelstromCommandProvider implements CommandProvider {

    /** For {@link java.util.ServiceLoader}. */
    public MaelstromCommandProvider() {}

    @Override
    public Object command() {
        // Unknown options belong to the harness.
        return new CommandLine(new MaelstromCommand()).setUnmatchedOptionsArePositionalParams(true);
    }
}
