package io.dsfm.ratis.support.disk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** One line is all that somebody may see of a node that has ended. */
final class DiskFaultTest {

    @Test
    void saysThatADiskIsFullHoweverDeepItIsSaid() {
        Throwable full = new CompletionException(
                new IOException("Failed to flush log_inprogress_7", new IOException("No space left on device")));

        assertThat(DiskFault.isFull(full)).isTrue();
        assertThat(DiskFault.explain("the log cannot be written: entry=9", full))
                .isEqualTo("the log cannot be written: entry=9: the disk is full: No space left on device");
        assertThat(DiskFault.isFull(new IOException("Input/output error"))).isFalse();
    }

    /** The C library takes its language from the environment, so this needs a process of its own. */
    @Test
    @Timeout(60)
    void recognizesAFullDiskInAnyLocale() throws Exception {
        assumeTrue(Files.isWritable(Path.of("/dev/full")), "there is no /dev/full");
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        ProcessBuilder builder = new ProcessBuilder(
                        java, "-cp", System.getProperty("java.class.path"), FullWrite.class.getName(), "/dev/full")
                .redirectErrorStream(true);
        builder.environment().put("LC_ALL", "C.UTF-8");
        builder.environment().put("LANGUAGE", "de");

        Process process = builder.start();
        try {
            String output = new String(process.getInputStream().readAllBytes(), UTF_8);

            assumeFalse(output.contains("No space left on device"), "the C library has no German messages");
            assertThat(output).contains("write failed: the disk is full: ");
        } finally {
            process.destroyForcibly();
        }
    }

    /** Explains why the given file cannot be written. */
    static final class FullWrite {

        private FullWrite() {}

        public static void main(String[] args) {
            try {
                Files.write(Path.of(args[0]), new byte[1], StandardOpenOption.WRITE);
            } catch (IOException e) {
                System.out.println(DiskFault.explain("write failed", e));
            }
        }
    }

    @Test
    void givesTheReasonOnceAndAlwaysOne() {
        IOException reason = new IOException("cut short");

        assertThat(DiskFault.explain("an entry cannot be read: cut short", reason))
                .isEqualTo("an entry cannot be read: cut short");
        assertThat(DiskFault.explain("it failed", new IllegalStateException()))
                .isEqualTo("it failed: IllegalStateException");
    }

    @Test
    void aFileThatCannotBeOpenedIsNotADamagedOne() {
        assertThat(DiskFault.isEnvironmental(new IllegalStateException(new AccessDeniedException("/data/log_0-7"))))
                .isTrue();
        assertThat(DiskFault.isEnvironmental(
                        new IOException(new FileNotFoundException("log_0-7 (Too many open files)"))))
                .isTrue();
        assertThat(DiskFault.isEnvironmental(new IOException("Log entry corrupted")))
                .isFalse();
    }
}
