package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.dsfm.ratis.LoggedLines;
import io.dsfm.ratis.application.jar.MachineSource;
import io.dsfm.ratis.application.jar.Releases;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.node.instance.Instance;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Freezes the lifecycle table in {@code docs/concepts/state-machine.md}. Programs rely on these calls, so a change to an expected list
 * breaks them.
 */
@Tag("slow")
final class LifecycleTest {

    /** The system property through which the jar, which shares only the JDK with the test, reports its calls. */
    private static final String LISTENER = "lifecycle.listener";

    /** Adds a row for each input, and replies with their number. Its digest does not look at the rows. */
    private static final String SOURCE = """
            package recorded;

            import io.dsfm.statemachine.*;
            import java.io.*;
            import java.nio.ByteBuffer;
            import java.nio.file.*;
            import java.util.Map;

            public class Provider implements StateMachineProvider {
                public String application() { return "ledger"; }
                public String variant() { return "rows"; }
                public int specificationVersion() { return 1; }
                public StateMachine create() { return create(Map.of()); }
                public StateMachine create(Map<String, String> settings) { return new Machine(settings); }

                @SuppressWarnings("unchecked")
                static void report(String call) {
                    ((java.util.function.Consumer<String>) System.getProperties().get("lifecycle.listener")).accept(call);
                }

                /** Like an in-memory database, which keeps its tables in its driver's static fields. */
                abstract static class Database implements java.sql.Driver {
                    static int rows;
                }

                static class Machine implements StateMachine, AutoCloseable {
                    static { report("initialize"); }
                    static int staticRows;

                    final String store;
                    int ownRows;
                    long digest;

                    Machine(Map<String, String> settings) {
                        store = settings.getOrDefault("store", "missing");
                        report(store.equals("missing") ? "create without settings" : "create");
                    }

                    int add(int rows) {
                        return switch (store) {
                            case "fields", "lazy", "lazy with header", "no snapshots" -> ownRows += rows;
                            case "database" -> Database.rows += rows;
                            case "static" -> staticRows += rows;
                            default -> addToFile(rows);
                        };
                    }

                    int addToFile(int rows) {
                        try (OutputStream file = new FileOutputStream(store, true)) {
                            file.write(new byte[rows]);
                            return (int) Files.size(Path.of(store));
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    }

                    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
                        digest = store.startsWith("lazy") ? ownRows + 101 : digest + 1;
                        outputs.reply(new byte[] {(byte) add(1)});
                        report("execute");
                    }
                    public byte[] query(ByteBuffer query) { return new byte[] {(byte) add(0)}; }
                    public void writeSnapshot(OutputStream out) throws IOException {
                        if (store.equals("no snapshots")) {
                            throw new AssertionError("not implemented");
                        }
                        out.write(add(0));
                        if (store.equals("lazy with header")) {
                            out.write(1);
                        } else if (store.equals("database")) {
                            out.write((int) digest);
                            out.write(new byte[100 * add(0)]);
                        }
                    }
                    public void restoreSnapshot(InputStream in) throws IOException {
                        report("restore");
                        int rows = in.read();
                        digest = rows + (store.startsWith("lazy") ? 100 : 0);
                        if (store.equals("database")) {
                            digest = in.read();
                            Database.rows = rows;
                        }
                        add(Math.max(0, rows - add(0)));
                        in.readAllBytes();
                    }
                    public long digest() { return digest; }
                    public void close() { report("close"); }
                }
            }
            """;

    private static final List<String> NODES = List.of("n1", "n2", "n3");

    @TempDir
    private Path directory;

    /** The calls of all nodes, except {@code execute}. */
    private final List<String> calls = new CopyOnWriteArrayList<>();

    private final AtomicInteger executed = new AtomicInteger();
    private final AtomicBoolean throwsOnce = new AtomicBoolean();
    private final AtomicBoolean refusesOnce = new AtomicBoolean();
    private TestGroup group;

    @BeforeEach
    void listen() {
        Consumer<String> listener = call -> {
            if (call.equals("restore") && refusesOnce.getAndSet(false)) {
                throw new IllegalStateException("injected");
            } else if (!call.equals("execute")) {
                calls.add(call);
            } else if (throwsOnce.getAndSet(false)) {
                throw new IllegalStateException("injected");
            } else {
                executed.incrementAndGet();
            }
        };
        System.getProperties().put(LISTENER, listener);
    }

    @AfterEach
    void stop() {
        group.close();
        System.getProperties().remove(LISTENER);
    }

    @Test
    void aHealthyNodeHasOneMachineForItsWholeLife() throws Exception {
        start("fields", "rows");
        assertCalls("initialize", "create");

        for (int rows = 1; rows <= 3; rows++) {
            assertThat(submit()).isEqualTo(rows);
            group.compact("n1");
        }
        assertCalls();
        assertThat(executed).hasValue(3);

        group.stop("n1");
        assertCalls("close");
    }

    @Test
    void aHealthyGroupAndItsFailoverCreateNoFurtherMachine() throws Exception {
        start("fields", "rows", "rows", "rows");
        int rows = 0;
        for (String node : NODES) {
            group.lead(node);
            assertThat(submit()).isEqualTo(++rows);
            group.compact(node);
        }

        assertThat(calls).filteredOn(call -> !call.equals("initialize")).containsExactly("create", "create", "create");
    }

