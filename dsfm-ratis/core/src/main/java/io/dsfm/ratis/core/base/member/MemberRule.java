package io.dsfm.ratis.core.base.member;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Safety checks for a change of voters: enough voters must be available to elect a leader during and after the change.
 * Raft itself would accept a change that loses quorum, and the group could then not even undo it.
 */
public final class MemberRule {

    /** The maximum group size, as in the configuration. */
    public static final int MEMBERS_MAX = 9;

    private MemberRule() {}

    /**
     * A voter as the leader sees it.
     *
     * @param isAvailable whether the voter is connected and caught up
     */
    public record Voter(String node, boolean isAvailable) {}

    /**
     * Returns why a learner must not be promoted now, or null if it may be.
     *
     * <p>If the leader fails during the change, the available voters and the learner must still form a majority of the
     * enlarged group. A single-node group is exempt.
     *
     * @param voters the current voters, including the leader
     * @param whyNotCaughtUp why the learner is not caught up, or null if it is
     */
    public static @Nullable String whyNotPromote(List<Voter> voters, String node, @Nullable String whyNotCaughtUp) {
        if (whyNotCaughtUp != null) {
            // Commands up to version 1.1 match the wording of both messages to decide whether to retry.
            return node + " is not level with the leader yet: " + whyNotCaughtUp;
        }
        List<String> unavailable = unavailable(voters);
        if (voters.size() == 1 || voters.size() - unavailable.size() >= majority(voters.size() + 1)) {
            return null;
        }
        return describe(unavailable) + ", and if the leader failed while " + node
                + " is being promoted, the others could not elect another: restart or remove " + pronoun(unavailable)
                + " first";
    }

    /**
     * Returns why a voter must not be removed now, or null if it may be.
     *
     * @param voters the current voters, including {@code node} and the leader
     */
    public static @Nullable String whyNotRemove(List<Voter> voters, String node) {
        List<Voter> rest =
                voters.stream().filter(voter -> !voter.node().equals(node)).toList();
        if (rest.isEmpty()) {
            return node + " is the only voter in the group";
        }
        List<String> unavailable = unavailable(rest);
        return rest.size() - unavailable.size() >= majority(rest.size())
                ? null
                : describe(unavailable) + ", and without " + node + " the remaining " + rest.size()
                        + " voters would have no quorum: restart " + pronoun(unavailable) + ", or remove "
                        + pronoun(unavailable)
                        + " instead";
    }

    private static int majority(int nodes) {
        return nodes / 2 + 1;
    }

    private static List<String> unavailable(List<Voter> voters) {
        return voters.stream()
                .filter(voter -> !voter.isAvailable())
                .map(Voter::node)
                .toList();
    }

    private static String describe(List<String> unavailable) {
        return String.join(", ", unavailable) + (unavailable.size() == 1 ? " is" : " are") + " unreachable or lagging";
    }

    private static String pronoun(List<String> unavailable) {
        return unavailable.size() == 1 ? "it" : "them";
    }
}
