package io.dsfm.ratis.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The {@code api} section of a node's configuration. */
final class ApiTest {

    private static final Path FILE = Path.of("/etc/dsfm/n1.yaml");
    private static final Api LOCAL = Api.at(HostPort.parse("127.0.0.1:6101"));

    private static NodeConfig read(String more, Map<String, String> environment, Map<String, String> options)
            throws ConfigException {
        return NodeConfigReader.parse("""
                group: g
                node: n1
                data-directory: d
                application: a
                variants: [v]
                members:
                  - {node: n1, raft-address: 'n1:7000', client-address: 'n1:8000', http-address: 'n1:9000'}
                """ + more, FILE, new Overrides(environment, options, true));
    }

    private static NodeConfig read(String more) throws ConfigException {
        return read(more, Map.of(), Map.of());
    }

    @Test
    void isOffUnlessConfiguredAndThenNotWritten() throws ConfigException {
        assertThat(read("").api()).isNull();
        assertThat(read("api: off").api()).isNull();
        assertThat(NodeConfigWriter.format(read("")))
                .as("earlier versions reject the key")
                .doesNotContain("api");
    }

    @Test
    void survivesWritingAndCopying() throws ConfigException {
        NodeConfig config = read("api: {address: '[::]:6100', max-calls: 7, max-connections: 8, max-bytes: 9MiB}");

        assertThat(config.api()).isEqualTo(new Api(new HostPort("::", 6100), 7, 8, 9 << 20));
        assertThat(NodeConfigReader.parse(NodeConfigWriter.format(config), FILE))
                .isEqualTo(config);
        assertThat(config.with(NodeConfig.Release.LOCAL).api()).isEqualTo(config.api());
        assertThat(config.withApi(null)).isEqualTo(read(""));
    }

    @Test
    void comesFromOptionsAndVariablesToo() throws ConfigException {
        Map<String, String> none = Map.of();
        String variable = "api: ${env:API:-off}";

        assertThat(read("api: 127.0.0.1:6101\nlisten: 0.0.0.0").api()).isEqualTo(LOCAL);
        assertThat(read("", none, Map.of("api", "127.0.0.1:6101")).api()).isEqualTo(LOCAL);
        assertThat(read("", none, Map.of("api.address", "127.0.0.1:6101")).api())
                .isEqualTo(LOCAL);
        assertThat(read("api: a:1", none, Map.of("api.address", "127.0.0.1:6101"))
                        .api())
                .isEqualTo(LOCAL);
        assertThat(read("api: 127.0.0.1:6101", none, Map.of("api.max-calls", "5"))
                        .api())
                .isEqualTo(LOCAL.withLimits(5, LOCAL.maxConnections(), LOCAL.maxBytes()));
        assertThat(read("api: {address: 'a:1'}", none, Map.of("api", "off")).api())
                .isNull();
        assertThat(read(variable, Map.of("API", "127.0.0.1:6101"), none).api()).isEqualTo(LOCAL);
        assertThat(read(variable).api()).isNull();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            api:                                | api.address: is missing
            api: 6101                           | api.address: found '6101'
            api: true                           | host:port
            api: {address: 'http://a:1'}        | api.address: found 'http://a:1'
            api: {address: '*:6101'}            | 0.0.0.0 or [::]
            api: {address: 'a:1', maxcalls: 1}  | max-calls
            api: {address: 'a:1', max-calls: 0} | 1 to 65536
            api: n1:7000                        | this node's Raft port listens at n1:7000
            api: 0.0.0.0:8000                   | this node's client port listens at n1:8000
            "api: a:9000\\nlisten: 0.0.0.0"     | this node's HTTP port listens at 0.0.0.0:9000
            """)
    void mistakesAreNamed(String yaml, String message) {
        assertThatThrownBy(() -> read(yaml.replace("\\n", "\n")))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(message);
    }
}
