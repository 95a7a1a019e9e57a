package io.dsfm.export.command;

import io.dsfm.ratis.cli.CommandProvider;

/** Adds {@code dsfm export}. */
public final class ExportProvider implements CommandProvider {

    /** Called by {@link java.util.ServiceLoader}. */
    public ExportProvider() {}

    @Override
    public Object command() {
        return new ExportCommand();
    }
}
