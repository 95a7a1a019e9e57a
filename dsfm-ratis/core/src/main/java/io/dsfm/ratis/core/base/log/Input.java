package io.dsfm.ratis.core.base.log;

import io.dsfm.statemachine.Digest64;
import org.jspecify.annotations.Nullable;

/** An input as stored in the log. */
public sealed interface Input
        // Explicit, because Javadoc would list them in an order that depends on the file system.
        permits Input.Submit,
                Input.OpenSession,
                Input.KeepAlive,
                Input.CloseSession,
                Input.FireTimers,
                Input.ExpireReplies,
                Input.Downtime,
                Input.ChangeSettings,
                Input.ChangeKeyLimits,
                Input.ChangeOutputLimit,
                Input.ChangeExpiredIds,
                Input.Checkpoint,
                Input.StateCheckpoint,
                Input.Decision,
                Input.Activate,
                Input.Running,
                Input.Skip {

    /** Returns the sender, or {@link Owner#NONE} if it is unknown or the leader created the input. */
    default Owner owner() {
        return Owner.NONE;
    }

    /**
     * A client's request, or its notice that it has abandoned a request number.
     *
     * @param clientId positive
     * @param requestNumber starts at 1
     * @param acknowledgedThrough the client no longer needs responses up to this number, inclusive
     * @param skip whether to consume the request number without executing anything
     * @param offset where the payload starts in the batch's bytes
     * @param length the payload's length; may be 0
     * @param level the release level that the client requests; {@link ReleaseLevel#LOCAL} if it has no preference
     * @param key the idempotency key, or null
     * @param caller who made the request; empty if that is unknown
     * @param keyText the idempotency key as the caller sent it; empty if the log has only its hash. Execution ignores it
     */
    record Submit(
            long clientId,
            long sessionId,
            long requestNumber,
            long acknowledgedThrough,
            boolean skip,
            int offset,
            int length,
            ReleaseLevel level,
            Owner owner,
            @Nullable RequestKey key,
            String caller,
            String keyText)
            implements Input {

        /** Creates a request without the text of its key. */
        public Submit(
                long clientId,
                long sessionId,
                long requestNumber,
                long acknowledgedThrough,
                boolean skip,
                int offset,
                int length,
                ReleaseLevel level,
                Owner owner,
                @Nullable RequestKey key,
                String caller) {
            this(
                    clientId,
                    sessionId,
                    requestNumber,
                    acknowledgedThrough,
                    skip,
                    offset,
                    length,
                    level,
                    owner,
                    key,
                    caller,
                    "");
        }
    }

    /**
     * Opens a session, or takes over the session of an earlier process with the same client id.
     *
     * @param clientId positive
     * @param correlationId echoed in the outcome, so that the caller can match it
     * @param owner becomes the owner of the client id
     */
    record OpenSession(long clientId, long correlationId, Owner owner) implements Input {

        public OpenSession(long clientId, long correlationId) {
            this(clientId, correlationId, Owner.NONE);
        }
    }

    record KeepAlive(long clientId, long sessionId, Owner owner) implements Input {

        /** Belongs to no session, so it only advances log time. Every version of DSFM can read it. */
        public static final KeepAlive NO_OP = new KeepAlive(0, 0, Owner.NONE);
    }

    record CloseSession(long clientId, long sessionId, Owner owner) implements Input {}

    /**
     * Fires the timers that are due at the batch's timestamp.
     *
     * @param limit the maximum number to fire; the leader appends another input for the rest
     */
    record FireTimers(int limit) implements Input {}

    /** Drops the cached responses that are older than this, even those of a session that is kept alive. */
    record ExpireReplies(long ageNanos) implements Input {}

    /**
     * Adds to the {@link Outages} a period that ends at the entry's timestamp. Wherever it is in its entry, it takes effect
     * before anything expires. From the first one on, the group also remembers expired client ids.
     *
     * @param lengthNanos in log time; may be 0
     */
    record Downtime(long lengthNanos) implements Input {}

    record ChangeSettings(Settings settings) implements Input {}

    /** Makes the leader's {@code sessions.expired-ids} the group's. Forgetting includes the ids that have expired so far. */
    record ChangeExpiredIds(ExpiredIds rule) implements Input {}

    /** Makes the leader's {@code limits.output-bytes} the group's, for the calls that follow. */
    record ChangeOutputLimit(int bytes) implements Input {
        public ChangeOutputLimit {
            if (bytes < 1) {
                throw new IllegalArgumentException("the output limit must be above 0: bytes=" + bytes);
            }
        }
    }

    /**
     * Sets the limits of idempotency keys, and the feature level at which they are stored.
     *
     * @param isLegacy whether it has the encoding that version 1.0 reads
     */
    record ChangeKeyLimits(KeyLimits limits, boolean isLegacy) implements Input {

        public ChangeKeyLimits(KeyLimits limits) {
            this(limits, true);
        }
    }

    /**
     * The outputs that the leader has chosen as results. None is released as final before its checkpoint is safe in the
     * log. A checkpoint precedes the requests of its entry, and may cover them. Does not change the state.
     *
     * @param chainDigest the digest of all outputs up to {@code sequence}, inclusive
     */
    record Checkpoint(long sequence, long chainDigest) implements Input {
        /** Covers no result. */
        public static final Checkpoint NONE = new Checkpoint(0, Digest64.EMPTY);
    }

    /**
     * The state on which a majority of the group's instances agreed. Does not change the state.
     *
     * @param sequence an earlier input, whose result is final
     * @param digest the {@code Replica.resultDigest} directly after that input
     */
    record StateCheckpoint(long sequence, long digest) implements Input {}

    /**
     * A decision about a dispute or a call, in an entry of its own. It joins the {@link Decisions} once it is committed.
     *
     * @param digest the digest that a decision about a dispute names, or 0
     * @param skip the effect of a decision about a call, or null
     */
    record Decision(DecisionKind kind, long sequence, long digest, Skips.@Nullable Skip skip) implements Input {

        /** Creates a decision about a dispute. */
        public Decision(DecisionKind kind, long sequence, long digest) {
            this(kind, sequence, digest, null);
        }

        public static Decision of(Skips.Skip skip) {
            DecisionKind kind = switch (skip.kind()) {
                case FAIL -> DecisionKind.FAIL_CALL;
                case LIFT_OUTPUT_LIMIT -> DecisionKind.LIFT_OUTPUT_LIMIT;
                case SKIP, SKIP_WITH_KEY -> DecisionKind.SKIP_CALL;
            };
            return new Decision(kind, skip.sequence(), 0, skip.as(kind.effect()));
        }
    }

    /**
     * Switches the group to another specification version of the application. Has no effect if the group already runs
     * that version or the new version rejects the state. The following {@link Running} records which happened.
     *
     * @param jar the deployed jar of the new version. The input has no effect if {@link DeployedJars} has another one
     */
    record Activate(int from, int to, long jar) implements Input {

        public Activate(int from, int to) {
            this(from, to, DeployedJars.CONFIGURED);
        }
    }

    /**
     * Records the version that the group runs at this point, so that no node executes the log with another one.
     * Normally a no-op. After an {@link Activate} that the leader's build rejected and the local build accepted, it
     * undoes the switch.
     */
    record Running(int version) implements Input {}

    /**
     * Keeps the request or timer of this entry whose outcome has this position from being executed. No leader writes
     * it: {@link Skips} adds it to an entry that is read, and only a backup stores it.
     */
    record Skip(long position, SkipKind kind) implements Input {}
}
