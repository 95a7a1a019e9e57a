package io.dsfm.ratis.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The settings that bring back the behavior of version 1.1, for which the public records have no components. */
final class EarlierBehaviorTest {

    private static final String NODE = """
            group: shop
            node: n1
            data-directory: data
            application: shop
            variants: [tree]
            members: [{node: n1, raft-address: 'a:1', client-address: 'a:2'}]
            tls: {certificate: a, key: b, trust: c, client-certificates: required}
            """;

    @Test
    void bothSurviveCopiesAndTheWriterAndChangeNoComponent() throws ConfigException {
        NodeConfig read = parse("callers: off\nsessions: {timeout: 4s, expired-ids: forget}");
        NodeConfig copy = read.with(read.network().withDeploy(false)).withApi(null);
        NodeConfig written = NodeConfigReader.parse(NodeConfigWriter.format(copy), Path.of("/n1.yaml"));

        assertThat(written).isEqualTo(read).isNotEqualTo(parse("sessions: {timeout: 4s}"));
        assertThat(written.network().areCallersOff()).isTrue();
        assertThat(written.network().tokens()).isNull();
        assertThat(written.sessions().forgetsExpiredIds()).isTrue();
        assertThat(written.sessions().forgettingExpiredIds().timeout()).isEqualTo(Duration.ofSeconds(4));
    }

    @Test
    void helmsFalseMeansOff() throws ConfigException {
        assertThat(parse("callers: false").network().areCallersOff()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            callers: off~tokens: {issuer: a, audience: b, keys: c} => a token names its caller
            callers: off~permissions: [{name: a, may: [submit], methods: [Pay]}] => needs callers
            callers: off~permissions: [{name: a, may: [submit, delegate], for: [b]}] => needs callers
            callers: never => auto or on or off
            sessions: {expired-ids: drop} => remember or forget
            """)
    void refusesWhatCannotWork(String lines, String message) {
        assertThatThrownBy(() -> parse(lines.replace('~', '\n'))).hasMessageContaining(message);
    }

    private static NodeConfig parse(String more) throws ConfigException {
        return NodeConfigReader.parse(NODE + more + "\n", Path.of("/n1.yaml"));
    }
}
