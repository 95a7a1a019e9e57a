package io.dsfm.ratis.core.sim;

import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.log.SkipKind;
import io.dsfm.ratis.core.base.machine.MachineCall;
import io.dsfm.ratis.core.race.ReleasePolicy;
import io.dsfm.statemachine.Digest64;
import java.util.SplittableRandom;

/** What one run is like: the group, and how much goes wrong in it. */
final class Scenario {

    /** Why the next result needs an instance that cannot compute an earlier one. */
    enum Trouble {
        NONE,
        /** Two of three variants throw, on different inputs. */
        TWO_FAILURES,
        /** One of three variants is still in a call when another throws on a later input. */
        SLOW_VARIANT,
        /** One of two variants gives a wrong reply, and an operator settles the tie. */
        TIE
    }

    final Trouble trouble;
    /** How many sequences after {@link #wrongAt} the second variant of a {@link Trouble} throws. */
    private final int failureGap;

    final Rules rules;
    final int nodes;
    final boolean changesMembers;
    private final int initialVoters;

    /** Determines which calls hang where. */
    private final long hangSeed;

    final ReleaseLevel level;
    final int instances;
    final ReleasePolicy policy;
    /** Of a hundred messages so many are lost, and so many arrive twice. */
    final int lossPercent;

    final int duplicatePercent;
    /** Of a thousand steps, so many are faults. */
    final int faultsPerMille;
    /** How eagerly entries are flushed, of a hundred. */
    final int flushPercent;
    /** Whether most faults are elections for no reason. */
    final boolean isStormy;
    /** Whether a node joins before it has restored its snapshot. Otherwise the restore takes no time. */
    final boolean isRestoreSlow;
    /** Whether a power cut may lose what was flushed. */
    final boolean isDiskLying;
    /** Whether a power cut may leave entries that were not flushed. */
    final boolean isTorn;
    /** Whether nodes write down what they acknowledge. */
    final boolean isAcknowledgementRecorded;
    /** The one instance that lies, or the one that throws, on each node; or -1. */
    private final int liar;

    private final int thrower;
    /** The nodes below this one may run the faulty variant of {@link Rules.FaultProfile#VARIANTS}. */
    private final int faultyNodes;

    final long wrongAt;
    /** Instances up to this one can revert; the others restore a snapshot. */
    private final int reverting;
    /** How much slower the last instance is than the others. */
    final int slowness;

    Scenario(Rules rules, SplittableRandom random) {
        this.rules = rules;
        Rules.FaultProfile faults = rules.faults();
        boolean isAny = faults == Rules.FaultProfile.ANY;
        isRestoreSlow = faults == Rules.FaultProfile.RESTORE;
        isStormy = faults == Rules.FaultProfile.STORM || (isAny || isRestoreSlow) && random.nextInt(4) == 0;
        boolean isSmall = random.nextInt(10) < 7;
        boolean hasDecisions = hasVariants() || hasStuckCalls();
        boolean isAgree = faults == Rules.FaultProfile.AGREE;
        trouble = isAgree ? Trouble.values()[random.nextInt(1, Trouble.values().length)] : Trouble.NONE;
        failureGap = isAgree ? 1 + random.nextInt(6) : 0;
        if (isAgree) {
            changesMembers = false;
            initialVoters = 3;
        } else if (faults == Rules.FaultProfile.SPLIT) {
            changesMembers = false;
            initialVoters = 4;
        } else if (hasDecisions) {
            changesMembers = !isSmall;
            initialVoters = 2 + random.nextInt(4);
        } else {
            changesMembers = faults == Rules.FaultProfile.MEMBERS;
            initialVoters = isSmall || changesMembers ? 3 : 5;
        }
        nodes = changesMembers ? 5 : initialVoters;
        hangSeed = hasStuckCalls() ? random.nextLong() : 0;
        int kind = random.nextInt(10);
        if (isAny) {
            level = kind < 2 ? ReleaseLevel.COMMITTED : kind < 6 ? ReleaseLevel.COVERED : ReleaseLevel.LOCAL;
        } else {
            boolean isCommitted = faults == Rules.FaultProfile.BAD_DISKS
                    || isStormy && kind < 2
                    || (isRestoreSlow || hasDecisions) && kind < 5
                    || faults == Rules.FaultProfile.EMPTIED && kind < 6;
            level = isCommitted ? ReleaseLevel.COMMITTED : ReleaseLevel.COVERED;
        }
        int shape = isAny || isRestoreSlow || hasDecisions || hasDrift() ? random.nextInt(10) : 0;
        if (isAgree) {
            instances = trouble == Trouble.TIE ? 2 : 3;
        } else {
            instances = shape < (hasStuckCalls() ? 6 : 3) ? 1 : shape < 8 ? 2 : 3;
        }
        if (isAgree) {
            policy = new ReleasePolicy.Agree(2);
        } else if (hasDecisions) {
            // Under that policy, two voters that disagree wait for a repair.
            boolean allowsMajority = instances == 1 && (hasStuckCalls() || nodes > 2 && !changesMembers);
            policy = allowsMajority && random.nextBoolean() ? new ReleasePolicy.Majority() : ReleasePolicy.EARLIEST;
        } else {
            policy = shape < 6
                    ? ReleasePolicy.EARLIEST
                    : shape < 8 ? new ReleasePolicy.Sticky(4) : new ReleasePolicy.Agree(2);
        }
        int votersMin = changesMembers ? 2 : nodes;
        faultyNodes = hasVariants() && instances > 1
                ? 1 + random.nextInt(nodes)
                : (needsMajority() ? votersMin - 1 : votersMin) / 2;
        boolean hasOtherBug = hasStuckCalls() || hasDrift();
        liar = instances == 3 && !hasOtherBug || hasVariants() ? random.nextInt(instances) : -1;
        thrower = instances == 2 && !hasOtherBug && random.nextBoolean() ? random.nextInt(2) : -1;
        wrongAt = 1L + random.nextInt(24);
        reverting = random.nextInt(instances + 1);
        slowness = 1 + random.nextInt(6);
        lossPercent = random.nextInt(4) == 0 ? 0 : random.nextInt(25);
        duplicatePercent = random.nextInt(10);
        int faultsMax = random.nextInt(5) == 0 ? 1 : isStormy ? 90 : 40;
        faultsPerMille =
                (isAny || hasDecisions) && !isStormy ? random.nextInt(faultsMax) : 15 + random.nextInt(faultsMax);
        boolean isSlowDisk = isStormy
                || faults == Rules.FaultProfile.AMNESIA
                || faults == Rules.FaultProfile.TORN
                || faults == Rules.FaultProfile.MEMBERS;
        flushPercent = 5 + random.nextInt(isSlowDisk ? 15 : 95);
        isDiskLying = faults == Rules.FaultProfile.BAD_DISKS
                || (isAny || isRestoreSlow) && level == ReleaseLevel.COMMITTED && random.nextInt(3) == 0;
        isTorn = faults == Rules.FaultProfile.TORN;
        isAcknowledgementRecorded = random.nextBoolean();
    }