    @Test
    void aRestartClosesTheEmptyMachineBeforeItCreatesTheOneThatRestores() throws Exception {
        start("fields", "rows");
        submit();
        group.compact("n1");
        group.stop("n1");
        calls.clear();

        group.start("n1");

        assertThat(submit()).isEqualTo(2);
        assertCalls("initialize", "create", "close", "create", "restore");
    }

    @Test
    void aRebuildClosesTheMachineAndProbesAnEmptyOneInTheSameClasses() throws Exception {
        start("fields", "rows", "rows", "rows");
        submit();
        group.awaitCaughtUp();
        calls.clear();

        throwsOnce.set(true);

        assertThat(submit()).isEqualTo(2);
        assertAllNodesHave(2);
        assertCalls("close", "create", "restore", "close", "create", "restore");
    }

    @Test
    void aRollbackClosesTheMachineAndProbesAnEmptyOneInTheSameClasses() throws Exception {
        start("fields", "rows", "rows", "rows");

        rollBackSecondRow();

        assertAllNodesHave(2);
        assertCalls("close", "create", "restore", "close", "create");
    }

    @Test
    void rowsInAStaticFieldAreNotDoubledByARebuild() throws Exception {
        start("static", "rows", "rows", "rows");
        submit();
        group.awaitCaughtUp();

        throwsOnce.set(true);

        assertThat(submit()).isEqualTo(2);
        assertAllNodesHave(2);
    }

    @Test
    void rowsInAStaticFieldAreNotDoubledByARollback() throws Exception {
        start("static", "rows", "rows", "rows");

        rollBackSecondRow();

        assertAllNodesHave(2);
    }

    @Test
    void anInstanceWhoseRowsRemainInAFileSaysWhyItStops() throws Exception {
        start("file", "rows", "rows", "rows");

        try (var logged = new LoggedLines(Instance.class, Level.ERROR)) {
            rollBackSecondRow();

            eventually(
                    "the instance says why",
                    () -> logged.lines().toString().contains("does not return the initial state"));
        }
    }

    @Test
    void aFallbackAtStartupDoesNotReplayOntoTheRowsInAFile() throws Exception {
        start("file", "rows");
        submit();
        group.node("n1").snapshot().join();
        group.stop("n1");
        refusesOnce.set(true);

        try (var logged = new LoggedLines(Instance.class, Level.ERROR)) {
            group.start("n1");

            eventually(
                    "the instance says why",
                    () -> logged.lines().toString().contains("does not return the initial state"));
        }
        assertThat(directory.resolve("n1.rows")).hasSize(1);
    }

    @Test
    void aDigestThatIsZeroUntilItsFirstUpdateIsNotTakenForLeftovers() throws Exception {
        start("lazy", "rows", "rows", "rows");

        rollBackSecondRow();

        assertAllNodesHave(2);
        assertCalls("close", "create", "restore", "close", "create");
    }

    @ParameterizedTest
    @ValueSource(strings = {"lazy with header", "no snapshots"})
    void aCorrectMachineSurvivesARollbackBeforeItsFirstSnapshot(String store) throws Exception {
        start(store, "rows", "rows", "rows");

        rollBackSecondRow();

        assertAllNodesHave(2);
        assertThat(group.node("n1").parts().execution().alarm().quarantines()).isZero();
    }

    @Test
    void rowsBehindAStoredDigestAreRemovedFromTheInstancesOwnClasses() throws Exception {
        start("database", "rows", "rows", "rows");

        try (var logged = new LoggedLines(MachineSource.class, Level.WARN)) {
            rollBackSecondRow();

            assertAllNodesHave(2);
            assertThat(logged.lines()).singleElement().asString().contains("restores the initial state");
        }
    }

    /** Has n1 execute an input in an entry that is never committed. The client then sends it to the new leader. */
    private void rollBackSecondRow() {
        submit();
        group.awaitCaughtUp();
        calls.clear();
        try (GroupClient client = group.clientOf("n1")) {
            client.ready().join();
            group.isolate("n1");
            CompletableFuture<Result> second = client.submit(new byte[1]);
            eventually("the isolated leader has executed the input", () -> executed.get() == 4);
            group.awaitLeaderOtherThan("n1");
            group.heal();
            assertThat(second.join().reply()).containsExactly(2);
        }
    }

    private void assertAllNodesHave(int rows) {
        for (String node : NODES) {
            group.lead(node);
            try (GroupClient client = group.client()) {
                assertThat(client.query(new byte[0]).join()).as(node).containsExactly(rows);
            }
        }
    }

    private void start(String store, String... nodes) throws Exception {
        group = new TestGroup(directory.resolve("group"), nodes)
                .configure(config -> config.withInstances(List.of(instanceOf(config.node(), store))))
                .start();
        group.lead("n1");
    }

    private InstanceProfile instanceOf(String node, String store) {
        String place = store.equals("file") ? directory.resolve(node + ".rows").toString() : store;
        return new InstanceProfile("rows", "", Map.of("store", place), null, jarOf(node), InstanceProfile.Role.FULL);
    }

    /** Nodes in one JVM would share the classes of one file. */
    private Path jarOf(String node) {
        Path jar = directory.resolve(node + ".jar");
        return Files.exists(jar) ? jar : Releases.compile(jar, "recorded.Provider", SOURCE);
    }

    private int submit() {
        try (GroupClient client = group.client()) {
            return client.submit(new byte[1]).join().reply()[0];
        }
    }

    private void assertCalls(String... expected) {
        assertThat(calls).containsExactly(expected);
        calls.clear();
    }
}
