package io.dsfm.ratis.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One file serves all nodes, with listen addresses, variables and overrides, and mistakes are named. */
final class OverridesTest {

    private static final Path FILE = Path.of("/etc/dsfm/group.yaml");
    private static final String SHARED = """
            group: orders
            data-directory: data/${node}
            application: counter
            variants: [long]
            members:
              - {node: n1, raft-address: 'n1:7000', client-address: 'n1:8000', external-address: 'localhost:8101'}
              - {node: n2, raft-address: 'n2:7000', client-address: 'n2:8000', http-address: 'n2:9000'}
            """;
    private static final String NAMED = SHARED + "node: n2\n";

    @Test
    void anOptionOutranksTheVariableWhichOutranksTheFile() throws ConfigException {
        Map<String, String> environment = Map.of("DSFM_NODE", "n1");

        assertThat(read(NAMED, Map.of(), Map.of()).node()).isEqualTo("n2");
        assertThat(read(NAMED, environment, Map.of()).dataDirectory()).isEqualTo(Path.of("/etc/dsfm/data/n1"));
        assertThat(read(SHARED, environment, Map.of("node", "n2")).node()).isEqualTo("n2");
        assertThatThrownBy(() -> read(SHARED, Map.of(), Map.of()))
                .hasMessageContaining("node: is missing")
                .hasMessageContaining("DSFM_NODE");
        assertThatThrownBy(() -> read(NAMED, Map.of("DSFM_NODE", "n7"), Map.of()))
                .hasMessageStartingWith("environment: DSFM_NODE: node: found 'n7'");
        assertThat(NodeConfigReader.parse(SHARED, FILE, new Overrides(Map.of(), Map.of(), false))
                        .members())
                .hasSize(2);
    }

    @Test
    void substitutedValuesStayText() throws ConfigException {
        String value = "a: [b] # ${env:OTHER}\n$1 \\ '";
        String yaml = NAMED.replace(
                "[long]", "[{variant: long, settings: {a: '${env:A}', b: '${B} $B $${env:B}', c: '<${env:C:-x}>'}}]");

        NodeConfig config = read(yaml, Map.of("A", value), Map.of("variants[0].settings.d", value));

        assertThat(config.instances().get(0).settings())
                .isEqualTo(Map.of("a", value, "b", "${B} $B ${env:B}", "c", "<x>", "d", value));
    }

    @Test
    void aVariableWithoutAValueIsNamedOnce() {
        String yaml = NAMED.replace("orders", "${env:GROUP}");

        assertThatThrownBy(() -> read(yaml, Map.of(), Map.of()))
                .hasMessage(
                        FILE + ":1: group: the environment variable GROUP is not set; accepted: " + Variables.ACCEPTED);
        assertThatThrownBy(() -> read(yaml, Map.of("GROUP", ""), Map.of())).hasMessageContaining("GROUP is empty");
        assertThatThrownBy(() -> read(NAMED.replace("orders", "${env:a b}"), Map.of(), Map.of()))
                .hasMessageContaining("malformed");
        assertThatThrownBy(() -> read(NAMED.replace("[long]", "[${env:A}]"), Map.of(), Map.of()))
                .hasMessageContaining("quote a value");
    }

    @Test
    void overridesReachSectionsAndListsThatTheFileLacks() throws ConfigException {
        NodeConfig config = read(
                NAMED + "listen: 0.0.0.0\nrelease: ${env:UNSET}",
                Map.of(),
                Map.of(
                        "timeouts.idle",
                        "7s",
                        "variants",
                        "a,b",
                        "members[0].role",
                        "observer",
                        "listen.http",
                        "127.0.0.1:1",
                        "data-directory",
                        "here",
                        "release",
                        "local"));

        assertThat(config.timeouts().idle()).hasSeconds(7);
        assertThat(config.variants()).containsExactly("a", "b");
        assertThat(config.members().get(0).role()).isEqualTo(NodeConfig.Role.OBSERVER);
        assertThat(config.listening().httpAddress()).hasToString("127.0.0.1:1");
        assertThat(config.listening().raftAddress()).hasToString("0.0.0.0:7000");
        assertThat(config.dataDirectory()).isEqualTo(Path.of("here").toAbsolutePath());
    }

