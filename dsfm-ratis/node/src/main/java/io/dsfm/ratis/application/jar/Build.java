package io.dsfm.ratis.application.jar;

import static java.util.Objects.requireNonNull;

import io.dsfm.ratis.application.host.RemoteMachines;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.time.Duration;

/** A build, and its profile on this node. */
public record Build(InstanceProfile profile, StateMachineProvider provider) {

    /** Returns the newest version that the build executes. */
    public int version() {
        return provider.specificationVersion();
    }

    /** Starts the host process of an out-of-process build, without waiting for it. */
    public RemoteMachines startProcess(NodeConfig config) throws IOException {
        int outputBytes = config.limits().outputBytes();
        Duration timeout = config.arbiter().stall();
        return new RemoteMachines(profile, requireNonNull(profile.process()), provider, outputBytes, timeout);
    }
}
