package io.dsfm.ratis.core.fault.recovery;

/**
 * The state from which a stopped instance may be rebuilt.
 *
 * @param leastIndex the entry that a snapshot must include, where {@link #INITIAL_INDEX} stands for the initial state
 */
public record RequiredState(Kind kind, long leastIndex) {
    public enum Kind {
        /** Its outputs were not wrong, so any state will do. */
        ANY,
        /** A replay would repeat the fault, so the instance needs a snapshot from after the faulty entry. */
        AFTER_FAULT,
        /** It contradicts a checkpoint, and the arbiter has yet to see why. */
        UNDECIDED,
        /** No state helps until the group's version of the application is installed. */
        OTHER_VERSION
    }

    public static final long INITIAL_INDEX = -1;

    public static final RequiredState ANY = new RequiredState(Kind.ANY, INITIAL_INDEX);
    public static final RequiredState UNDECIDED = new RequiredState(Kind.UNDECIDED, Long.MAX_VALUE);
    public static final RequiredState OTHER_VERSION = new RequiredState(Kind.OTHER_VERSION, Long.MAX_VALUE);

    public static RequiredState including(long index) {
        return new RequiredState(Kind.AFTER_FAULT, index);
    }

    public boolean isMetBy(long snapshotIndex) {
        return snapshotIndex >= leastIndex;
    }

    @Override
    public String toString() {
        return kind == Kind.AFTER_FAULT ? "including " + leastIndex : kind.name();
    }
}
