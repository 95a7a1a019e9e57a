package io.dsfm.ratis.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.application.jar.ApplicationClassPath;
import io.dsfm.ratis.application.jar.Releases;
import io.dsfm.ratis.application.jar.Variants;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.InstanceProfile;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node initializes a build's classes once for each instance that runs at the same time. */
@Tag("slow")
final class StaticInitializersTest extends VersionedGroup {

    /** The system property through which the jar, which shares only the JDK with the test, reports what it does. */
    private static final String LISTENER = "statics.listener";

    private static final String SOURCE = """
            package statics;
            import io.dsfm.statemachine.*;
            import java.io.*;
            import java.nio.ByteBuffer;
            public class Provider implements StateMachineProvider {
                static final int VERSION = %d;
                public String application() { return "ledger"; }
                public String variant() { return "counting"; }
                public int specificationVersion() { return VERSION; }
                public int minSpecificationVersion() { return %d; }
                public boolean readsSnapshotsOf(int other) { return true; }
                public StateMachine create() { return new Machine(); }

                @SuppressWarnings("unchecked")
                static void report(String event) {
                    ((java.util.function.Consumer<String>) System.getProperties().get("statics.listener")).accept(event);
                }

                static class Machine implements StateMachine {
                    static { report("initialize " + VERSION); }
                    Machine() { report("create"); }
                    public void execute(InputContext context, ByteBuffer input, Outputs outputs) { outputs.reply(new byte[] {1}); }
                    public byte[] query(ByteBuffer query) { report("query"); return new byte[0]; }
                    public void writeSnapshot(OutputStream out) {}
                    public void restoreSnapshot(InputStream in) {}
                    public void restoreSnapshot(int version, InputStream in) {}
                    public long digest() { return 0; }
                }
            }
            """;

    private static final InstanceProfile COUNTING = InstanceProfile.of("counting");

    private final List<String> events = new CopyOnWriteArrayList<>();
    private volatile Consumer<String> reaction = event -> {};

    @BeforeEach
    void listen() {
        Consumer<String> listener = event -> {
            events.add(event);
            reaction.accept(event);
        };
        System.getProperties().put(LISTENER, listener);
    }

    @AfterEach
    void stopListening() {
        System.getProperties().remove(LISTENER);
    }

    private Path jar(int version, int minVersion) {
        return Releases.compile(
                directory.resolve(version + ".jar"), "statics.Provider", SOURCE.formatted(version, minVersion));
    }

    private static StateMachineCatalog load(Path jar) {
        return new StateMachineCatalog(Variants.all(new ApplicationClassPath(jar.toString())));
    }

    private TestGroup group(InstanceProfile... instances) {
        return new TestGroup(directory.resolve("group"), "counting")
                .with(load(jar(1, 1)))
                .configure(config -> config.withInstances(List.of(instances))
                        .with(config.network().withDeploy(true)));
    }

    private int times(String event) {
        return Collections.frequency(events, event);
    }

    private static void submit(GroupClient client) throws Exception {
        assertThat(client.submit(new byte[1]).get(60, TimeUnit.SECONDS).reply()).containsExactly(1);
    }

    private static void restartFromSnapshot(TestGroup group) throws Exception {
        group.node("n1").snapshot().get();
        group.stop("n1");
        group.start("n1");
    }

    private static void deployAfterTrial(TestGroup group, Path jar) throws Exception {
        int version = DeployTest.stage(group, "n1", jar).getVersion();
        assertThat(ask(group, "n1", admin -> admin.tryVersion(version, true)).getProblem())
                .isEmpty();
        DeployTest.deploy(group, jar);
    }

    @Test
    void oneInstanceInitializesEachBuildOnce() throws Exception {
        try (TestGroup group = group(COUNTING).start();
                GroupClient client = group.client()) {
            submit(client);
            restartFromSnapshot(group);
            submit(client);

            deployAfterTrial(group, jar(2, 1));
            submit(client);

            assertThat(times("create")).isGreaterThan(4);
            assertThat(events).containsOnlyOnce("initialize 1", "initialize 2");
        }
    }

    @Test
    void theTrialOfAConversionRunsBesideTheInstanceInItsOwnClasses() throws Exception {
        try (TestGroup group = group(COUNTING).start();
                GroupClient client = group.client()) {
            submit(client);

            deployAfterTrial(group, jar(2, 2));
            submit(client);
            activate(group, 1);
            submit(client);

            assertThat(times("initialize 1")).isEqualTo(2);
            assertThat(times("initialize 2")).isEqualTo(1);
        }
    }

    @Test
    void aBuildThatCannotBeInitializedTwiceCanStillBeConverted() throws Exception {
        failFromSecond("initialize 1");
        try (TestGroup group = group(COUNTING).start();
                GroupClient client = group.client()) {
            submit(client);

            deployAfterTrial(group, jar(2, 2));
            submit(client);
            activate(group, 1);
            submit(client);
        }
    }

    @Test
    void aThreadThatHangsKeepsItsClassesToItself() throws Exception {
        CompletableFuture<Void> end = new CompletableFuture<>();
        reaction = event -> {
            if (event.equals("query")) {
                end.join();
            }
        };
        try (TestGroup group = group(COUNTING).start();
                GroupClient client = group.client()) {
            submit(client);

            assertThatThrownBy(client.query(new byte[1])::join).isNotNull();
            submit(client);

            assertThat(times("initialize 1")).isEqualTo(2);
        } finally {
            end.complete(null);
        }
    }

    @Test
    void aSecondInstanceThatCannotInitializeItsClassesIsAConfigurationError() {
        failFromSecond("initialize 1");
        try (TestGroup group = group(COUNTING.named("a"), COUNTING.named("b"))) {
            assertThatThrownBy(() -> group.start("n1"))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContainingAll("variants[1]", "the port is in use", "process: {}");
        }
    }

    @Test
    void aFailureToCreateAMachineIsNotBlamedOnTheData() throws Exception {
        try (TestGroup group = group(COUNTING).start();
                GroupClient client = group.client()) {
            submit(client);
            group.node("n1").snapshot().get();
            group.stop("n1");
            // Like a new process. Classes that have run would first be examined for leftovers, on another machine.
            group.with(load(directory.resolve("1.jar")));
            events.clear();
            failFromSecond("create");

            assertThatThrownBy(() -> group.start("n1"))
                    .hasMessageContainingAll("cannot create another state machine", "the port is in use")
                    .hasMessageNotContaining("damaged");
        }
    }

    private void failFromSecond(String failing) {
        reaction = event -> {
            if (event.equals(failing) && times(failing) > 1) {
                throw new IllegalStateException("the port is in use");
            }
        };
    }
}
