package io.dsfm.ratis.node.request;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When the leader may write the first idempotency key. */
final class KeySupportTest {

    private final Map<String, Integer> declared = new HashMap<>(Map.of("n2", 1));
    private final Set<String> connected = new HashSet<>();
    private boolean isUsed;

    @TempDir
    private Path directory;

    private KeySupport start() {
        return start(1);
    }

    private KeySupport start(int version) {
        return new KeySupport(
                directory,
                version,
                () -> List.of("n2", "n3"),
                node -> Optional.ofNullable(declared.get(node)),
                connected::contains,
                () -> isUsed);
    }

    @Test
    void aMemberThatWasNeverHeardMayBeOld() {
        KeySupport keys = start();

        assertThat(keys.isSupported()).isFalse();
        assertThat(keys.refusal()).startsWith("n3 is unreachable and may run an earlier version");
    }

    @Test
    void aKeyWaitsForAHandshakeInProgress() {
        connected.add("n3");
        KeySupport keys = start();

        assertThat(keys.isSupported()).isFalse();
        assertThat(keys.refusal()).isNull();
    }

    @Test
    void aMemberThatIsDownIsRememberedAcrossARestartUntilItIsDowngraded() {
        declared.put("n3", 1);
        start().remember();
        declared.clear();

        KeySupport restarted = start();
        assertThat(restarted.isSupported()).isTrue();

        declared.put("n3", 0);
        assertThat(restarted.isSupported()).isFalse();
        assertThat(restarted.refusal()).startsWith("n3 runs an earlier version");
        restarted.remember();
        declared.clear();
        assertThat(start().isSupported()).isFalse();
    }

    @Test
    void eachVersionWaitsForAllMembersAndIsRememberedSeparately() {
        declared.putAll(Map.of("n2", 2, "n3", 1));
        start(2).remember();
        start(1).remember();
        declared.clear();

        assertThat(start(1).isSupported()).isTrue();
        assertThat(start(2).isSupported()).isFalse();
        declared.put("n3", 2);
        assertThat(start(2).isSupported()).isTrue();
    }

    @Test
    void membersDoNotMatterOnceTheLogHasAKey() {
        isUsed = true;
        KeySupport keys = start();

        assertThat(keys.isSupported()).isTrue();
        assertThat(keys.refusal()).isNull();
    }
}
