package io.dsfm.ratis.core.fault.dispute;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.OptionalLong;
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
        StateCount count = StateCount.of(votes(nodes), voters);

        String withoutMajority = count.isTie() ? "tie" : "open";
        assertThat(count.hasMajority() ? Character.toString((int) count.digest()) : withoutMajority)
                .isEqualTo(verdict);
    }

    /** A dot is a pending vote. */
    @ParameterizedTest
    @CsvSource({
        "a, 1, false, true, true",
        "a a, 3, false, true, true",
        "b a a, 3, false, true, true",
        "a - -, 3, false, true, true",
        "a- a-, 3, false, true, true",
        "aab aab, 3, false, true, true",
        "a ., 3, false, false, true",
        ". . ?, 3, false, false, true",
        "ab ab ab, 3, true, false, true",
        "a ? ?, 3, false, false, false",
        "a a, 4, false, false, false",
        "a -, 3, false, false, false",
        "a -, 3, true, true, true",
        ". -, 3, true, false, true",
        "a ?, 3, true, false, false",
        "a, 3, true, false, false",
        "a a, 4, true, false, false",
        "- - -, 3, true, false, false"
    })
    void confirmsOnlyAStateThatHasAMajority(
            String nodes, int voters, boolean ignoresAbsent, boolean isConfirmed, boolean couldConfirm) {
        assertThat(StateCount.confirmed(votes(nodes), voters, ignoresAbsent))
                .isEqualTo(isConfirmed ? OptionalLong.of('a') : OptionalLong.empty());
        assertThat(StateCount.couldConfirm(votes(nodes), voters, ignoresAbsent)).isEqualTo(couldConfirm);
    }

    private static List<List<StateVote>> votes(String nodes) {
        return Stream.of(nodes.split(" ", -1))
                .map(node -> node.chars().mapToObj(StateCountTest::vote).toList())
                .toList();
    }

    private static StateVote vote(int letter) {
        return switch (letter) {
            case '?' -> StateVote.MISSING;
            case '.' -> StateVote.PENDING;
            case '-' -> StateVote.NO_SAY;
            default -> StateVote.of(letter);
        };
    }
}
