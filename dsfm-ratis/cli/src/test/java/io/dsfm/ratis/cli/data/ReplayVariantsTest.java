package io.dsfm.ratis.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.stored.directory.DataIdentity;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReplayVariantsTest {

    private record Provider(String application, String variant, int specificationVersion)
            implements StateMachineProvider {
        @Override
        public StateMachine create() {
            throw new UnsupportedOperationException("never run here");
        }
    }

    private static final StateMachineProvider OLD = new Provider("counter", "old", 1);
    private static final StateMachineProvider NEXT = new Provider("counter", "next", 2);

    @Test
    void theDefaultVariantExecutesTheVersionOfTheData(@TempDir Path directory) throws Exception {
        NodeConfig config = NodeConfigReader.read(Files.writeString(directory.resolve("n1.yaml"), """
                group: g
                node: n1
                data-directory: data
                application: counter
                variants: [old, {variant: next, role: shadow}]
                members:
                  - {node: n1, raft-address: '127.0.0.1:7101', client-address: '127.0.0.1:8101'}
                """));

        assertThat(configured(config, 1)).isEqualTo(OLD);
        assertThat(configured(config, 2)).isEqualTo(NEXT);
        assertThat(configured(config, 3)).as("the one that the error names").isEqualTo(OLD);
    }

    private static StateMachineProvider configured(NodeConfig config, int version) throws Exception {
        DataIdentity data = new DataIdentity(DataIdentity.CURRENT_FORMAT, "g", "n1", "counter", version, "n1");
        return new ReplayVariants(data, config.dataDirectory(), config, "replay", List.of(OLD, NEXT))
                .configured()
                .get(0)
                .provider();
    }
}
