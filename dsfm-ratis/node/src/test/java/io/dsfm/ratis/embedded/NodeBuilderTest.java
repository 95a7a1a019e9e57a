package io.dsfm.ratis.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.statemachine.StateMachineProvider;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NodeBuilderTest {

    private static final List<StateMachineProvider> VARIANTS = List.of(new Tally("a"), new Tally("b"));

    private final NodeBuilder builder = EmbeddedNode.builder()
            .group("g")
            .dataDirectory(Path.of("data/${node}"))
            .member("n1", "127.0.0.1:7101", "127.0.0.1:8101");

    @Test
    void theNodeApplicationAndInstancesFollowFromTheRest() throws Exception {
        NodeConfig config = builder.config(VARIANTS);

        assertThat(config.node()).isEqualTo("n1");
        assertThat(config.application()).isEqualTo("tally");
        assertThat(config.variants()).containsExactly("a", "b");
        assertThat(config.dataDirectory()).isEqualTo(Path.of("data/n1").toAbsolutePath());
        assertThat(builder.set("variants", "b,b,a").config(VARIANTS).variants()).containsExactly("b", "b", "a");
    }

    @Test
    void givesWhatTheSameFileGives() throws Exception {
        builder.member("n2", "[::1]:7102", "[::1]:8102")
                .node("n2")
                .set("members[0].http-address", "127.0.0.1:9101")
                .set("members.0.role", "observer")
                .set("variants[0].settings.cache.0", "${env:X}, y")
                .set("variants[0].process", "")
                .set("variants[1].process.options", "-Xmx1g,-Xss1m")
                .set("variants[1].process.replace-at", "80%")
                .set(Map.of("listen", "0.0.0.0", "release", "covered", "timeouts.idle", "2m"))
                .set(Map.of("tls.certificate", "c.pem", "tls.key", "k.pem", "tls.trust", "t.pem"))
                .set("tls.client-certificates", "required")
                .set(Map.of("permissions[0].name", "*", "permissions[0].may[0]", "query"));

        assertThat(builder.config(VARIANTS)).isEqualTo(NodeConfigReader.parse("""
                group: g
                node: n2
                data-directory: data/n2
                application: tally
                variants:
                  - {variant: a, settings: {cache.0: '$${env:X}, y'}, process: {}}
                  - {variant: b, process: {options: [-Xmx1g, -Xss1m], replace-at: 80%}}
                members:
                  - {node: n1, raft-address: '127.0.0.1:7101', client-address: '127.0.0.1:8101',
                     http-address: '127.0.0.1:9101', role: observer}
                  - {node: n2, raft-address: '[::1]:7102', client-address: '[::1]:8102'}
                listen: 0.0.0.0
                release: covered
                timeouts: {idle: 2m}
                tls: {certificate: c.pem, key: k.pem, trust: t.pem, client-certificates: required}
                permissions: [{name: '*', may: [query]}]
                """, Path.of("n2.yaml")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            timeouts.idle    | 5    | timeouts.idle: found '5'; accepted: a duration from 1s to 1h
            timeouts.idel    | 5s   | timeouts.idel: unknown key
            group            | ""   | group: is missing
            node             | n9   | node: found 'n9'; accepted: the id of one of the members: n1
            members[2].role  | x    | members[1]: is missing; accepted: items numbered from 0
            members          | x    | members: found 'x' and also members[0]
            members[x].role  | x    | members[x]: unknown key
            variants[2].name | x    | variants[2].variant: is missing
            limits           | 7    | limits: found '7'; accepted: a mapping
            """)
    void namesTheKeyAndWhatIsAccepted(String key, String value, String message) {
        assertThatThrownBy(() -> builder.set(key, value).config(VARIANTS))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("node builder: " + message);
    }

    @Test
    void listsEverythingThatIsMissing() {
        assertThatThrownBy(() -> EmbeddedNode.builder().config(List.of()))
                .hasMessageContainingAll("group: is", "node: is", "members: is", "data-directory: is", "variants: is")
                .hasMessageNotContaining("--set");
    }

    @Test
    void refusesAHostProcessThatCouldNotFindItsVariant(@TempDir Path directory) {
        builder.dataDirectory(directory).variants(VARIANTS).set("variants[1].role", "shadow");

        assertThatThrownBy(builder::start).hasMessageContainingAll("variants[1].process", "META-INF/services");
        assertThat(directory).isEmptyDirectory();
    }
}
