package com.example.rocks;

import io.dsfm.statemachine.OnDiskProvider;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.TextFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** The variant {@code rocks}. */
public final class RocksStoreProvider implements OnDiskProvider {

    @Override
    public String application() {
        return "@application@";
    }

    @Override
    public String variant() {
        return "rocks";
    }

    @Override
    public int specificationVersion() {
        return 1;
    }

    /** Lets nodes check their snapshots. Remove it if machines share a file, a port or a database. */
    @Override
    public boolean allowsSecondMachine() {
        return true;
    }

    @Override
    public StateMachine create(Map<String, String> settings, Path directory) throws IOException {
        if (!settings.isEmpty()) {
            throw new IllegalArgumentException("variant 'rocks' has no settings: found=" + settings.keySet());
        }
        return new RocksStore(directory);
    }

    @Override
    public TextFormat textFormat() {
        return new StoreText();
    }
}
