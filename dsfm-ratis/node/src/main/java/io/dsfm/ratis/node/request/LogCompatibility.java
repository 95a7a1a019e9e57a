package io.dsfm.ratis.node.request;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Determines whether every member can read the newer kinds of input. The leader must not write them while a member runs
 * version 0.1, which would diverge or stop.
 *
 * <p>Threading: any thread.
 *
 * @param excludesLegacyNodes whether the group was created without nodes of version 0.1
 * @param others the other members
 * @param isIntroduced whether a node is known to run a later version
 * @param hasOwners whether the log already records the senders of inputs
 * @param awaitsGroupId whether the group is new, and its first entry with inputs is not applied yet
 */
public record LogCompatibility(
        BooleanSupplier excludesLegacyNodes,
        Supplier<List<String>> others,
        Predicate<String> isIntroduced,
        BooleanSupplier hasOwners,
        BooleanSupplier awaitsGroupId) {

    boolean supportsSessionClose() {
        return excludesLegacyNodes.getAsBoolean() || others.get().stream().allMatch(isIntroduced);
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
