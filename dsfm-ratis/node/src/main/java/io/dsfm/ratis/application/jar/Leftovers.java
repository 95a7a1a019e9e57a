package io.dsfm.ratis.application.jar;

import io.dsfm.ratis.application.jar.LeftoverProbe.Finding;
import java.io.ByteArrayInputStream;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a variant's new machine still sees the data of a closed one, such as the rows of a named in-memory database.
 * A replay would then apply its inputs twice, and a digest that the machine maintains itself would not show that.
 *
 * <p>It looks only when classes that have run are needed for another machine, as after a rollback. It then creates a machine for a
 * {@link LeftoverProbe}, and closes it. If that raises a doubt, it compares a probe in new classes.
 *
 * <p>Threading: any thread that owns the classes that it passes.
 */
final class Leftovers {

    /** The snapshot of an empty database has a header, a digest and an end mark at most. */
    private static final long EMPTY_BYTES_MAX = 32;

    /** Where a closed machine's data remains. */
    private enum Place {
        NOT_FOUND,
        /** Nowhere, or the machine's snapshot methods cannot show it. It is not looked for again. */
        NOWHERE,
        /** In static fields that a restore replaces, so the initial state is restored before each machine. */
        REPLACEABLE,
        /** In other static fields, so each machine gets new classes. */
        CLASSES,
        /** In a file or the like, so a new machine executes nothing unless a snapshot has replaced its state. */
        OUTSIDE
    }

    private final ClassCopies copies;
    private final String variant;
    private volatile Place place = Place.NOT_FOUND;
    private volatile boolean isFirst = true;
    private volatile @Nullable Long initialDigest;

    /** The probe in new classes, once data was found in used ones. */
    private volatile LeftoverProbe initial = LeftoverProbe.NOTHING;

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
        if (place == Place.NOT_FOUND) {
            machine.recordLastDigest();
        }
        if (place == Place.OUTSIDE) {
            machine.requireRestore(
                    "create() does not return the initial state: the new state machine still has the data of the"
                            + " last one, in a file or a database, or a restore of its own snapshot changes its digest."
                            + " Empty that store in create(), or correct the digest, and restart the node: variant="
                            + variant);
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
        if (place == Place.REPLACEABLE && tryReset(held, factory)) {
            return held;
        }
        if (place != Place.NOT_FOUND) {
            return replace(held, copies.takeNew());
        }
        if (held.isShared()) {
            return held; // a restore could change the open machine's data
        }

        LeftoverProbe used = probe(held, factory);
        // A digest that the snapshot stores hides any rows, and an in-memory database keeps them without a static field
        // of the application.
        boolean mayHaveRows = held.usesJdbc() && used.bytes > EMPTY_BYTES_MAX;
        if (used.finding != Finding.NONE || mayHaveRows) {
            return tryNewClasses(held, factory, used, warn);
        }
        if (used.isLarge()) {
            place = Place.NOWHERE; // further probes would slow down each restore
        }
        return held;
    }

    private ClassCopy tryNewClasses(
            ClassCopy held, Function<ClassCopy, JarMachine> factory, LeftoverProbe used, Consumer<String> warn) {
        ClassCopy fresh = copies.takeNew();
        LeftoverProbe again = used;
        try {
            again = probe(fresh, factory);
        } catch (RuntimeException | LinkageError e) {
            warn.accept("cannot load the application's classes again: variant=" + variant + ", " + e);
        }

        if (hasLessData(again, used)) {
            initial = again;
            place = tryReset(held, factory) ? Place.REPLACEABLE : Place.CLASSES;
            warn.accept(
                    "a new state machine still sees the data of the last one, through a static field or an in-memory database,"
                            + (place == Place.CLASSES
                                    ? " so each gets new classes"
                                    : " so each restores the initial state")
                            + " from now on; drop that data in close(): variant=" + variant);
        } else if (isOutside(used, held)) {
            place = Place.OUTSIDE;
        } else if (copies.hasExecuted()) {
            place = Place.NOWHERE;
        }

        if (place == Place.CLASSES) {
            return replace(held, fresh);
        }
        copies.discard(fresh);
        fresh.release();
        return held;
    }

    private static boolean hasLessData(LeftoverProbe fresh, LeftoverProbe used) {
        boolean isSmaller = fresh.bytes < used.bytes;
        return switch (fresh.finding) {
            case NONE -> used.finding != Finding.NONE || isSmaller;
            case HIDDEN_DATA -> isSmaller; // its digest is cached
            default -> false;
        };
    }

    /** Judges a finding that new classes have not changed. */
    private boolean isOutside(LeftoverProbe used, ClassCopy held) {
        Long lastDigest = held.lastDigest();
        return switch (used.finding) {
            case OTHER_DIGEST -> true;
            // A cached digest changes too, but not to that of the closed machine.
            case HIDDEN_DATA -> lastDigest == null || lastDigest == used.restoredDigest;
            // If no input has run, faulty snapshot methods are the likely cause. The log must then still replay.
            case CHANGES_IN_RESTORE -> copies.hasExecuted();
            case NONE, REFUSES_OWN -> false;
        };
    }

    /** Restores the initial state over the data, and returns whether none is left. New classes would leave it in the heap. */
    private boolean tryReset(ClassCopy held, Function<ClassCopy, JarMachine> factory) {
        byte[] snapshot = initial.snapshot;
        if (snapshot == null || held.isShared()) {
            return false;
        }
        try (JarMachine machine = factory.apply(held)) {
            machine.restoreSnapshot(new ByteArrayInputStream(snapshot));
        } catch (Exception | Error e) {
            return false;
        }
        return probe(held, factory).isSameAs(initial);
    }

    private ClassCopy replace(ClassCopy held, ClassCopy fresh) {
        copies.discard(held);
        return fresh;
    }

    private LeftoverProbe probe(ClassCopy classes, Function<ClassCopy, JarMachine> factory) {
        JarMachine machine = factory.apply(classes);
        LeftoverProbe found = LeftoverProbe.NOTHING;
        try (machine) {
            found = LeftoverProbe.of(machine, initialDigest);
        } catch (Exception | Error e) {
            // An application need not support snapshots, and close() may throw.
        }
        if (found.finding == Finding.NONE) {
            classes.onClean();
        }
        return found;
    }
}
