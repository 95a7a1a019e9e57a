package io.dsfm.ratis.application.jar;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.Revertible;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class VariantJarTest {

    private static final int REPLACEMENTS = 100;

    @TempDir
    private static Path directory;

    private static Path old;
    private static Path next;

    @BeforeAll
    static void makeReleases() {
        old = LedgerRelease.make(directory.resolve("ledger-1.4.jar"), "");
        next = LedgerRelease.make(directory.resolve("ledger-1.5.jar"), "wrong");
    }

    private static StateMachineProvider open(Path jar) {
        try {
            return VariantJar.open(jar, "ledger", "plain");
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void twoReleasesWithTheSameClassNamesGiveTheirOwnAnswers() {
        StateMachine one = open(old).create();
        StateMachine other = open(next).create();

        assertThat(one.toString()).isEqualTo(other.toString()).isEqualTo("ledger.Ledger");
        assertThat(answer(one, "even")).isEqualTo(answer(other, "even"));
        assertThat(answer(one, "odd")).isNotEqualTo(answer(other, "odd"));
        assertThat(one).isInstanceOf(Revertible.class);
    }

    /** The program's class path has providers of the ledger too. */
    @Test
    void aReleaseFindsItsOwnServicesOnly() {
        ClassLoader before = Thread.currentThread().getContextClassLoader();

        assertThat(ask(open(next).create(), "services")).containsExactly(1);

        assertThat(Thread.currentThread().getContextClassLoader()).isSameAs(before);
    }

    @Test
    void staticStateBelongsToOneLoadedJar() {
        StateMachineProvider first = open(next);
        first.create();
        StateMachine third = List.of(first.create(), first.create()).get(1);

        assertThat(ask(third, "made")).containsExactly(3);
        assertThat(ask(open(next).create(), "made")).containsExactly(1);
    }

    @Test
    void classesOfReplacedReleasesAreLetGo() throws Exception {
        List<WeakReference<ClassLoader>> loaders = new ArrayList<>();
        for (int i = 0; i < REPLACEMENTS; i++) {
            // A thread for each, as the node does it: what the release has left with the thread goes with it.
            Thread thread = new Thread(() -> loaders.add(use(open(next).create())));
            thread.start();
            thread.join();
        }

        assertThat(loaders).hasSize(REPLACEMENTS);
        for (int round = 0; round < 100 && count(loaders) > 0; round++) {
            System.gc();
            Thread.sleep(10); // references are cleared by a thread of the JVM
        }
        assertThat(count(loaders)).isZero();
    }

    private static WeakReference<ClassLoader> use(StateMachine machine) {
        answer(machine, "something");
        ask(machine, "services");
        return new WeakReference<>(((JarMachine) machine).contextLoader.loader());
    }

    private static long count(List<WeakReference<ClassLoader>> loaders) {
        return loaders.stream().filter(loader -> loader.get() != null).count();
    }

    @Test
    void saysWhatIsWrongWithAJar() throws IOException {
        Path text = Files.writeString(directory.resolve("text.jar"), "not a jar");
        Path needy =
                Releases.compile(directory.resolve("needy.jar"), "ledger.Absent", "package ledger; class Present {}");

        assertThatThrownBy(() -> VariantJar.open(directory.resolve("none.jar"), "ledger", "plain"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("not a jar: file=" + directory.resolve("none.jar"));
        assertThatThrownBy(() -> VariantJar.open(text, "ledger", "plain"))
                .hasMessageContaining("not a jar: file=" + text);
        assertThatThrownBy(() -> VariantJar.open(next, "ledger", "plane"))
                .hasMessageContaining("does not have variant 'plane' of application 'ledger'")
                .hasMessageEndingWith("has=ledger/plain");
        assertThatThrownBy(() -> VariantJar.open(needy, "ledger", "plain"))
                .hasMessageContaining("ledger.Absent not found")
                .hasMessageContaining("must include all dependencies except the DSFM API");
    }

    private static byte[] ask(StateMachine machine, String query) {
        return machine.query(ByteBuffer.wrap(query.getBytes(StandardCharsets.UTF_8)));
    }

    private static byte[] answer(StateMachine machine, String input) {
        byte[][] answer = new byte[1][];
        machine.execute(new Context(), ByteBuffer.wrap(input.getBytes(StandardCharsets.UTF_8)), new Outputs() {
            @Override
            public void reply(byte[] bytes, int offset, int length) {
                answer[0] = bytes.clone();
            }

            @Override
            public void event(int type, byte[] bytes, int offset, int length) {}

            @Override
            public void scheduleTimer(long timerId, long deadlineNanos) {}

            @Override
            public void cancelTimer(long timerId) {}
        });
        return answer[0];
    }

    private record Context(long index, long sequence, long timestampNanos, long clientId, int activeVersion)
            implements InputContext {
        Context() {
            this(1, 1, 1, 1, 1);
        }
    }
}
