package io.dsfm.ratis.node.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.peer.FeatureLevel;
import java.io.IOException;
import java.nio.file.Files;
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
final class FeatureSupportTest {

    private final Map<String, FeatureLevel> declared = new HashMap<>(Map.of("n2", FeatureLevel.KEYS));
    private final Set<String> connected = new HashSet<>();
    private boolean isUsed;

    @TempDir
    private Path directory;

    private FeatureSupport start() {
        return start(FeatureLevel.KEYS);
    }

    private FeatureSupport start(FeatureLevel level) {
        return new FeatureSupport(
                directory,
                Runnable::run,
                level,
                () -> List.of("n2", "n3"),
                node -> Optional.ofNullable(declared.get(node)),
                connected::contains,
                () -> isUsed);
    }

    @Test
    void aMemberThatWasNeverHeardMayBeOld() {
        FeatureSupport keys = start();

        assertThat(keys.isSupported()).isFalse();
        assertThat(keys.refusal()).startsWith("n3 is unreachable and may run an earlier version");
    }

    @Test
    void aKeyWaitsForAHandshakeInProgress() {
        connected.add("n3");
        FeatureSupport keys = start();

        assertThat(keys.isSupported()).isFalse();
        assertThat(keys.refusal()).isNull();
    }

    @Test
    void aMemberThatIsDownIsRememberedAcrossARestartUntilItIsDowngraded() {
        declared.put("n3", FeatureLevel.KEYS);
        start().remember();
        declared.clear();

        FeatureSupport restarted = start();
        assertThat(restarted.isSupported()).isTrue();

        declared.put("n3", FeatureLevel.MEMBER_CHANGES);
        assertThat(restarted.isSupported()).isFalse();
        assertThat(restarted.refusal()).startsWith("n3 runs an earlier version");
        restarted.remember();
        declared.clear();
        assertThat(start().isSupported()).isFalse();
    }

    @Test
    void eachFeatureLevelWaitsForAllMembersAndIsRememberedSeparately() {
        declared.putAll(Map.of("n2", FeatureLevel.COMPACT_KEYS, "n3", FeatureLevel.KEYS));
        start(FeatureLevel.COMPACT_KEYS).remember();
        start(FeatureLevel.KEYS).remember();
        declared.clear();

        assertThat(start(FeatureLevel.KEYS).isSupported()).isTrue();
        assertThat(start(FeatureLevel.COMPACT_KEYS).isSupported()).isFalse();
        declared.put("n3", FeatureLevel.COMPACT_KEYS);
        assertThat(start(FeatureLevel.COMPACT_KEYS).isSupported()).isTrue();
    }

    @Test
    void keepsTheFilesOfEarlierVersions() throws IOException {
        String text = "# The members that supported idempotency keys when they last connected.\nn2\nn3\n";
        declared.putAll(Map.of("n2", FeatureLevel.LATEST, "n3", FeatureLevel.LATEST));
        start(FeatureLevel.KEYS).remember();
        start(FeatureLevel.REPLY_EXPIRY).remember();
        declared.clear();
        Files.writeString(directory.resolve("peers-with-keys-3"), text);

        assertThat(directory.resolve("peers-with-keys")).hasContent(text);
        assertThat(directory.resolve("peers-with-keys-4")).hasContent(text);
        assertThat(start(FeatureLevel.JARS_AND_CALLERS).isSupported()).isTrue();
    }

    @Test
    void membersDoNotMatterOnceTheLogHasAKey() {
        isUsed = true;
        FeatureSupport keys = start();

        assertThat(keys.isSupported()).isTrue();
        assertThat(keys.refusal()).isNull();
    }
}
