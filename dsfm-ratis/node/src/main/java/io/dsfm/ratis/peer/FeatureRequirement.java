package io.dsfm.ratis.peer;

/** Why a group's data needs a {@link FeatureLevel}. A node exchanges no messages with a peer below that feature level. */
public enum FeatureRequirement {
    /** Every version can share the data. */
    NONE(FeatureLevel.LEGACY, Harm.STOPS, "uses no later feature"),
    OWNERS(FeatureLevel.MEMBER_CHANGES, Harm.STOPS, "closes sessions or records the owners of client ids"),
    KEYS(FeatureLevel.KEYS, Harm.STOPS, "has idempotency keys"),
    COMPACT_KEYS(FeatureLevel.COMPACT_KEYS, Harm.STOPS, "has compact idempotency keys"),
    JARS_OR_CALLERS(FeatureLevel.JARS_AND_CALLERS, Harm.STOPS, "has a deployed jar or records callers"),
    SKIP(FeatureLevel.REPLY_EXPIRY, Harm.DIVERGES, "has skipped an input"),
    LOST_HISTORY(FeatureLevel.REPLY_EXPIRY, Harm.DIVERGES, "was restored or force-recovered"),
    SKIP_WITH_KEY(FeatureLevel.LIMIT_VOTES, Harm.DIVERGES, "has skipped an input and its retries"),
    FAILED_CALL(FeatureLevel.LIMIT_VOTES, Harm.DIVERGES, "has failed a call that exceeded a limit"),
    KEY_TEXT(FeatureLevel.KEY_TEXT, Harm.STOPS, "records the text of idempotency keys"),
    CALLS(FeatureLevel.CALLS, Harm.IGNORES, "is a shard, or has calls with other groups"),
    DECISIONS(FeatureLevel.DISPUTES, Harm.STOPS, "has recorded a dispute, or a decision about a call"),
    AUDIENCES(FeatureLevel.DISPUTES, Harm.STOPS, "has events with an audience"),
    DOWNTIME(FeatureLevel.LOGGED_LIMITS, Harm.STOPS, "records downtime and expired client ids"),
    OUTPUT_LIMIT(FeatureLevel.LOGGED_LIMITS, Harm.STOPS, "records its output limit"),
    EXPIRED_IDS(FeatureLevel.EXPIRED_IDS, Harm.STOPS, "records a rule for expired client ids");

    /** What would happen to a node below the feature level if it received the data. */
    private enum Harm {
        /** It stops at an entry or a snapshot that it cannot read. */
        STOPS,
        /** It reads everything, but computes other results. */
        DIVERGES,
        /** It executes everything, but as the leader it delivers no calls, and does not check who sends one. */
        IGNORES
    }

    private final FeatureLevel level;
    private final Harm harm;
    /** Completes "the group ...". */
    private final String cause;

    FeatureRequirement(FeatureLevel level, Harm harm, String cause) {
        this.level = level;
        this.harm = harm;
        this.cause = cause;
    }

    public FeatureLevel level() {
        return level;
    }

    /** Whether a node that is too old would diverge unnoticed, instead of stopping. */
    public boolean preventsDivergence() {
        return harm == Harm.DIVERGES;
    }

    /**
     * Whether a node may be admitted without declaring its feature level. Only versions up to {@link
     * FeatureLevel#REPLY_EXPIRY} can fail to declare it. A higher requirement may also hide one that prevents divergence.
     */
    public boolean admitsUndeclared() {
        return !preventsDivergence() && FeatureLevel.REPLY_EXPIRY.isAtLeast(level);
    }

    /** Explains the refusal of a node that has declared too low a feature level. Both nodes log this text. */
    public String refusal(String node, FeatureLevel declared) {
        return "feature level too low: node=" + node + ", featureLevel=" + declared.number() + ", required="
                + level.number() + "; " + consequence() + ". Upgrade dsfm on " + node + ", and restart it";
    }

    /**
     * Explains the refusal of a node that has not declared a feature level. Editing that node's {@code members} is no
     * remedy, because a node with data takes its peers from its log.
     */
    public String refusalOfUnknown(String node) {
        return "feature level unknown: node=" + node + ", required=" + level.number() + "; " + consequence() + ". "
                + node + " runs an earlier version and does not connect to this node. Upgrade dsfm on " + node
                + ". Or, if it has missed a membership change, transfer the leadership to a member that it knows;"
                + " otherwise check that it can reach this node";
    }

    private String consequence() {
        String effect = switch (harm) {
            case STOPS -> "cannot read its data";
            case DIVERGES -> "would diverge";
            case IGNORES -> "would neither deliver nor check calls";
        };
        return "the group " + cause + ", so a node below the required feature level " + effect;
    }
}
