package io.dsfm.ratis.node.instance;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Holds back an instance that is too far ahead of another, because outcomes stay in memory until every instance has
 * produced them. If the slow instance is out-of-process and results do not depend on it, it is quarantined instead and
 * catches up later.
 *
 * <p>Threading: any thread.
 *
 * @param instances the node's instances
 * @param outcomesMax how many outcomes one instance may be ahead of another
 * @param needed the number of trusted instances that a result requires
 * @param decided supplies the position of the last result
 * @param leaveBehind quarantines an instance that is not worth waiting for
 */
public record LeadLimit(
        List<Instance> instances, int outcomesMax, int needed, LongSupplier decided, Consumer<Instance> leaveBehind) {

    /** Whether the instance at {@code position} must wait for a slower one. */
    boolean mustWait(int ordinal, long position) {
        // A full outcome queue is normal. More undecided outcomes than that mean that another instance is lagging.
        if (position - decided.getAsLong() > outcomesMax + Instance.OUTCOMES_WAITING_MAX) {
            return true;
        }
        for (int i = 0; i < instances.size(); i++) {
            Instance other = instances.get(i);
            if (i != ordinal && other.isTrusted() && position - other.progress().position() > outcomesMax) {
                if (other.profile().process() != null && !isNeeded(i)) {
                    leaveBehind.accept(other); // wait only until the quarantine takes effect
                }
                return true;
            }
        }
        return false;
    }

    /** Whether too few other instances are trusted to produce results without this one. */
    boolean isNeeded(int ordinal) {
        int others = 0;
        for (int i = 0; i < instances.size(); i++) {
            others += i != ordinal && instances.get(i).isTrusted() ? 1 : 0;
        }

        return others < needed;
    }

    boolean isReachedByOther(int ordinal, long position) {
        return instances.stream()
                .anyMatch(other -> other.ordinal() != ordinal
                        && other.isTrusted()
                        && other.progress().position() >= position);
    }
}
