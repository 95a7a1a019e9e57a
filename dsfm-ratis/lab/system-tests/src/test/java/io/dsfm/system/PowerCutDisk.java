package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * An ext4 file system in a file, whose power can be cut. Unlike the agent of the fault harness, it also drops what native
 * code has left unsynced, and directory entries.
 */
final class PowerCutDisk implements AutoCloseable {

    /** Sends EXT4_IOC_SHUTDOWN with the flag that writes neither the cached data nor the journal. */
    private static final String SHUT_DOWN =
            "import fcntl, os, struct, sys; fcntl.ioctl(os.open(sys.argv[1], 0), 0x8004587D, struct.pack('I', 2))";

    private final Path image;
    private final Path mountPoint;
    private boolean isMounted;

    /** Without the right to mount, {@code mountPoint} remains an ordinary directory. */
    PowerCutDisk(Path image, Path mountPoint) throws IOException {
        this.image = image;
        this.mountPoint = Files.createDirectories(mountPoint);
        isMounted =
                run("truncate", "--size=512M", image.toString()) && run("mkfs.ext4", "-q", image.toString()) && mount();
    }

    boolean isMounted() {
        return isMounted;
    }

    /** Fails all I/O from now on. */
    void cutPower() {
        assertThat(run("python3", "-c", SHUT_DOWN, mountPoint.toString())).isTrue();
    }

    /** Mounts what had reached the disk. No process may have a file open. */
    void restorePower() {
        assertThat(run("umount", mountPoint.toString())).isTrue();
        isMounted = mount();
        assertThat(isMounted).isTrue();
    }

    private boolean mount() {
        return run("mount", "-o", "loop", image.toString(), mountPoint.toString());
    }

    private static boolean run(String... command) {
        try {
            return new ProcessBuilder(command).start().onExit().join().exitValue() == 0;
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void close() {
        if (isMounted) {
            run("umount", "--lazy", mountPoint.toString());
        }
    }
}
