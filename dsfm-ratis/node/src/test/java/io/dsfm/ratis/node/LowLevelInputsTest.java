package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.NamedGroup;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.ShardMap;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Calls and shards are for services. Any other state machine keeps all inputs for itself. */
final class LowLevelInputsTest {

    @TempDir
    Path directory;

    @Test
    void bytesThatLookLikeAReservedNameAreAnOrdinaryInput() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain").start();
                GroupClient client = group.client()) {
            assertThat(client.submit(input("\n\6$Found")).join().sequence()).isEqualTo(1);
            assertThat(client.query(input("\n\6$Found")).join()).isNotEmpty();
        }
    }

    @Test
    void aShardMapIsRefused() {
        try (TestGroup group = new TestGroup(directory, "plain")) {
            NodeConfig config = group.config("n1");
            ShardMap map = ShardMap.of(
                    new NamedGroup(config.group(), List.of(config.self().clientAddress())));

            assertThatThrownBy(
                            () -> group.start("n1", config.with(config.network().withShards(map))))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining("shards: the application is not a service");
        }
    }
}
