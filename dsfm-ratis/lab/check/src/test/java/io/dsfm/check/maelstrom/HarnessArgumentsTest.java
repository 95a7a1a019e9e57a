package io.dsfm.check.maelstrom;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The built-in harness rejects a repeated option, so a given one must replace its default. */
final class HarnessArgumentsTest {

    @Test
    void aGivenOptionReplacesOnlyItsOwnDefault() {
        List<String> arguments =
                HarnessArguments.of(true, "g-set", List.of("--time-limit=5", "--nemesis-interval", "1"));

        assertThat(String.join(" ", arguments))
                .isEqualTo(
                        "--builtin g-set --nemesis isolated-leader,partition,kill --time-limit=5 --nemesis-interval 1");
    }

    @Test
    void maelstromGetsPartitionsOfThreeNodes() {
        assertThat(HarnessArguments.of(false, "lin-kv", List.of("--rate", "5")))
                .startsWith("lin-kv", "--node-count", "3")
                .containsSequence("--nemesis", "partition")
                .containsOnlyOnce("--rate")
                .endsWith("--rate", "5");
    }
}
