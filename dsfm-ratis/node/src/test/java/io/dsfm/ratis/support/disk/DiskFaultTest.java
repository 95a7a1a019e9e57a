package io.dsfm.ratis.support.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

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
