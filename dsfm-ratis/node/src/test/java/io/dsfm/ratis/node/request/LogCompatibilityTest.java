package io.dsfm.ratis.node.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.peer.FeatureLevel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When the leader may write what version 0.1 does not read. */
final class LogCompatibilityTest {

    @ParameterizedTest
    @CsvSource({
        // begun without version 0.1, nodes that are introduced, whether the log has senders; closing, owners
        "true, '', false, true, true",
        "false, '', false, false, false",
        "false, 'n2', false, false, false",
        "false, 'n2 n3', false, true, true",
        // one that is away cannot read the log any more in any case
        "false, 'n2', true, false, true",
    })
    void notBeforeAllNodesAreKnownToBeLater(
            boolean excludesLegacyNodes, String introduced, boolean hasOwners, boolean closing, boolean owners) {
        LogCompatibility readers = new LogCompatibility(
                () -> excludesLegacyNodes,
                () -> List.of("n2", "n3"),
                declaredBy(introduced),
                () -> hasOwners,
                () -> false);

        assertThat(readers.supportsSessionClose()).isEqualTo(closing);
        assertThat(readers.supportsOwners()).isEqualTo(owners);
        assertThat(readers.isOwnerSupportPending()).as("the group has its id").isFalse();
    }

    @ParameterizedTest
    @CsvSource({"'n2', true", "'n2 n3', false"})
    void aNewGroupWaitsForItsIdOnlyIfAMemberIsUnknown(String introduced, boolean isPending) {
        LogCompatibility readers = new LogCompatibility(
                () -> false, () -> List.of("n2", "n3"), declaredBy(introduced), () -> false, () -> true);

        assertThat(readers.isOwnerSupportPending()).isEqualTo(isPending);
        assertThat(readers.supportsOwners()).isEqualTo(!isPending);
    }

    /** Of the nodes that are not listed, n2 runs version 0.1, and n3 has not connected. */
    private static Function<String, Optional<FeatureLevel>> declaredBy(String introduced) {
        Map<String, FeatureLevel> levels = new HashMap<>(Map.of("n2", FeatureLevel.LEGACY));
        List.of(introduced.split(" ")).forEach(node -> levels.put(node, FeatureLevel.MEMBER_CHANGES));
        return node -> Optional.ofNullable(levels.get(node));
    }
}