    @ParameterizedTest
    @ValueSource(strings = {"grup", "timeouts.idel", "members[5].role", "group.name", "limits.connections", "tls"})
    void aBadOverrideIsReported(String key) {
        assertThatThrownBy(() -> read(NAMED, Map.of(), Map.of(key, "x"))).hasMessageContaining("command line: " + key);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            0.0.0.0                                    | 0.0.0.0:7000 | 0.0.0.0:8000 | 0.0.0.0:9000
            '::'                                       | [::]:7000    | [::]:8000    | [::]:9000
            {client: '[::]:1', http: lo, tunnels: off} | n2:7000      | [::]:1       | lo:9000
            """)
    void listensElsewhereThanItAdvertises(String listen, String raft, String client, String http)
            throws ConfigException {
        NodeConfig config = NodeConfigReader.parse(NAMED + "listen: " + listen, FILE);

        assertThat(config.listening())
                .isEqualTo(new NodeConfig.Member(
                        "n2", HostPort.parse(raft), HostPort.parse(client), HostPort.parse(http)));
        assertThat(config.self().clientAddress()).hasToString("n2:8000");
        assertThat(config.network().external()).isEqualTo(Map.of("n1", HostPort.parse("localhost:8101")));
        assertThat(NodeConfigReader.parse(NodeConfigWriter.format(config), FILE))
                .isEqualTo(config);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0:7000", "7000", "{raft: 7000}", "{raft: 'a:0'}", "{http: 0.0.0.0}"})
    void rejectsBadListenAddresses(String listen) {
        assertThatThrownBy(() -> NodeConfigReader.parse(SHARED + "node: n1\nlisten: " + listen, FILE))
                .hasMessageContaining(":9: listen.");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0", "[::]", "[::0]", "[0:0:0:0:0:0:0:0]"})
    void doesNotAdvertiseAWildcard(String host) {
        for (String address : List.of("n1:7000", "localhost:8101")) {
            assertThatThrownBy(() -> NodeConfigReader.parse(NAMED.replace(address, host + ":1"), FILE))
                    .hasMessageContaining("'listen: 0.0.0.0'");
        }
    }

    @Test
    void namesInvisibleAndTypographicCharacters() {
        assertNamed("group: ", "group:\u00a0", ":1:7: found the character U+00A0 (no-break space)");
        assertNamed("  - {node: n2", "\u00a0\u00a0- {node: n2", ":7:1: found the character U+00A0");
        assertNamed("  - {node: n2", "  \u2013 {node: n2", "U+2013 (en dash)");
        assertNamed("orders", "orders\u200b", "U+200B (zero width space)");
        assertNamed("'n1:7000'", "\u2018n1:7000\u2019", "U+2018");
        assertNamed("'n1:7000'", "'\u202fn1:7000'", "U+202F");
        assertNamed("data/${node}", "\u201cdata\u201d", "U+201C");
        assertNamed("data/${node}", "data\u00a0", "U+00A0");
        assertNamed("group:", "group\uff1a", "accepted: a plain :");
        assertNamed("orders", "orders # \u001b", "U+001B");
    }

    @Test
    void readsFilesAsPeopleSaveThem(@TempDir Path directory) throws IOException, ConfigException {
        String yaml = "\ufeff" + NAMED.replace("\n", " # it\u2019s\u00a0fine\r\n");
        Path file = directory.resolve("node.yaml");
        for (Charset charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
            assertThat(NodeConfigReader.read(Files.writeString(file, yaml, charset), Overrides.NONE)
                            .group())
                    .isEqualTo("orders");
        }
        Files.writeString(file, NAMED.replace("application: ", "application:\u00a0"), ISO_8859_1);
        assertThatThrownBy(() -> NodeConfigReader.read(file))
                .hasMessageContaining(":3: ")
                .hasMessageContaining("no-break space");
    }

    private static void assertNamed(String plain, String odd, String message) {
        assertThatThrownBy(() -> NodeConfigReader.parse(NAMED.replace(plain, odd), FILE))
                .hasMessageContaining(message);
    }

    private static NodeConfig read(String yaml, Map<String, String> environment, Map<String, String> values)
            throws ConfigException {
        return NodeConfigReader.parse(yaml, FILE, new Overrides(environment, values, true));
    }
}
