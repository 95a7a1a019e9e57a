package io.dsfm.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.application.jar.Variants;
import io.dsfm.ratis.node.NodeStartException;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.statemachine.StateMachineProvider;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BundledSampleTest {

    private static List<StateMachineProvider> isolated() throws NodeStartException {
        return StateMachineCatalog.load().providers().stream()
                .filter(Variants::isIsolated)
                .toList();
    }

    @Test
    void isIsolatedUnderTheLauncherButNotInAnotherProgram() throws NodeStartException {
        assertThat(isolated()).isEmpty();

        System.setProperty("dsfm.home", "home");
        try {
            assertThat(isolated()).extracting(StateMachineProvider::variant).contains("tree", "ladder");
            for (StateMachineProvider provider : isolated()) {
                assertThat(provider.create().digest())
                        .isEqualTo(Variants.unwrap(provider).create().digest());
            }
        } finally {
            System.clearProperty("dsfm.home");
        }
    }
}
