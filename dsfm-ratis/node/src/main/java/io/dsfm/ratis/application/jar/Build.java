package io.dsfm.ratis.application.jar;

import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.statemachine.StateMachineProvider;

/** A build, and its profile on this node. */
public record Build(InstanceProfile profile, StateMachineProvider provider) {

    /** Returns the newest version that the build executes. */
    public int version() {
        return provider.specificationVersion();
    }
}
