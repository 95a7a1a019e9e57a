package io.dsfm.ratis.node.group.join;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.config.Bootstrap;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.peer.Claim;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Node n1 has bootstrapped a group, and n3 of another group claims it. */
final class RivalsTest {

    private static final Claim LEADERLESS = new Claim(Claim.ESTABLISHED, false);
    private static final Claim LED = new Claim(Claim.ESTABLISHED, true);

    @TempDir
    private Path directory;

    @Test
    void aLeftoverNodeDoesNotStopAGroupThatNeverListedIt() throws Exception {
        assertThat(stops(Bootstrap.AUTO, List.of("n2"), List.of("n2"), LEADERLESS))
                .isFalse();
        assertThat(stops(Bootstrap.AUTO, List.of("n2"), List.of("n2"), LED)).isTrue();
    }

    @Test
    void oneSurvivorStopsALoneNodeAndAGroupThatStartedWithoutIt() throws Exception {
        assertThat(stops(Bootstrap.AUTO, List.of(), List.of(), LEADERLESS)).isTrue();
        assertThat(stops(Bootstrap.AUTO, List.of("n2", "n3"), List.of("n2"), LEADERLESS))
                .isTrue();
    }

    @Test
    void aGroupThatWasStartedOnPurposeGivesWayOnlyToOneWithALeader() throws Exception {
        assertThat(stops(Bootstrap.NEVER, List.of(), List.of(), LEADERLESS)).isFalse();
        assertThat(stops(Bootstrap.NEVER, List.of(), List.of(), LED)).isTrue();
    }

    private boolean stops(Bootstrap bootstrap, List<String> listed, List<String> met, Claim claim)
            throws ConfigException, IOException {
        NodeConfig config = NodeConfigReader.parse("""
            group: g
            node: n1
            data-directory: d
            application: a
            variants: [v]
            members: [{node: n1, raft-address: '127.0.0.1:7001', client-address: '127.0.0.1:8001'}]
            """, Path.of("n1.yaml"));
        AtomicBoolean isStopped = new AtomicBoolean();
        Rivals rivals = new Rivals(
                config.with(bootstrap),
                Files.createTempDirectory(directory, "n1"),
                Runnable::run,
                listed::contains,
                () -> true,
                (what, cause) -> isStopped.set(true));
        rivals.onFounded(1_000);
        met.forEach(rivals::onMet);
        long nowNanos = System.nanoTime(); // read first, so that the claim cannot expire
        rivals.onClaim("n3", 22, claim);
        rivals.tick(11, nowNanos);
        assertThat(rivals.warnings()).singleElement().asString().contains("group id mismatch");
        return isStopped.get();
    }
}
