package io.dsfm.ratis.core.fault.dispute;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StateCountTest {
    /** A word is a node, and a letter an instance's state. {@code ?} has not voted, and {@code -} is quarantined. */
    @ParameterizedTest
    @CsvSource({
        "a b b, 3, b",
        "aab bbb aab, 3, b",
        "a a, 3, a",
        "a - -, 3, a",
        "a b, 3, open",
        "a b ?, 3, open",
        "aa ab, 3, open",
        "a b -, 3, tie",
        "ab ab ab, 3, tie",
        "a b c, 3, tie",
        "-, 1, open"
    })
    void blamesOnlyWhatMissingInstancesCannotChange(String nodes, int voters, String verdict) {
        StateCount count = StateCount.of(
                Stream.of(nodes.split(" ", -1))
                        .map(node -> node.chars().mapToObj(StateCountTest::vote).toList())
                        .toList(),
                voters);

        String withoutMajority = count.isTie() ? "tie" : "open";
        assertThat(count.hasMajority() ? Character.toString((int) count.digest()) : withoutMajority)
                .isEqualTo(verdict);
    }

    private static StateVote vote(int letter) {
        return switch (letter) {
            case '?' -> StateVote.MISSING;
            case '-' -> StateVote.NO_SAY;
            default -> StateVote.of(letter);
        };
    }
}
