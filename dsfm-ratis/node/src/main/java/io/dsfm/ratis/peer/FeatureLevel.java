package io.dsfm.ratis.peer;

/**
 * What a version of DSFM can read and execute. Each feature level includes the lower ones. A node declares its own in the
 * handshake. The leader starts to use a feature only once every member supports it, and from then on the group refuses
 * nodes that do not ({@link FeatureRequirement}).
 *
 * <p>A change that an earlier version would misread, or execute differently, needs a new constant here, and a row in
 * {@code docs/reference/feature-levels.md}.
 */
public enum FeatureLevel {
    /** Version 0.1, whose handshake declares no features. Its number is never sent. */
    LEGACY(-1),
    /** Membership changes, version changes, the owners of client ids, and closing a session. */
    MEMBER_CHANGES(0),
    /** Idempotency keys. */
    KEYS(1),
    /** The compact form of idempotency keys. */
    COMPACT_KEYS(2),
    /** Deployed jars, and the caller of an input. */
    JARS_AND_CALLERS(3),
    /** The expiry of stored replies. It is also the first to guarantee eras and skipped inputs, which have no number. */
    REPLY_EXPIRY(4),
    /** Calls that fail by a limit, and skips that cover a request's retries. */
    LIMIT_VOTES(5),
    /** The text of idempotency keys in the log. */
    KEY_TEXT(6),
    /** Calls between groups, and shards. */
    CALLS(7),
    /** A checkpoint before each release, decisions about disputes and calls, and events with an audience. */
    DISPUTES(8),
    /** Downtime and the output limit in the log, and the memory of expired client ids. */
    LOGGED_LIMITS(9),
    /** A rule for expired client ids in the log. */
    EXPIRED_IDS(10);

    /** The feature level of this build. */
    public static final FeatureLevel LATEST = EXPIRED_IDS;

    private final int number;

    FeatureLevel(int number) {
        this.number = number;
    }

    /** Returns the highest known feature level that a node with this number supports. The node may be newer than this one. */
    public static FeatureLevel of(int number) {
        FeatureLevel highest = LEGACY;
        for (FeatureLevel level : values()) {
            if (level.number <= number) {
                highest = level;
            }
        }
        return highest;
    }

    /** The number in the handshake, in file names and in messages. */
    public int number() {
        return number;
    }

    public boolean isAtLeast(FeatureLevel other) {
        return number >= other.number;
    }

    public boolean supportsMemberChanges() {
        return isAtLeast(MEMBER_CHANGES);
    }

    /** Whether the node reads the inputs that name the owner of a client id, or close a session. */
    public boolean supportsOwners() {
        return isAtLeast(MEMBER_CHANGES);
    }

    public boolean supportsCallers() {
        return isAtLeast(JARS_AND_CALLERS);
    }
}
