package io.dsfm.ratis.node.request;

import io.dsfm.ratis.peer.FeatureLevel;
import io.dsfm.ratis.peer.FeatureRequirement;
import io.dsfm.ratis.peer.PeerNetwork;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which features the leader may write to the log: those that every member supports, and those that the log
 * already has.
 *
 * <p>Threading: {@link #remember} on the tick thread; the rest on any thread.
 */
public final class GroupFeatures {

    private static final String UNDECLARED = "a member has not declared its feature level yet";

    private final Path directory;
    private final Executor writer;
    private final PeerNetwork network;
    private final Supplier<List<String>> others;
    private final FeatureSupport keys;
    private final FeatureSupport compactKeys;
    private final FeatureSupport jarsAndCallers;
    private final FeatureSupport replyExpiry;
    private final FeatureSupport keyText;
    private final FeatureSupport calls;
    private final FeatureSupport decisions;
    private final FeatureSupport loggedLimits;
    private final FeatureSupport expiredIds;
    private final UsedFeatures used;

    /** Cached, because the leader asks for each entry. */
    private volatile boolean supportsInlineCheckpoints;

    /** Stays true, so that a member that is added or goes back does not make clients anonymous again. */
    private volatile boolean mayImplyCallers;

    /**
     * Reads what the members supported when they last connected.
     *
     * @param writer runs the writes of that record, in order
     * @param others the other members, including one that is being added
     */
    public GroupFeatures(
            Path directory, Executor writer, PeerNetwork network, Supplier<List<String>> others, UsedFeatures used) {
        this.directory = directory;
        this.writer = writer;
        this.network = network;
        this.others = others;
        this.used = used;
        keys = support(FeatureLevel.KEYS, used::hasKeys);
        compactKeys = support(FeatureLevel.COMPACT_KEYS, used::hasCompactKeys);
        jarsAndCallers = support(FeatureLevel.JARS_AND_CALLERS, used::hasJarsOrCallers);
        // An expiry leaves no mark in the state, so the members are checked each time.
        replyExpiry = support(FeatureLevel.REPLY_EXPIRY, () -> false);
        keyText = support(FeatureLevel.KEY_TEXT, used::hasKeyText);
        calls = support(FeatureLevel.CALLS, used.calls()::get);
        decisions = support(FeatureLevel.DISPUTES, used.decisions());
        loggedLimits = support(FeatureLevel.LOGGED_LIMITS, this::usesLoggedLimits);
        expiredIds = support(FeatureLevel.EXPIRED_IDS, used.expiredIds());
        supportsInlineCheckpoints = decisions.isSupported();
    }

    private FeatureSupport support(FeatureLevel level, BooleanSupplier isUsed) {
        return new FeatureSupport(
                directory, writer, level, others, network::featureLevel, network::isConnected, isUsed);
    }

    boolean supportsKeys() {
        return keys.isSupported();
    }

    /** Returns why keys must be refused; null if they are supported or only a handshake in progress is missing. */
    public @Nullable String refusalOfKeys() {
        return keys.refusal();
    }

    public boolean supportsCompactKeys() {
        return compactKeys.isSupported();
    }

    public boolean supportsKeyText() {
        return keyText.isSupported();
    }

    public boolean supportsDeployedJars() {
        return jarsAndCallers.isSupported();
    }

    public boolean supportsCallers() {
        return jarsAndCallers.isSupported();
    }

    /** Whether certificates alone may name callers: no member was last seen with 1.1 or earlier, which would not. */
    public boolean mayImplyCallers() {
        if (mayImplyCallers) {
            return true;
        }
        if (isNotRuledOut(loggedLimits)) {
            mayImplyCallers = true;
        }
        return mayImplyCallers;
    }

    /** Whether every member supports a feature, apart from those that have never connected. */
    private boolean isNotRuledOut(FeatureSupport feature) {
        return feature.isSupported()
                || others.get().stream().allMatch(node -> feature.supports(node) || !wasSeen(node));
    }

    private boolean wasSeen(String node) {
        return network.featureLevel(node).isPresent() || jarsAndCallers.supports(node);
    }

    /** Like {@link #refusalOfKeys}, for callers. */
    public @Nullable String refusalOfCallers() {
        return jarsAndCallers.refusal();
    }

    /** Whether the inputs of calls between groups, and of a shard's founding, may be written. */
    public boolean supportsCalls() {
        return calls.isSupported();
    }

    /** Returns why those inputs must wait, or null if they need not. */
    public @Nullable String whyNoCalls() {
        return whyNot(calls);
    }

    /** Returns why no decision may be written, or null if one may. */
    public @Nullable String whyNoDecisions() {
        return whyNot(decisions);
    }

    /** Returns why no version that uses audiences may be activated, or null if one may. */
    public @Nullable String whyNoAudiences() {
        if (used.audiences().getAsBoolean() || decisions.isSupported()) {
            return null;
        }
        return Objects.requireNonNullElse(decisions.refusal("audiences"), UNDECLARED);
    }

    /** Whether every member verifies a checkpoint that covers its own entry. Version 1.0 ignores such a checkpoint. */
    public boolean supportsInlineCheckpoints() {
        return supportsInlineCheckpoints;
    }

    /**
     * Returns the feature level that this node's data requires of its peers. Takes no lock.
     *
     * @param members the other members, without one that is being added
     */
    public FeatureRequirement requirement(Supplier<List<String>> members) {
        return used.requirement(() -> members.get().stream().allMatch(decisions::supports));
    }

    private static @Nullable String whyNot(FeatureSupport feature) {
        if (feature.isSupported()) {
            return null;
        }
        return Objects.requireNonNullElse(feature.refusal(), UNDECLARED);
    }

    /** Whether this node knows that the service is founded. */
    public boolean areCallsUsed() {
        return used.calls().get();
    }

    /** The service's committed state has a founded name. Only a query can tell, since the node does not look into inputs. */
    public void onCallsUsed() {
        used.calls().set(true);
    }

    /** Whether downtime may be written. The entry that ends an outage cannot wait for a member that has never started. */
    public boolean supportsDowntime() {
        return isNotRuledOut(loggedLimits);
    }

    /** Whether a rule for expired client ids may be written. It accompanies the first downtime. */
    public boolean supportsExpiredIds() {
        return isNotRuledOut(expiredIds);
    }

    public boolean supportsLoggedLimits() {
        return loggedLimits.isSupported();
    }

    /** Whether the log already rules out version 1.1. */
    public boolean usesLoggedLimits() {
        return used.downtime().getAsBoolean() || used.outputLimit().getAsBoolean();
    }

    public boolean supportsReplyExpiry() {
        return replyExpiry.isSupported();
    }

    /**
     * Stores what the members support, if that has changed.
     *
     * @param expiresReplies whether erasure is configured; other nodes need no file for it
     */
    public void remember(boolean expiresReplies) {
        // These two come first, because a member that only the other files list counts as an earlier version.
        expiredIds.remember();
        loggedLimits.remember();
        keys.remember();
        compactKeys.remember();
        jarsAndCallers.remember();
        keyText.remember();
        calls.remember();
        decisions.remember();
        supportsInlineCheckpoints = decisions.isSupported();
        if (expiresReplies) {
            replyExpiry.remember();
        }
    }
}
