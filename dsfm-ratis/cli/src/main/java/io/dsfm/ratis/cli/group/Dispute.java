package io.dsfm.ratis.cli.group;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.proto.DecideRequest;
import io.dsfm.ratis.proto.ReleasedResult;
import java.util.List;
import java.util.Set;

/**
 * The group's first disputed input, and the sides that its instances take.
 *
 * @param firstInDoubt the first result that may differ; below {@code sequence} if the nodes cannot narrow a checkpoint down
 * @param input empty if no node that answers has it
 * @param releasedSequence the last released result; below {@code sequence} if the disputed output is not released
 * @param results the released results from {@code sequence} on, as far as the nodes retain them
 */
record Dispute(
        long sequence,
        long firstInDoubt,
        String input,
        List<Side> sides,
        long releasedSequence,
        List<ReleasedResult> results) {

    static final String NO_INSTANCE = "no running instance of that name has a state to continue from";

    /**
     * One output, and who computed it.
     *
     * @param output empty if it is unknown
     * @param instances each as {@code NODE/INSTANCE}
     * @param decision continues from the state of these instances
     */
    record Side(String output, List<String> instances, DecideRequest decision) {

        boolean isReleased() {
            return decision.getUphold() || decision.hasStateDigest();
        }
    }

    /** Whether the sides have equal outputs, and differ only in their states. */
    boolean isOfStates() {
        return sides.stream().anyMatch(side -> side.decision.hasStateDigest());
    }

    /** Whether instances of one name are on different sides, which suggests that a replay gives yet another output. */
    boolean isVariantSplit() {
        List<String> names = sides.stream()
                .flatMap(side -> side.instances.stream()
                        .map(each -> each.split("/", -1)[1])
                        .distinct())
                .toList();
        return Set.copyOf(names).size() < names.size();
    }

    /** Returns how many results the choice of this side revokes. */
    long revokedBy(Side side) {
        return side.isReleased() ? 0 : Math.max(0, releasedSequence - firstInDoubt + 1);
    }

    /** Returns the side of a node or an instance. */
    Side sideOf(String name) throws CommandException {
        List<Side> found = sides.stream()
                .filter(side -> side.instances.stream().anyMatch(each -> selects(name, each)))
                .toList();
        if (found.size() == 1) {
            return found.get(0);
        }
        throw badName(
                name,
                found.isEmpty() ? NO_INSTANCE : "that node's instances disagree",
                sides.stream().flatMap(side -> side.instances.stream()).toList());
    }

    /** Whether the operator has named this instance, or its node. */
    static boolean selects(String name, String instance) {
        return instance.equals(name) || instance.startsWith(name + "/");
    }

    static CommandException badName(String name, String why, List<String> accepted) {
        return CommandException.usage(
                "nothing was changed, because " + why + ": found '" + name + "'; accepted: one of " + accepted);
    }
}
