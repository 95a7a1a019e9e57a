package io.dsfm.ratis.node.request;

import io.dsfm.ratis.core.base.key.KeyUsage;
import io.dsfm.ratis.core.base.log.Eras;
import io.dsfm.ratis.core.base.log.SkipKind;
import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.peer.FeatureRequirement;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Tells which features this node's data has used, and so which feature level another node needs to share it. The
 * answer is derived from the data each time, and nothing is stored for it.
 *
 * <p>Threading: any thread. The suppliers must take no lock, because the network asks while Ratis holds its own.
 *
 * @param term the current Raft term
 * @param skips the stored skips
 * @param keys the idempotency keys of the most advanced instance
 * @param jarsOrCallers whether a deployed jar was activated, or an input had a caller
 * @param excludesLegacyNodes whether the group was created without nodes of version 0.1
 * @param owners whether the log records the senders of inputs
 * @param calls whether the service is founded, as a shard or for calls
 * @param decisions whether the log has a decision about a dispute or a call
 * @param audiences whether an event has had an audience
 * @param downtime whether the log has recorded downtime
 * @param outputLimit whether the log has the group's output limit, or has lifted it
 * @param expiredIds whether the log has a rule for expired client ids
 */
public record UsedFeatures(
        LongSupplier term,
        Supplier<Skips> skips,
        Supplier<KeyUsage> keys,
        BooleanSupplier jarsOrCallers,
        BooleanSupplier excludesLegacyNodes,
        BooleanSupplier owners,
        AtomicBoolean calls,
        BooleanSupplier decisions,
        BooleanSupplier audiences,
        BooleanSupplier downtime,
        BooleanSupplier outputLimit,
        BooleanSupplier expiredIds) {

    boolean hasKeys() {
        return keys.get().isUsed();
    }

    boolean hasCompactKeys() {
        return keys.get().limits().isCompact();
    }

    boolean hasKeyText() {
        return keys.get().limits().recordsText();
    }

    boolean hasJarsOrCallers() {
        return jarsOrCallers.getAsBoolean();
    }

    /**
     * Returns the requirement with the highest feature level.
     *
     * @param membersSupportAudiences the leader cannot hold back an event as it does a log entry, so audiences exclude no node
     *     until every member supports them. The quorum may depend on the other members
     */
    FeatureRequirement requirement(BooleanSupplier membersSupportAudiences) {
        if (expiredIds.getAsBoolean()) {
            return FeatureRequirement.EXPIRED_IDS;
        }
        if (downtime.getAsBoolean()) {
            return FeatureRequirement.DOWNTIME;
        }
        if (outputLimit.getAsBoolean()) {
            return FeatureRequirement.OUTPUT_LIMIT;
        }
        if (decisions.getAsBoolean()) {
            return FeatureRequirement.DECISIONS;
        }
        if (audiences.getAsBoolean() && membersSupportAudiences.getAsBoolean()) {
            return FeatureRequirement.AUDIENCES;
        }
        if (calls.get()) {
            return FeatureRequirement.CALLS;
        }
        if (hasKeyText()) {
            return FeatureRequirement.KEY_TEXT;
        }
        if (hasSkip(SkipKind.FAIL)) {
            return FeatureRequirement.FAILED_CALL;
        }
        if (hasSkip(SkipKind.SKIP_WITH_KEY)) {
            return FeatureRequirement.SKIP_WITH_KEY;
        }
        if (Eras.followsLostHistory(term.getAsLong())) {
            return FeatureRequirement.LOST_HISTORY;
        }
        if (hasSkip(SkipKind.SKIP)) {
            return FeatureRequirement.SKIP;
        }
        if (hasJarsOrCallers()) {
            return FeatureRequirement.JARS_OR_CALLERS;
        }
        if (hasCompactKeys()) {
            return FeatureRequirement.COMPACT_KEYS;
        }
        if (hasKeys()) {
            return FeatureRequirement.KEYS;
        }
        // The leader of a group without legacy nodes closes sessions and names owners without asking its members.
        if (excludesLegacyNodes.getAsBoolean() || owners.getAsBoolean()) {
            return FeatureRequirement.OWNERS;
        }
        return FeatureRequirement.NONE;
    }

    private boolean hasSkip(SkipKind kind) {
        for (Skips.Skip skip : skips.get().all()) {
            if (skip.kind() == kind) {
                return true;
            }
        }
        return false;
    }
}
