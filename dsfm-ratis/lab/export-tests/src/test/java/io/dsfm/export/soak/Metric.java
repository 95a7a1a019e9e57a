package io.dsfm.export.soak;

import java.util.Locale;

/** What is sampled, and how much it may rise between two windows of a run without counting as growth. */
enum Metric {
    /** The objects that survive a full collection. */
    HEAP_MIB(1, 0.05),
    /** The resident set without the heap, and without the code cache, which is bounded but fills throughout a run. */
    NATIVE_MIB(4, 0.05),
    METASPACE_MIB(1, 0.03),
    DIRECT_MIB(4, 0.05),
    /** Includes native threads, such as those of RocksDB. */
    THREADS(2, 0),
    /** Includes sockets. */
    OPEN_FILES(2, 0),
    /** Without those that the JDK creates for reflection. */
    CLASS_LOADERS(1, 0),
    CLASSES(100, 0.02),
    DISK_MIB(1, 0.15),
    DISK_FILES(3, 0.15);

    private final double absolute;
    private final double relative;

    Metric(double absolute, double relative) {
        this.absolute = absolute;
        this.relative = relative;
    }

    static Metric of(String label) {
        return valueOf(label.toUpperCase(Locale.ROOT));
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    boolean isOfDisk() {
        return this == DISK_MIB || this == DISK_FILES;
    }

    double allowedRise(double from) {
        return Math.max(absolute, relative * from);
    }
}
