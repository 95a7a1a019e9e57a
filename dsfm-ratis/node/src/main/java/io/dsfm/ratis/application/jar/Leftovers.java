package io.dsfm.ratis.application.jar;

import io.dsfm.statemachine.StateMachine;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a variant's new machine still sees the data of a closed one, such as the rows of a named in-memory database.
 * A replay would then apply its inputs twice, and a digest that the machine maintains itself would not show that.
 *
 * <p>It looks only when classes that have run are needed for another machine, as after a rollback. It then creates a machine,
 * has it restore its own snapshot, and closes it. That machine must have the first one's digest, before and after.
 *
 * <p>Threading: any thread that owns the classes that it passes.
 */
final class Leftovers {

    /** A larger initial state is examined only once, because that would otherwise slow down each restore. */
    private static final long REPEATED_BYTES_MAX = 1 << 20;

    /** Where a closed machine's data remains. */
    private enum Place {
        NOT_FOUND,
        /** Nowhere, or the machine's snapshot methods cannot show it. It is not looked for again. */
        NOWHERE,
        /** In static fields, so each machine gets new classes. */
        CLASSES,
        /** In a file or the like, so a new machine executes nothing unless a snapshot has replaced its state. */
        OUTSIDE
    }

    private enum Finding {
        NONE,
        /** The machine does not restore its own snapshot. The restored rows may clash with the old ones. */
        REFUSES_OWN,
        /** The restore changes the digest and the data, so the snapshot methods are at fault, or add to the old rows. */
        CHANGES_IN_RESTORE,
        /** The restore changes only the digest, which did not cover the data before. */
        HIDDEN_DATA,
        OTHER_DIGEST
    }

    private final ClassCopies copies;
    private final String variant;
    private volatile Place place = Place.NOT_FOUND;
    private volatile boolean isFirst = true;
    private volatile @Nullable Long initialDigest;

    Leftovers(ClassCopies copies, String variant) {
        this.copies = copies;
        this.variant = variant;
    }

    /** Call it for each machine that is handed out. */
    void onCreated(JarMachine machine) {
        if (isFirst) {
            isFirst = false;
            try {
                initialDigest = machine.digest();
            } catch (RuntimeException e) {
                initialDigest = null; // the next call quarantines the machine
            }
        }
        if (place == Place.OUTSIDE) {
            machine.requireRestore(
                    "create() does not return the initial state: the new state machine still has the data of the"
                            + " last one, in a file or a database, or does not restore its own snapshot. Empty that store in create(),"
                            + " and restart the node: variant=" + variant);
        }
    }

    /**
     * Returns the classes for the next machine. If they are not {@code held}, the caller holds them instead.
     *
     * @param held the caller's classes, which it has retained once
     * @param warn logs a warning; a host process has no logging library
     */
    ClassCopy choose(ClassCopy held, Function<ClassCopy, JarMachine> factory, Consumer<String> warn) {
        if (!held.hasRun() || place == Place.NOWHERE || place == Place.OUTSIDE) {
            return held;
        }
        if (place == Place.CLASSES) {
            return replace(held, copies.takeNew());
        }
        if (held.isShared()) {
            return held; // a restore could change the open machine's data
        }
        Finding found = examine(held, factory);
        return found == Finding.NONE ? held : tryNewClasses(held, factory, found, warn);
    }

    private ClassCopy tryNewClasses(
            ClassCopy held, Function<ClassCopy, JarMachine> factory, Finding found, Consumer<String> warn) {
        ClassCopy fresh = copies.takeNew();
        Finding again = found;
        try {
            again = examine(fresh, factory);
        } catch (RuntimeException | LinkageError e) {
            warn.accept("cannot load the application's classes again: variant=" + variant + ", " + e);
        }
        if (again == Finding.NONE) {
            warn.accept(
                    "a new state machine still sees the data of the last one, through a static field or an in-memory database,"
                            + " so each gets new classes from now on; drop that data in close(): variant=" + variant);
            place = Place.CLASSES;
            return replace(held, fresh);
        }

        copies.discard(fresh);
        fresh.release();
        // If no input has run, faulty snapshot methods are the likely cause. The log must then still replay.
        boolean isOutside = found == Finding.OTHER_DIGEST
                || found == Finding.HIDDEN_DATA
                || (found == Finding.CHANGES_IN_RESTORE && copies.hasExecuted());
        if (isOutside) {
            place = Place.OUTSIDE;
        } else if (copies.hasExecuted()) {
            place = Place.NOWHERE;
        }
        return held;
    }

    private ClassCopy replace(ClassCopy held, ClassCopy fresh) {
        copies.discard(held);
        return fresh;
    }

    private Finding examine(ClassCopy classes, Function<ClassCopy, JarMachine> factory) {
        JarMachine machine = factory.apply(classes);
        Finding found = Finding.NONE;
        try (machine) {
            found = examine(machine);
        } catch (Exception e) {
            return onExamined(classes, found); // an application need not support snapshots, and close() may throw
        }
        return onExamined(classes, found);
    }

    private static Finding onExamined(ClassCopy classes, Finding found) {
        if (found == Finding.NONE) {
            classes.onClean();
        }
        return found;
    }

    private Finding examine(StateMachine machine) throws IOException {
        long digest = machine.digest();
        Long expected = initialDigest;
        if (expected != null && digest != expected) {
            return Finding.OTHER_DIGEST;
        }

        try (FileChannel spool = FileChannel.open(
                Files.createTempFile("dsfm-state-", ".tmp"),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE)) {
            Written before = write(machine, Channels.newOutputStream(spool));
            boolean isLarge = spool.size() > REPEATED_BYTES_MAX;
            try {
                machine.restoreSnapshot(new BufferedInputStream(Channels.newInputStream(spool.position(0))));
            } catch (IOException | RuntimeException | OutOfMemoryError e) {
                return Finding.REFUSES_OWN;
            }
            // A snapshot of zeros holds no data, even if a cached digest is first computed in the restore.
            if (machine.digest() != digest && before.hasData) {
                Written after = write(machine, OutputStream.nullOutputStream());
                return after.checksum.getValue() == before.checksum.getValue()
                        ? Finding.HIDDEN_DATA
                        : Finding.CHANGES_IN_RESTORE;
            }
            if (isLarge && place == Place.NOT_FOUND) {
                place = Place.NOWHERE;
            }
            return Finding.NONE;
        }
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
