package io.dsfm.ratis.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class StaggerReaderTest {

    private static final Path FILE = Path.of("/etc/dsfm/n1.yaml");

    private static NodeConfig read(String variants, String stagger) throws ConfigException {
        return NodeConfigReader.parse("""
                group: orders
                node: n1
                data-directory: data/n1
                application: matching-engine
                members: [{node: n1, raft-address: 'localhost:7001', client-address: 'localhost:8001'}]
                """ + "variants: " + variants + "\nstagger: " + stagger + "\n", FILE);
    }

    private static List<List<String>> options(NodeConfig config) {
        return config.instances().stream()
                .map(instance -> Objects.requireNonNull(instance.process()).options())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"on", "true"})
    void aSingleInstanceBecomesAPairOutOfProcess(String on) throws ConfigException {
        NodeConfig config = read("[tree]", on);

        assertThat(config.variants()).containsExactly("tree", "tree");
        assertThat(options(config)).containsExactly(List.of("-Ddsfm.stagger=1/2"), List.of("-Ddsfm.stagger=2/2"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "false"})
    void offChangesNothing(String off) throws ConfigException {
        assertThat(read("[tree]", off).instances()).containsExactly(InstanceProfile.of("tree"));
    }

    @Test
    void listedInstancesKeepTheirOptionsAndAShadowIsLeftAlone() throws ConfigException {
        NodeConfig config =
                read("[{variant: tree, process: {options: [-Xmx4g]}}, {variant: next, role: shadow}, array]", "on");

        assertThat(options(config))
                .containsExactly(List.of("-Xmx4g", "-Ddsfm.stagger=1/2"), List.of(), List.of("-Ddsfm.stagger=2/2"));
    }

    @Test
    void aWrittenConfigurationRunsTheSamePair() throws ConfigException {
        NodeConfig config = read("[tree]", "on");

        assertThat(NodeConfigReader.parse(NodeConfigWriter.format(config), FILE).instances())
                .isEqualTo(config.instances());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            [tree]                                             | twice | accepted: on or off
            [{variant: tree, settings: {file: a.db}}]          | on    | is listed twice
            [{variant: tree, process: {options: [-Xmn1g]}}]    | on    | -Xmn1g sets a generation's size
            [tree, {variant: tree, process: {command: [run]}}] | on    | runs a command
            """)
    void refusesWhatItCannotStagger(String variants, String stagger, String reason) {
        assertThatThrownBy(() -> read(variants, stagger))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("stagger: found '" + stagger + "'")
                .hasMessageContaining(reason);
    }
}
