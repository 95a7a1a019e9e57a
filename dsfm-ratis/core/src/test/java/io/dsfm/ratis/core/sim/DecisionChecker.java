package io.dsfm.ratis.core.sim;

import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.core.base.outcome.Outcome;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Checks that no call has both a released output and a decision, and notes in which situations leaders have decided. */
final class DecisionChecker {

    private record Call(long term, long index, long position) {}

    final Set<String> situations = new TreeSet<>();
    private final Set<Call> executed = new HashSet<>();
    private final Map<Call, Skips.Skip> decided = new HashMap<>();

    void onAppended(SimNode leader, Input.Decision decision) {
        SimMembers members = leader.voters.members();
        situations.add(decision.kind()
                + (members.isJoint()
                        ? " during a membership change"
                        : " with voters=" + Integer.bitCount(members.voters())));
    }

    /** A node has put a skip into effect. */
    void onSkip(SimNode node, Skips.Skip skip, boolean hasFinished) {
        Call call = new Call(skip.term(), skip.index(), skip.position());
        if (!decided.computeIfAbsent(call, unused -> skip).equals(skip)) {
            throw new AssertionError("a call has two decisions: " + skip);
        }
        requireOneFate(call);
        if (hasFinished) {
            situations.add("overruled " + node.role);
        }
    }

    void onFinal(Outcome outcome) {
        if (outcome.isNewResult() && !outcome.isFallback()) {
            Call call = new Call(outcome.term(), outcome.logIndex(), outcome.position());
            executed.add(call);
            requireOneFate(call);
        }
    }

    /** A covered checkpoint may be gone. */
    void onMajorityLost() {
        executed.clear();
    }

    private void requireOneFate(Call call) {
        if (decided.containsKey(call) && executed.contains(call)) {
            throw new AssertionError("a released call is failed or skipped: " + decided.get(call));
        }
    }
}
