package io.dsfm.check;

import io.dsfm.ratis.cli.CommandProvider;

/** Adds {@code dsfm check}. */
public final class CheckCommandProvider implements CommandProvider {

    /** For {@link java.util.ServiceLoader}. */
    public CheckCommandProvider() {}

    @Override
    public Object command() {
        return new CheckCommand();
    }
}
