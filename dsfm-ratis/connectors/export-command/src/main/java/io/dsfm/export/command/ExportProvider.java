package io.dsfm.export.command;

import io.dsfm.ratis.cli.CommandProvider;

/** Adds {@code dsfm export}. */
public final class ExportProvider implements CommandProvider {

    @Override
    public Object command() {
        return new ExportCommand();
    }
}
