package io.dsfm.ratis.faults.random;

import io.dsfm.ratis.faults.random.Bug.Harm;
import java.util.Collections;
import java.util.List;

/**
 * What {@code docs/concepts/layouts.md} promises while one variant has a bug. One result per sequence is promised in any case.
 *
 * @param isCorrect whether no wrong result is released
 * @param remedy the least that it takes for the group to serve
 * @param sparesNodes whether it also serves without a minority of its nodes
 */
record Promise(boolean isCorrect, Remedy remedy, boolean sparesNodes) {

    enum Remedy {
        /** The group serves while the bug keeps striking. */
        NONE,
        /** The operator skips each input, unless the group fails the call. */
        SKIP,
        /** The operator settles each dispute. */
        DECISION,
        /** The operator restarts the nodes with a fixed jar. */
        FIXED_JAR,
        /** The only implementation may have destroyed the state. */
        HOPELESS
    }

    /** The table "What each layout survives", row by row. */
    private static Promise of(Layout layout, Harm harm, boolean isInInput) {
        if (harm == Harm.NONE) {
            return new Promise(true, Remedy.NONE, true);
        }
        boolean isWrong = harm != Harm.NO_OUTPUT;
        return switch (layout) {
            case SINGLE, SINGLE_MAJORITY ->
                isWrong
                        ? new Promise(false, isInInput ? Remedy.NONE : Remedy.HOPELESS, true)
                        : new Promise(true, isInInput ? Remedy.SKIP : Remedy.FIXED_JAR, true);
            case PAIR, SPREAD ->
                isWrong ? new Promise(false, Remedy.DECISION, false) : new Promise(true, Remedy.NONE, true);
            case PAIR_AGREE ->
                new Promise(true, isWrong ? Remedy.DECISION : Remedy.FIXED_JAR, harm != Harm.WRONG_STATE);
            case SPREAD_MAJORITY -> new Promise(true, Remedy.NONE, false);
            case TRIPLE_AGREE -> new Promise(true, Remedy.NONE, true);
        };
    }

    /** Whether a call may be failed or skipped, or get a fallback output. It may not if a result needs a second variant. */
    static boolean mayFailCalls(Layout layout, List<Bug> bugs) {
        return !bugs.isEmpty() && !Layout.COMPARING.contains(layout);
    }

    /** Returns the weakest of the promises for these bugs. The table applies to each input, so two variants may fail on different ones. */
    static Promise of(Layout layout, List<Bug> bugs) {
        Promise weakest = of(layout, Harm.NONE, true);
        for (Bug bug : bugs) {
            Promise one = of(layout, bug);
            weakest = new Promise(
                    weakest.isCorrect && one.isCorrect,
                    Collections.max(List.of(weakest.remedy, one.remedy)),
                    weakest.sparesNodes && one.sparesNodes);
        }
        boolean hasTwoOwners = bugs.stream().map(Bug::owner).distinct().count() > 1;
        return hasTwoOwners ? new Promise(weakest.isCorrect, weakest.remedy, false) : weakest;
    }

    /** A fault on one node of a single implementation acts like a variant of that node's own. */
    private static Promise of(Layout layout, Bug bug) {
        Layout spread = layout == Layout.SINGLE ? Layout.SPREAD : Layout.SPREAD_MAJORITY;
        return of(bug.isOfNode() ? spread : layout, bug.harm(), bug.isInInput());
    }
}
