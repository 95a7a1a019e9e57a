package io.dsfm.ratis.application.jar;

import io.dsfm.statemachine.StateMachine;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** What a new machine shows when it restores its own snapshot. {@link Leftovers} draws the conclusions. */
final class LeftoverProbe {

    /** The probe of a machine that supports no snapshots. */
    static final LeftoverProbe NOTHING = new LeftoverProbe(Finding.NONE, 0, null, 0);

    private static final int KEPT_BYTES_MAX = 1 << 20;

    enum Finding {
        NONE,
        /** The machine does not restore its own snapshot. The restored rows may clash with the old ones. */
        REFUSES_OWN,
        /** The restore changes the digest and the data, so the snapshot methods are at fault, or add to the old rows. */
        CHANGES_IN_RESTORE,
        /** The restore changes only the digest. That did not cover the data before, or is cached, and was not computed yet. */
        HIDDEN_DATA,
        OTHER_DIGEST
    }

    final Finding finding;

    /** The size of the snapshot, or 0 if none was written. */
    final long bytes;

    /** The snapshot, or null if it is large or was not written. */
    final byte @Nullable [] snapshot;

    /** The digest after the restore, or 0 if there was none. */
    final long restoredDigest;

    private LeftoverProbe(Finding finding, long bytes, byte @Nullable [] snapshot, long restoredDigest) {
        this.finding = finding;
        this.bytes = bytes;
        this.snapshot = snapshot;
        this.restoredDigest = restoredDigest;
    }

    /** {@code initialDigest} is that of the first machine in the process, or null if it is unknown. */
    static LeftoverProbe of(StateMachine machine, @Nullable Long initialDigest) throws IOException {
        long digest = machine.digest();
        if (initialDigest != null && digest != initialDigest) {
            return new LeftoverProbe(Finding.OTHER_DIGEST, 0, null, 0);
        }

        try (FileChannel spool = FileChannel.open(
                Files.createTempFile("dsfm-state-", ".tmp"),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE)) {
            Written before = write(machine, Channels.newOutputStream(spool));
            long bytes = spool.size();
            byte[] kept = bytes > KEPT_BYTES_MAX ? null : fromStart(spool).readAllBytes();
            try {
                machine.restoreSnapshot(fromStart(spool));
            } catch (IOException | RuntimeException | Error e) {
                return new LeftoverProbe(Finding.REFUSES_OWN, bytes, kept, 0);
            }

            long restoredDigest = machine.digest();
            // A snapshot of zeros holds no data, even if a cached digest is first computed in the restore.
            if (restoredDigest == digest || !before.hasData) {
                return new LeftoverProbe(Finding.NONE, bytes, kept, restoredDigest);
            }
            Written after = write(machine, OutputStream.nullOutputStream());
            boolean isSameData = after.checksum.getValue() == before.checksum.getValue();
            return new LeftoverProbe(
                    isSameData ? Finding.HIDDEN_DATA : Finding.CHANGES_IN_RESTORE, bytes, kept, restoredDigest);
        }
    }

    boolean isLarge() {
        return bytes > KEPT_BYTES_MAX;
    }

    boolean isSameAs(LeftoverProbe other) {
        return finding == other.finding && snapshot != null && Arrays.equals(snapshot, other.snapshot);
    }

    private static InputStream fromStart(FileChannel spool) throws IOException {
        return new BufferedInputStream(Channels.newInputStream(spool.position(0)));
    }

    private static Written write(StateMachine machine, OutputStream target) throws IOException {
        Written written = new Written(target);
        machine.writeSnapshot(written);
        written.flush();
        return written;
    }

    /** Summarizes a snapshot on its way. A machine may close it, which leaves the target open. */
    private static final class Written extends OutputStream {
        private final OutputStream target;
        private final CRC32C checksum = new CRC32C();
        private boolean hasData;

        Written(OutputStream target) {
            this.target = new BufferedOutputStream(target);
        }

        @Override
        public void write(int value) throws IOException {
            hasData |= (byte) value != 0;
            checksum.update(value);
            target.write(value);
        }

        @Override
        public void flush() throws IOException {
            target.flush();
        }
    }
}
