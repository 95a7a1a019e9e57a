package io.dsfm.ratis.node.request;

import io.dsfm.ratis.peer.FeatureLevel;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Determines whether every member can read the newer kinds of input. The leader must not write them while a member runs
 * version 0.1, which would diverge or stop.
 *
 * <p>Threading: any thread.
 *
 * @param excludesLegacyNodes whether the group was created without nodes of version 0.1
 * @param others the other members
 * @param declared the feature level in a node's last handshake; empty if there was none since this node started
 * @param hasOwners whether the log already records the senders of inputs
 * @param awaitsGroupId whether the group is new, and its first entry with inputs is not applied yet
 */
public record LogCompatibility(
        BooleanSupplier excludesLegacyNodes,
        Supplier<List<String>> others,
        Function<String, Optional<FeatureLevel>> declared,
        BooleanSupplier hasOwners,
        BooleanSupplier awaitsGroupId) {

    boolean supportsSessionClose() {
        return excludesLegacyNodes.getAsBoolean() || others.get().stream().allMatch(this::isKnownToSupportOwners);
    }

    private boolean isKnownToSupportOwners(String node) {
        return declared.apply(node).filter(FeatureLevel::supportsOwners).isPresent();
    }

    /** Whether all members can read inputs that name the owner of their client id. */
    public boolean supportsOwners() {
        return hasOwners.getAsBoolean() || supportsSessionClose();
    }

    /** Whether {@link #supportsOwners} is false but may be about to change, because a new group has no id yet. */
    boolean isOwnerSupportPending() {
        return awaitsGroupId.getAsBoolean() && !supportsOwners();
    }
}
