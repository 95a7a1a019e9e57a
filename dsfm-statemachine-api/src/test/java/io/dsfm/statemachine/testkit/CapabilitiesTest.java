package io.dsfm.statemachine.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.Transferable;
import io.dsfm.statemachine.VariantSource;
import io.dsfm.statemachine.testkit.TestKitFailure.Check;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The kit with machines that close, fall back or take over, and with variants from a source. */
class CapabilitiesTest {

    private static StateMachineTestKit kit(Supplier<StateMachine> machines) {
        return StateMachineTestKit.of(Tally.Provided.wrong(machines))
                .count(1_000)
                .inThisProcessOnly();
    }

    private static void assertFails(StateMachineTestKit kit, Check check, String text) {
        assertThatThrownBy(kit::run)
                .hasMessageContaining(text)
                .isInstanceOfSatisfying(
                        TestKitFailure.class, e -> assertThat(e.check()).isEqualTo(check));
    }

    private static class Closing extends Tally implements AutoCloseable {
        int closes;

        @Override
        public long digest() {
            if (closes > 0) {
                throw new IllegalStateException("used after close");
            }
            return super.digest();
        }

        @Override
        public void close() {
            closes++;
        }
    }

    private static class Taking extends Closing implements Transferable {
        @Override
        public Object state() {
            return this;
        }

        @Override
        public Takeover plan(int version, Object state) {
            return Takeover.INSTANT;
        }

        @Override
        public void takeOver(int version, Object state) {
            count = ((Tally) state).count;
            length = ((Tally) state).length;
        }
    }

    @Test
    void closesEveryMachineOnceWhetherTheRunPassesOrFails() {
        List<Closing> machines = new ArrayList<>();
        StateMachineTestKit kit = kit(() -> {
            Closing machine = new Taking();
            machines.add(machine);
            return machine;
        });

        assertThat(kit.run().restores()).isPositive();
        assertFails(kit.invariant("few", machine -> ((Tally) machine).count < 300), Check.INVARIANT, "'few'");

        assertThat(machines.stream().map(machine -> machine.closes).distinct()).containsExactly(1);
    }

    @Test
    void reportsTheCauseOfAFallback() {
        IllegalStateException bug = new IllegalStateException("the bug");

        assertThatThrownBy(kit(() -> new Tally() {
                    @Override
                    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
                        outputs.markFailed(bug);
                        outputs.reply(new byte[0]);
                    }
                })::run)
                .hasMessageStartingWith("EXCEPTION")
                .cause()
                .isSameAs(bug);
    }

    @Test
    void catchesATakeoverThatLosesStateOrChangesTheDonor() {
        assertFails(
                kit(() -> new Taking() {
                    @Override
                    public void takeOver(int version, Object state) {
                        count = ((Tally) state).count;
                    }
                }),
                Check.SNAPSHOT,
                "taken over");
        assertFails(
                kit(() -> new Taking() {
                    @Override
                    public void takeOver(int version, Object state) {
                        super.takeOver(version, state);
                        ((Tally) state).count = 0;
                    }
                }),
                Check.SNAPSHOT,
                "a takeover by another instance changed");
    }

    /** Supplies a variant that differs from {@link Tally}. */
    public static final class Source extends Tally implements VariantSource, StateMachineProvider {
        @Override
        public List<StateMachineProvider> variants(ClassLoader loader) {
            return List.of(this);
        }

        @Override
        public String application() {
            return "tally";
        }

        @Override
        public String variant() {
            return "sourced";
        }

        @Override
        public int specificationVersion() {
            return 1;
        }

        @Override
        public StateMachine create() {
            return new Source();
        }

        @Override
        long client(long clientId) {
            return -clientId;
        }
    }

    @Test
    void findsAPreviousBuildThroughItsVariantSource(@TempDir Path directory) throws IOException {
        Path jar = directory.resolve("previous.jar");
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar))) {
            out.putNextEntry(new ZipEntry("META-INF/services/" + VariantSource.class.getName()));
            out.write(Source.class.getName().getBytes(StandardCharsets.UTF_8));
            for (Class<?> type : List.of(Source.class, Tally.class)) {
                String name = type.getName().replace('.', '/') + ".class";
                out.putNextEntry(new ZipEntry(name));
                try (InputStream in = type.getClassLoader().getResourceAsStream(name)) {
                    in.transferTo(out);
                }
            }
        }

        assertFails(kit(Tally::new).previousBuild(jar), Check.REPLY, "sourced/previous");
    }
}
