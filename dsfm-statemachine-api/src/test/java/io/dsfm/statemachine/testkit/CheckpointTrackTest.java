package io.dsfm.statemachine.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.dsfm.statemachine.Checkpointable;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.OnDiskProvider;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.internal.MachineDirectories;
import io.dsfm.statemachine.testkit.TestKitFailure.Check;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOError;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The kit gives an on-disk machine a directory, and catches a checkpoint that is incomplete or changes later. */
final class CheckpointTrackTest {

    enum Fault {
        NONE,
        /** The checkpoint lacks a field that is only in memory. */
        OMITS_MEMORY,
        /** The checkpoint is a hard link to the file that inputs change. */
        LINKS_LIVE_FILE,
        /** The reopened machine changes a file that it has declared immutable. */
        WRONGLY_IMMUTABLE
    }

    /** Public, so that the kit's child JVMs can create it. */
    public static class Provider implements OnDiskProvider {
        Fault fault() {
            return Fault.NONE;
        }

        @Override
        public String application() {
            return "files";
        }

        @Override
        public String variant() {
            return "only";
        }

        @Override
        public int specificationVersion() {
            return 1;
        }

        @Override
        public StateMachine create(Map<String, String> settings, Path directory) throws IOException {
            return new Counter(directory.resolve("count"), fault());
        }
    }

    private static final class Counter implements StateMachine, Checkpointable {
        private final Path file;
        private final Fault fault;
        private long count;

        Counter(Path file, Fault fault) throws IOException {
            this.file = file;
            this.fault = fault;
            count = Files.exists(file) ? Long.parseLong(Files.readString(file)) : 0;
        }

        private void save() throws IOException {
            Files.writeString(file, Long.toString(count));
        }

        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
            count++;
            outputs.reply(new byte[1]);
            try {
                if (fault != Fault.OMITS_MEMORY) {
                    save();
                }
            } catch (IOException e) {
                throw new IOError(e);
            }
        }

        @Override
        public void checkpoint(Path target) throws IOException {
            Path kept = Files.createDirectory(target).resolve(file.getFileName());
            if (fault == Fault.OMITS_MEMORY) {
                return;
            }
            save();
            if (fault == Fault.LINKS_LIVE_FILE) {
                Files.createLink(kept, file);
            } else {
                Files.copy(file, kept);
            }
        }

        @Override
        public boolean isImmutable(Path kept) {
            return fault == Fault.WRONGLY_IMMUTABLE;
        }

        @Override
        public byte[] query(ByteBuffer query) {
            return new byte[0];
        }

        @Override
        public void writeSnapshot(OutputStream out) throws IOException {
            new DataOutputStream(out).writeLong(count);
        }

        @Override
        public void restoreSnapshot(InputStream in) throws IOException {
            count = new DataInputStream(in).readLong();
        }

        @Override
        public long digest() {
            return count;
        }
    }

    private static StateMachineTestKit kit(StateMachineProvider provider) {
        return StateMachineTestKit.of(provider).inputs(Provided::inputs).seed(1).count(300);
    }

    @Test
    void passesAMachineThatUsesItsDirectoryAndDeletesThat(@TempDir Path parent) {
        TestKitReport report = MachineDirectories.using(MachineDirectories.in(parent), kit(new Provider())::run);

        assertThat(report.inputs()).isPositive();
        assertThat(parent).isEmptyDirectory();
    }

    @ParameterizedTest
    @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void catchesAWrongCheckpoint(Fault fault) {
        StateMachineTestKit kit = kit(new Provider() {
                    @Override
                    Fault fault() {
                        return fault;
                    }
                })
                .inThisProcessOnly();

        TestKitFailure failure = catchThrowableOfType(TestKitFailure.class, kit::run);

        assertThat(failure).hasMessageContaining("checkpoint");
        assertThat(failure.check()).isEqualTo(Check.SNAPSHOT);
    }

    /** Leaves an empty file, which no recording shows, beside one that it writes. */
    public static final class WithLibrary extends Provider {
        @Override
        public StateMachine create(Map<String, String> settings, Path directory) throws IOException {
            Library.load(directory.resolveSibling("library"));
            return super.create(settings, directory);
        }
    }

    private static final class Library {
        static void load(Path file) throws IOException {
            Files.writeString(file, "code");
            Files.write(file.resolveSibling("library.lock"), new byte[0]);
        }
    }

    @Test
    @Tag("slow")
    @Tag("extended")
    void letsOnlyAllowedCodeUseOtherFiles(@TempDir Path parent) {
        var directories = MachineDirectories.in(parent);
        StateMachineTestKit allowing = kit(new WithLibrary()).count(20).allow(Library.class.getName());
        StateMachineTestKit strict = kit(new WithLibrary()).count(20);

        assertThat(MachineDirectories.using(directories, allowing::run).inputs())
                .isPositive();
        assertThat(catchThrowableOfType(TestKitFailure.class, () -> MachineDirectories.using(directories, strict::run))
                        .check())
                .isEqualTo(Check.FILE);
    }
}
