package io.dsfm.ratis.config;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ShardMapTest {

    private static final String FILE = """
            shards:
              - {name: bank-0, addresses: [a:8101, b:8101]}
              - {name: bank-1, group: restored, addresses: ['[::1]:8102']}
            """;
    private static final String NODE = """
            group: bank-0
            node: n1
            data-directory: data
            application: bank
            variants: [heap]
            members: [{node: n1, raft-address: 'a:7101', client-address: 'a:8101'}]
            shards: shards.yaml
            """;
    private static final NamedGroup FIRST =
            new NamedGroup("bank-0", List.of(new HostPort("a", 8101), new HostPort("b", 8101)));
    private static final ShardMap MAP =
            ShardMap.of(FIRST, new NamedGroup("bank-1", "restored", List.of(new HostPort("::1", 8102))));

    @TempDir
    private Path directory;

    @Test
    void readsTheFileAsEditorsSaveIt() throws Exception {
        List<byte[]> files = List.of(
                FILE.getBytes(UTF_8),
                FILE.getBytes(UTF_16),
                ("\ufeff---\n# the bank\n\n" + FILE + "\n\n")
                        .replace("\n", " \r\n")
                        .getBytes(UTF_8),
                FILE.replace("[a:8101, b:8101]", "'a:8101, b:8101'").getBytes(UTF_8),
                FILE.replace("bank-0,", "bank-0, group: bank-0,").getBytes(UTF_8),
                MAP.toYaml().getBytes(UTF_8));
        for (byte[] bytes : files) {
            assertThat(ShardMap.read(Files.write(directory.resolve("shards.yaml"), bytes)))
                    .isEqualTo(MAP);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            bank-1           | bank-0  | :3: shards[1].name: found 'bank-0'; accepted: a name that no other
            restored         | bank-0  | :3: shards[1].group: found 'bank-0'; accepted: a name that no other
            [::1]:8102       | a:8101  | :3: shards[1].addresses: found 'a:8101'; accepted: an address that is listed
            b:8101           | b       | :2: shards[0].addresses[1]: found 'b'; accepted: host:port
            b:8101           | 0.0.0.0:1 | not a wildcard
            [a:8101, b:8101] | []      | :2: shards[0].addresses: found an empty list
            group:           | gruop:  | :3: shards[1].gruop: unknown key
            shards:          | shard:  | shards: is missing; accepted: a list of 1 to 512 shards
            bank-0           | bank 0  | found 'bank 0'; accepted: 1 to 64 characters
            b:8101]}         | b:8101} | accepted: a shard map in YAML
            """)
    void namesEachMistake(String right, String wrong, String message) throws IOException {
        Path file = write(FILE.replace(right, wrong));

        assertThatThrownBy(() -> ShardMap.read(file))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(message);
    }

    @Test
    void refusesAMapWithoutShards() throws IOException {
        for (String text : List.of("", "shards:", "shards: []")) {
            Path file = write(text);
            assertThatThrownBy(() -> ShardMap.read(file)).hasMessageContaining("a list of 1 to 512 shards");
        }
    }

    @Test
    void checksAMapThatIsBuiltInCode() {
        assertThatThrownBy(ShardMap::of).hasMessageContaining("shards=0");
        assertThatThrownBy(() -> ShardMap.of(FIRST, FIRST)).hasMessageContaining("duplicate shard: name=bank-0");
        assertThatThrownBy(() -> ShardMap.of(FIRST, new NamedGroup("other", FIRST.addresses())))
                .hasMessageContaining("duplicate address");
        assertThatThrownBy(() -> ShardMap.of(new NamedGroup("a", List.of()))).hasMessageContaining("no address");
    }

    @Test
    void aNodeReadsAndWritesItsShardsAndCalls() throws Exception {
        write(FILE);
        String calls = "calls: [{name: audit, addresses: 'c:1'}, {name: shop, group: shop-2}]\n";
        Overrides named = new Overrides(Map.of(Overrides.NODE_VARIABLE, "n1"), Map.of(), true);

        NodeConfig config = NodeConfigReader.parse(NODE + calls, directory.resolve("n1.yaml"), named);

        assertThat(config.network().shards()).isEqualTo(MAP);
        assertThat(config.network().group("bank-0")).contains(FIRST);
        assertThat(config.network().group("shop")).contains(new NamedGroup("shop", "shop-2", List.of()));
        assertThat(node(NodeConfigWriter.format(config))).isEqualTo(config);
    }

    @Test
    void aNodeRefusesSettingsThatContradictItsMap() throws IOException {
        assertThatThrownBy(() -> node(NODE)).hasMessageContaining("shards.yaml: no such file; accepted: a shard map");
        write(FILE);
        assertThatThrownBy(() -> node(NODE.replace("bank-0", "bank-1")))
                .hasMessageContaining("group: found 'bank-1'; accepted: a group of the shard map: bank-0, restored");
        assertThatThrownBy(() -> node(NODE + "calls: [{name: bank-1}]"))
                .hasMessageContaining("calls[0].name: found 'bank-1'");
        assertThatThrownBy(() -> node(NODE + "tokens: {issuer: a, audience: b, keys: c}"))
                .hasMessageContaining("tls: is missing");
    }

    private NodeConfig node(String yaml) throws ConfigException {
        return NodeConfigReader.parse(yaml, directory.resolve("n1.yaml"));
    }

    private Path write(String text) throws IOException {
        return Files.writeString(directory.resolve("shards.yaml"), text);
    }
}
