package io.dsfm.ratis.node.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.dsfm.ratis.LoggedLines;
import io.dsfm.ratis.application.jar.LedgerRelease;
import io.dsfm.ratis.application.jar.VariantJar;
import io.dsfm.ratis.application.jar.Variants;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.statemachine.StateMachineProvider;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class IsolationCheckTest {

    @Test
    void warnsOnceOfAProgramsOwnProviderAndNotOfAJar(@TempDir Path directory) throws Exception {
        StateMachineProvider jar = VariantJar.open(LedgerRelease.make(directory.resolve("1.jar"), ""), "ledger", "");
        StateMachineProvider own = Variants.unwrap(jar);
        InstanceProfile plain = InstanceProfile.of("plain");
        NodeConfig config = NodeConfigReader.of(Map.of(
                        "group",
                        "g",
                        "node",
                        "n1",
                        "data-directory",
                        directory.toString(),
                        "application",
                        "ledger",
                        "variants",
                        "plain",
                        "members.0.node",
                        "n1",
                        "members.0.raft-address",
                        "127.0.0.1:1",
                        "members.0.client-address",
                        "127.0.0.1:2"))
                .withInstances(List.of(plain.named("a"), plain.named("b")));

        try (LoggedLines logged = new LoggedLines(IsolationCheck.class, Level.WARN)) {
            IsolationCheck.warn(config, new VariantCheck.Chosen(List.of(jar, jar), List.of()));
            assertThat(logged.lines()).isEmpty();

            IsolationCheck.warn(config, new VariantCheck.Chosen(List.of(own, own), List.of()));
            assertThat(logged.lines()).singleElement().asString().contains("share static fields", "variants[].jar");
        }
    }
}
