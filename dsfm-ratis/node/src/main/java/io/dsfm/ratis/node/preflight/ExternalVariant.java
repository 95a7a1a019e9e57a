package io.dsfm.ratis.node.preflight;

import io.dsfm.statemachine.SchemaChange;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.TextFormat;
import java.util.List;

/**
 * A placeholder for a variant that an external command implements.
 *
 * @param model another variant of the same application, which supplies the version and the text format
 */
record ExternalVariant(String variant, StateMachineProvider model) implements StateMachineProvider {

    @Override
    public String application() {
        return model.application();
    }

    @Override
    public int specificationVersion() {
        return model.specificationVersion();
    }

    @Override
    public int minSpecificationVersion() {
        return model.minSpecificationVersion();
    }

    @Override
    public boolean canDowngradeTo(int earlierVersion) {
        return model.canDowngradeTo(earlierVersion);
    }

    @Override
    public int outputBytes(int version) {
        return model.outputBytes(version);
    }

    @Override
    public int requiredOutputBytes() {
        return model.requiredOutputBytes();
    }

    @Override
    public byte[] schema() {
        return model.schema();
    }

    @Override
    public List<SchemaChange> changesFrom(byte[] earlierSchema) {
        return model.changesFrom(earlierSchema);
    }

    @Override
    public StateMachine create() {
        throw new IllegalStateException("this variant runs only as an external command: variant=" + variant);
    }

    @Override
    public TextFormat textFormat() {
        return model.textFormat();
    }
}
