package io.dsfm.ratis.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LeaderPrioritiesTest {

    private static final Path FILE = Path.of("/etc/dsfm/n1.yaml");

    private static String file(String keysOfN2) {
        return """
                group: orders
                node: n1
                data-directory: data
                application: counter
                variants: [plain]
                members:
                  - {node: n1, raft-address: 'a:1', client-address: 'a:2'}
                  - {node: n2, raft-address: 'b:1', client-address: 'b:2', %s}
                """.formatted(keysOfN2);
    }

    @Test
    void prioritiesAreReadAndWrittenButAreNoPartOfTheMembership() throws Exception {
        NodeConfig config = NodeConfigReader.parse(file("leader-priority: 100") + "leader-return-delay: 2m\n", FILE);
        NodeConfig plain = NodeConfigReader.parse(file("leader-priority: 0"), FILE);

        assertThat(config.network().priorities())
                .isEqualTo(new LeaderPriorities(Map.of("n2", 100), Duration.ofMinutes(2)));
        assertThat(NodeConfigReader.parse(NodeConfigWriter.format(config), FILE))
                .isEqualTo(config);
        assertThat(config.members()).isEqualTo(plain.members());
        assertThat(NodeConfigWriter.format(plain))
                .as("a file for older versions")
                .doesNotContain("leader-");
    }

    @Test
    void anOverrideSetsAPriority() throws Exception {
        Overrides set = new Overrides(Map.of(), Map.of("members[0].leader-priority", "3"), true);

        assertThat(NodeConfigReader.parse(file("role: voter"), FILE, set)
                        .network()
                        .priorities()
                        .of("n1"))
                .isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "leader-priority: -1 | from 0 to 100",
                "leader-priority: 101 | from 0 to 100",
                "leader-priority: 1.5 | from 0 to 100",
                "leader-priority: high | from 0 to 100",
                "leader-priority: 1, role: observer | an observer never leads"
            })
    void aBadPriorityIsNamed(String keys, String accepted) {
        assertThatThrownBy(() -> NodeConfigReader.parse(file(keys), FILE))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("members[1].leader-priority", accepted);
    }

    @Test
    void theConstructorChecksTheSameRanges() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new LeaderPriorities(Map.of("n1", -1), Duration.ofSeconds(1)))
                .withMessageContaining("node=n1, priority=-1, accepted: 0 to 100");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new LeaderPriorities(Map.of(), Duration.ZERO))
                .withMessageContaining("accepted: 100ms to 1h");
    }
}
