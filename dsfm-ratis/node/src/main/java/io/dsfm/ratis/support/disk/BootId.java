package io.dsfm.ratis.support.disk;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Tells whether the machine has restarted, and may thus have lost writes that were never fsynced. */
public final class BootId {

    private static final Path FILE = Path.of("/proc/sys/kernel/random/boot_id");

    private BootId() {}

    /** Returns the kernel's boot id, or an empty array if the system has none. */
    public static byte[] read() {
        try {
            return Files.readString(FILE).strip().getBytes(StandardCharsets.US_ASCII);
        } catch (IOException e) {
            return new byte[0];
        }
    }
}
