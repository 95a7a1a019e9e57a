package io.dsfm.ratis.raft;

import java.util.Locale;

/**
 * Whether an entry must be fsynced before it counts towards a commit. {@link #RELAXED} is for benchmarks only and has
 * no configuration key, because it breaks the guarantee of {@code committed}. Use release level {@code covered} for
 * results that should not wait for the disk. Terms and votes are always fsynced.
 */
public enum Durability {
    /** An entry counts once it is fsynced. */
    SYNCED,
    /**
     * An entry counts once it is written to the file (Ratis's {@code unsafe-flush}). The fsync runs later in the
     * background, and its errors are ignored. A killed process loses nothing, but a power failure on a single machine
     * can lose committed entries: the node restarts, unaware of the loss, and votes. Its files may also be damaged.
     */
    RELAXED;

    /** The system property that selects the durability; the default is {@link #SYNCED}. */
    public static final String PROPERTY = "dsfm.bench.durability";

    /** The status metric that reports the durability: 1 for {@link #SYNCED}, otherwise 0. */
    public static final String METRIC = "log.forced";

    public static Durability ofProcess() {
        String name = System.getProperty(PROPERTY);
        return name == null ? SYNCED : parse(PROPERTY, name);
    }

    /**
     * Parses {@code synced} or {@code relaxed}.
     *
     * @param what the setting's name, for the error message
     */
    public static Durability parse(String what, String name) {
        for (Durability one : values()) {
            if (one.label().equals(name)) {
                return one;
            }
        }
        throw new IllegalArgumentException("invalid value: " + what + "=" + name + ", accepted: synced or relaxed");
    }

    /** The name used in output and on command lines. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
