package io.dsfm.ratis.node.preflight;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ProcessorCheckTest {

    /** An event loop, or two on more than four processors; one for each instance that gives results; and two. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    a                                | 1 core  | 4
                    a                                | 3 cores | 4
                    a, b                             | 4 cores | 6
                    a, b                             | 5 cores | 6
                    a, b, c                          | 6 cores | 7
                    a, {variant: b, role: shadow} | 3 cores | 4
                    """)
    void refusesToSpinOnTooFewProcessors(String variants, String has, int needed) throws ConfigException {
        NodeConfig config = config("spin", variants);

        assertThatThrownBy(() -> ProcessorCheck.check(config, Integer.parseInt(has.replaceAll(" .*", ""))))
                .isInstanceOf(ConfigException.class)
                .hasMessage("node n1 of group g: threads.idle: found 'spin', but the node has only " + has
                        + "; accepted: park or yield, or at least " + needed + " cores");
        ProcessorCheck.check(config, needed);
    }

    @Test
    void warnsOfThreadsThatTakeTurnsWithOthers() throws ConfigException {
        NodeConfig config = config("yield", "a");

        ProcessorCheck.check(config, 1);
        assertThat(ProcessorCheck.describe(config, 3))
                .contains("'threads.idle' is yield")
                .endsWith("has 3 cores and needs 4");
        assertThat(ProcessorCheck.describe(config, 4)).isEmpty();
    }

    @Test
    void threadsThatSleepNeedNoProcessorsOfTheirOwn() throws ConfigException {
        NodeConfig config = config("park", "a, b, c");

        ProcessorCheck.check(config, 1);
        assertThat(ProcessorCheck.describe(config, 1)).isEmpty();
    }

    private static NodeConfig config(String idle, String variants) throws ConfigException {
        return NodeConfigReader.parse("""
                group: g
                node: n1
                data-directory: d
                application: a
                variants: [%s]
                members: [{node: n1, raft-address: '127.0.0.1:7001', client-address: '127.0.0.1:8001'}]
                threads: {idle: %s}
                """.formatted(variants, idle), Path.of("n1.yaml"));
    }
}