    /** Bits of the nodes that vote when the group begins: all, where that does not change. */
    int voters() {
        return (1 << initialVoters) - 1;
    }

    boolean hasStuckCalls() {
        return rules.faults() == Rules.FaultProfile.CALLS || rules.faults() == Rules.FaultProfile.SPLIT;
    }

    boolean hasDrift() {
        return rules.faults() == Rules.FaultProfile.STATES;
    }

    boolean isSlow(int ordinal) {
        return trouble == Trouble.SLOW_VARIANT && ordinal == liar;
    }

    boolean hangs(int node, int ordinal, MachineCall call) {
        if (isSlow(ordinal)) {
            return call.sequence() == wrongAt;
        }
        long bits = Digest64.mix(Digest64.append(hangSeed + call.term(), call.position())) >>> 1;
        if (bits % 13 != 0) {
            return false;
        }
        if (rules.faults() == Rules.FaultProfile.SPLIT) {
            return (bits % 4 + node) % 4 < 2;
        }
        return bits % 3 == 0 || (bits >> 2 * (node * instances + ordinal) & 3) != 0;
    }

    /** Whether a stuck node proposes to fail the call, or an operator to skip it. */
    SkipKind skipKind(MachineCall call) {
        return call.position() % 3 == 0 ? SkipKind.SKIP_WITH_KEY : SkipKind.FAIL;
    }

    boolean hasVariants() {
        return rules.faults() == Rules.FaultProfile.VARIANTS || rules.faults() == Rules.FaultProfile.AGREE;
    }

    boolean hasDisputes() {
        return hasVariants() && rules.hasCheckpoints();
    }

    boolean needsMajority() {
        return policy instanceof ReleasePolicy.Majority;
    }

    SimMachine machine(int node, int ordinal, long starts) {
        if (trouble != Trouble.NONE) {
            return troubled(ordinal);
        }
        if (hasDrift() && node == 0 && ordinal == 0) {
            return new SimMachine(SimMachine.Wrong.DRIFTS, wrongAt);
        }
        if (ordinal == liar && hasVariants()) {
            return node < faultyNodes && starts % 2 == 1
                    ? new SimMachine(SimMachine.Wrong.LIES_ONCE, wrongAt)
                    : correct(ordinal);
        }
        if (ordinal == liar) {
            return new SimMachine(SimMachine.Wrong.LIES, wrongAt + node);
        }
        // If the correct variant beside a faulty one threw, the wrong reply could have the majority.
        boolean isOnlyCorrectOne = hasVariants() && node < faultyNodes;
        if (ordinal == thrower && !isOnlyCorrectOne) {
            return new SimMachine(SimMachine.Wrong.THROWS, wrongAt + 2L * node);
        }
        return correct(ordinal);
    }

    private SimMachine troubled(int ordinal) {
        if (ordinal == liar && !isSlow(ordinal)) {
            return new SimMachine(
                    trouble == Trouble.TIE ? SimMachine.Wrong.LIES_ONCE : SimMachine.Wrong.THROWS, wrongAt);
        }
        boolean throwsLater = trouble != Trouble.TIE && ordinal == (liar + 1) % instances;
        return throwsLater ? new SimMachine(SimMachine.Wrong.THROWS, wrongAt + failureGap) : correct(ordinal);
    }

    private SimMachine correct(int ordinal) {
        return ordinal < reverting ? new SimMachine.Reverting() : new SimMachine(SimMachine.Wrong.NOTHING, 0);
    }

    /** What a client asks for one of its requests: as the group has it, or stricter. */
    ReleaseLevel asked(long clientId, long number) {
        ReleaseLevel asked = ReleaseLevel.of(1 + (int) ((clientId * 7 + number * 5) % 11 % 3));
        return number % 3 == 0 ? ReleaseLevel.stricter(asked, level) : level;
    }

    @Override
    public String toString() {
        return "nodes=" + nodes + ", level=" + level + ", instances=" + instances + ", policy=" + policy + ", trouble="
                + trouble + ", wrongAt=" + wrongAt + ", liar=" + liar + ", thrower=" + thrower
                + ", lossPercent=" + lossPercent + ", faultsPerMille=" + faultsPerMille + ", flushPercent="
                + flushPercent + ", isDiskLying=" + isDiskLying + ", isAcknowledgementRecorded="
                + isAcknowledgementRecorded;
    }
}
