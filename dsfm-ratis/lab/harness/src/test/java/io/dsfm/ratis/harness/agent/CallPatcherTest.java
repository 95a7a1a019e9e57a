package io.dsfm.ratis.harness.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Patches a class that opens, writes and fsyncs a file, and runs it. */
final class CallPatcherTest {

    @TempDir
    private Path directory;

    /** Defines a class from bytes. */
    private static final class Loader extends ClassLoader {
        Loader() {
            super(CallPatcherTest.class.getClassLoader());
        }

        Class<?> define(String name, byte[] bytes) {
            return defineClass(name, bytes, 0, bytes.length);
        }
    }

    @Test
    void leavesClassesWithoutTheCallsAlone() throws Exception {
        assertThat(new CallPatcher().patch(classFile(CallPatcherTest.class))).isNull();
    }

    @Test
    void patchedClassRecordsWhatItSyncs() throws Exception {
        Path journal = directory.resolve("journal");
        SyncJournal.open(journal);
        byte[] patched = new CallPatcher().patch(classFile(Syncer.class));
        assertThat(patched).isNotNull();
        Class<?> syncer = new Loader().define(Syncer.class.getName(), patched);
        Path file = directory.resolve("file");
        Object answer = syncer.getMethod("write", Path.class, int.class).invoke(null, file, 3);
        assertThat(answer).isEqualTo("three");
        assertThat(file).hasContent("three");
        long inode = ((Number) Files.getAttribute(file, "unix:ino")).longValue();
        assertThat(Files.readAllLines(journal)).isEqualTo(List.of(inode + " 0 0", inode + " 5 5"));
    }

    @Test
    void patchedClassMeetsTheFaultsOfItsDisk() throws Exception {
        Path control = directory.resolve("control");
        SyncJournal.open(directory.resolve("journal"));
        DiskControl.open(control);
        Class<?> syncer = new Loader().define(Syncer.class.getName(), new CallPatcher().patch(classFile(Syncer.class)));
        Method write = syncer.getMethod("write", Path.class, int.class);
        try {
            DiskControl.set(control, DiskControl.Fault.FULL, 0);
            assertThatThrownBy(() -> write.invoke(null, directory.resolve("full"), 3))
                    .hasRootCauseMessage("No space left on device");
            assertThat(directory.resolve("full")).isEmptyFile();
            assertThat(DiskControl.failures(control)).isPositive();

            DiskControl.set(control, DiskControl.Fault.ERROR, 0);
            assertThat(DiskControl.failures(control)).isZero();
            assertThatThrownBy(() -> write.invoke(null, directory.resolve("broken"), 3))
                    .hasRootCauseMessage("Input/output error");
            assertThat(DiskControl.failures(control)).isPositive();
        } finally {
            DiskControl.set(control, DiskControl.Fault.NONE, 0);
        }
        assertThat(write.invoke(null, directory.resolve("good"), 3)).isEqualTo("three");
    }

    private static byte[] classFile(Class<?> type) throws IOException {
        try (InputStream bytes = type.getResourceAsStream(
                type.getName().substring(type.getPackageName().length() + 1) + ".class")) {
            assertThat(bytes).isNotNull();
            return bytes.readAllBytes();
        }
    }
}
