package io.dsfm.ratis.node.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.application.jar.Build;
import io.dsfm.ratis.application.jar.JarStore;
import io.dsfm.ratis.proto.DeployRequest;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

/** Which jars a node keeps. {@code DeployTest} covers the fetching of jars, and a purged log. */
final class JarKeeperTest extends JarFixture {

    private JarStore.Jar receive(int version, String change) throws Exception {
        DeployRequest upload = upload(jar(version, change));
        store.append(upload);
        JarStore.Jar jar = store.complete(upload.getSha256(), true);
        keeper.install();
        return jar;
    }

    private JarStore.Jar receiveAndActivate(int version, long index) throws Exception {
        JarStore.Jar jar = receive(version, "");
        activate(version, jar.fingerprint(), index);
        return jar;
    }

    @Test
    void anOverwrittenConfiguredJarYieldsToItsCopy() throws Exception {
        keeper.copyConfigured();
        Build configured = keeper.builds.configured().get(0);
        Build copy = store.all().get(0).builds().get(0);
        assertThat(keeper.buildsOf(0)).containsExactly(configured, copy);

        Files.write(configuredJar, jar(3, ""));

        assertThat(keeper.buildsOf(0)).containsExactly(copy, configured);
    }

    @Test
    void makesNoCopyOfAVersionThatWasDeployed() throws Exception {
        JarStore.Jar deployed = receive(CONFIGURED_VERSION, "deployed");

        keeper.copyConfigured();

        assertThat(store.all()).containsExactly(deployed);
    }

    @Test
    void deletesAJarThatIsNeitherActivatedNorStaged() throws Exception {
        JarStore.Jar replaced = receive(3, "first attempt");
        JarStore.Jar staged = receive(3, "second attempt");

        keeper.reconcile(jars, CONFIGURED_VERSION, staged);

        assertThat(store.all()).containsExactly(staged);
        assertThat(replaced.file().file()).doesNotExist();
    }

    @Test
    void keepsOnlyTheActivatedJarOfAVersion() throws Exception {
        receive(3, "never activated");
        JarStore.Jar activated = receiveAndActivate(3, 10);

        keeper.reconcile(jars, 3, null);

        assertThat(store.all()).containsExactly(activated);
    }

    @Test
    void keepsEveryJarThatTheLogNeeds() throws Exception {
        keeper.copyConfigured();
        receiveAndActivate(3, 10);
        receiveAndActivate(4, 20);
        receiveAndActivate(5, 30);

        keeper.reconcile(jars, 5, null);

        assertThat(store.all()).extracting(JarStore.Jar::version).containsExactly(CONFIGURED_VERSION, 3, 4, 5);
    }

    @Test
    void keepsAHeldJarUntilTheNextActivation() throws Exception {
        JarStore.Jar held = receive(3, "");
        keeper.hold(3, held.fingerprint());

        keeper.reconcile(jars, CONFIGURED_VERSION, null);
        assertThat(store.all()).containsExactly(held);

        JarStore.Jar activated = receiveAndActivate(4, 10);
        keeper.reconcile(jars, 4, null);
        assertThat(store.all()).containsExactly(activated);
    }
}
