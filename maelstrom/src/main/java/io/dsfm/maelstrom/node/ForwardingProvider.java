package io.dsfm.maelstrom.node;

import io.dsfm.statemachine.StateMachineProvider;

/** Wraps a variant, and keeps its names and its version. */
interface ForwardingProvider extends StateMachineProvider {

    StateMachineProvider provider();

    @Override
    default String application() {
        return provider().application();
    }

    @Override
    default String variant() {
        return provider().variant();
    }

    @Override
    default int specificationVersion() {
        return provider().specificationVersion();
    }

    @Override
    default int outputBytes(int version) {
        return provider().outputBytes(version);
    }
}
