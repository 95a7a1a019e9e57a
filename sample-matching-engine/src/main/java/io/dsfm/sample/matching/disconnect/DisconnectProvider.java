package io.dsfm.sample.matching.disconnect;

import io.dsfm.sample.matching.domain.Venue;
import io.dsfm.sample.matching.tree.TreeProvider;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.TextFormat;
import io.dsfm.statemachine.VersionDifference;
import io.dsfm.statemachine.VersionDifference.Intent;

/** The variant {@code tree} with cancel-on-disconnect. It is an application of its own, because its snapshots differ. */
public final class DisconnectProvider implements StateMachineProvider {

    private final StateMachineProvider engine = new TreeProvider();

    @Override
    public String application() {
        return "cancel-on-disconnect";
    }

    @Override
    public String variant() {
        return engine.variant();
    }

    @Override
    public int specificationVersion() {
        return engine.specificationVersion();
    }

    /** No group has run this application with an earlier version. */
    @Override
    public int minSpecificationVersion() {
        return Venue.AUDIENCES_VERSION;
    }

    /** Lets nodes check their snapshots. Remove it if a machine opens a file, a port or a database. */
    @Override
    public boolean allowsSecondMachine() {
        return true;
    }

    @Override
    public int outputBytes(int version) {
        return engine.outputBytes(version);
    }

    @Override
    public Intent intentOf(VersionDifference difference) {
        return engine.intentOf(difference);
    }

    @Override
    public StateMachine create() {
        return new CancelOnDisconnect(engine.create());
    }

    @Override
    public TextFormat textFormat() {
        return new HeartbeatText();
    }
}
