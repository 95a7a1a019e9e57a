package io.dsfm.ratis.core.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.dsfm.ratis.core.base.log.DecisionKind;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.race.ReleasePolicy;
import io.dsfm.ratis.core.release.ReleaseEffects;
import io.dsfm.ratis.core.release.ReleaseGate;
import io.dsfm.ratis.core.sim.Rules.FaultProfile;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Shows that the simulation reaches each kind of decision, and notices when a rule about decisions is broken. */
@Tag("slow")
final class DecisionSimulationTest {

    private static final int SEEDS_MAX = 5_000;
    private static final String TWO_RESULTS = "a released call is failed or skipped";
    private static final String NO_PROGRESS = "no progress";

    @Test
    void callsAreDecidedInGroupsOfEverySize() {
        Set<String> expected = inEveryGroup(DecisionKind.FAIL_CALL, DecisionKind.SKIP_CALL);
        expected.addAll(List.of("overruled LEADER", "overruled FOLLOWER"));

        assertReached(FaultProfile.CALLS, expected, 68, 222);
    }

    @Test
    void disputesAreDecidedInGroupsOfEverySize() {
        assertReached(
                FaultProfile.VARIANTS,
                inEveryGroup(DecisionKind.HALT, DecisionKind.UPHOLD, DecisionKind.CHOOSE),
                202,
                213,
                481);
    }

    /** In this seed, the node's other instance contradicts a checkpoint, so that its results go no further. */
    @Test
    void aDissentFromANodesOwnResultDoesNotHoldUpTheCount() {
        Runs.run(394, new Rules().in(FaultProfile.VARIANTS));
    }

    /** In this seed, one of two voters needs the other's snapshot, although one of its instances has shown no fault. */
    @Test
    void aSnapshotDoesNotAwaitTheVoteOfANodeThatNeedsIt() {
        Runs.run(406, new Rules().in(FaultProfile.VARIANTS));
    }

    @Test
    void anUncommittedCheckpointMustSpareItsCall() {
        assertFound(TWO_RESULTS, FaultProfile.CALLS, new Rules() {
            @Override
            Input.Checkpoint checkpointToSpare(Input.Checkpoint lastInLog, Input.Checkpoint lastCommitted) {
                return lastCommitted;
            }
        });
    }

    @Test
    void aLeaderMustAwaitItsOwnDecision() {
        assertFound(TWO_RESULTS, FaultProfile.CALLS, new Rules() {
            @Override
            boolean awaitsOwnDecision() {
                return false;
            }
        });
    }

    @Test
    void aLeaderMustAwaitAnInheritedDecision() {
        assertFound(TWO_RESULTS, FaultProfile.CALLS, new Rules() {
            @Override
            boolean awaitsInheritedEntries() {
                return false;
            }
        });
    }

    @Test
    void aNodeThatHasFinishedTheCallMustReplay() {
        assertFound(TWO_RESULTS, FaultProfile.CALLS, new Rules() {
            @Override
            public ReleaseGate gate(ReleaseEffects effects) {
                return new ReleaseGate(effects) {
                    @Override
                    public void onOverruled() {}
                };
            }
        });
    }

    @Test
    void anOutcomeAfterTheDecisionMustBeDropped() {
        assertFound(TWO_RESULTS, FaultProfile.CALLS, new Rules() {
            @Override
            boolean filtersLateOutcomes() {
                return false;
            }
        });
    }

    @Test
    void aSkipMustTakeEffectBeforeTheNextCheckpoint() {
        assertFound("a correct instance dissents", FaultProfile.CALLS, new Rules() {
            @Override
            boolean infersCommitOfSkip() {
                return false;
            }
        });
    }

    @Test
    void aStuckNodeMustCampaign() {
        assertFound(NO_PROGRESS, FaultProfile.CALLS, new Rules() {
            @Override
            boolean campaignsWhileStuck() {
                return false;
            }
        });
    }

    @Test
    void twoOfFourVotersMustFailACallUnderTheMajorityPolicy() {
        assertFound(NO_PROGRESS, FaultProfile.SPLIT, new Rules() {
            @Override
            ReleasePolicy policyOfPoll(ReleasePolicy policy) {
                return ReleasePolicy.EARLIEST;
            }
        });
    }

    @ParameterizedTest
    @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void aNeededInstanceDeadlocksWithoutAReleasedState(Scenario.Trouble trouble) {
        Rules sound = new Rules().in(FaultProfile.AGREE);
        Rules broken = new Rules() {
            @Override
            boolean rebuildsFromReleasedState() {
                return false;
            }
        }.in(FaultProfile.AGREE);

        long deadlocked = LongStream.rangeClosed(1, SEEDS_MAX)
                .filter(seed -> new Simulation(seed, sound).scenario.trouble == trouble)
                .filter(seed -> failsWith(NO_PROGRESS, seed, broken))
                .findFirst()
                .orElseThrow();

        Runs.run(deadlocked, sound);
    }

    @Test
    void anInstanceThatThrewMustSupplyTheResultsBeforeItsFault() {
        assertFound(NO_PROGRESS, FaultProfile.AGREE, new Rules() {
            @Override
            boolean repeatsOutputsBeforeFault() {
                return false;
            }
        });
    }

    @Test
    void aNodesLastInstanceMustNotWaitForACommit() {
        Rules broken = new Rules() {
            @Override
            boolean endsLagOfUnfitNode() {
                return false;
            }
        }.in(FaultProfile.AGREE);
        long knownSeed = 765;

        assertThat(LongStream.rangeClosed(knownSeed, SEEDS_MAX).anyMatch(seed -> failsWith(NO_PROGRESS, seed, broken)))
                .isTrue();
        Runs.run(knownSeed, new Rules().in(FaultProfile.AGREE));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a wrong state is stored", "a state is stored that no majority has reached"})
    void aSnapshotMustBeConfirmed(String violation) {
        assertFound(violation, FaultProfile.STATES, new Rules() {
            @Override
            boolean confirmsSnapshots() {
                return false;
            }
        });
    }

    @Test
    void theWriterOfAWrongStateIsOutvoted() {
        long outvoted = 0;
        for (long seed = 1; seed <= 100 && outvoted < 5; seed++) {
            Simulation simulation = new Simulation(seed, new Rules().in(FaultProfile.STATES));
            simulation.run();
            outvoted += simulation.checker.outvotedWriters;
        }
        assertThat(outvoted).isGreaterThanOrEqualTo(5);
    }

    private static boolean failsWith(String violation, long seed, Rules rules) {
        Throwable failure = catchThrowable(() -> Runs.run(seed, rules));
        return failure != null && failure.getMessage().contains(violation);
    }

    private static Set<String> inEveryGroup(DecisionKind... kinds) {
        Set<String> situations = new TreeSet<>();
        for (DecisionKind kind : kinds) {
            situations.add(kind + " during a membership change");
            for (int voters = 2; voters <= 5; voters++) {
                situations.add(kind + " with voters=" + voters);
            }
        }
        return situations;
    }

    /** The known seeds reach the rare situations. If a change outdates them, the search prints their successors. */
    private static void assertReached(FaultProfile faults, Set<String> missing, long... knownSeeds) {
        var seeds = LongStream.concat(LongStream.of(knownSeeds), LongStream.rangeClosed(1, SEEDS_MAX))
                .iterator();
        while (!missing.isEmpty() && seeds.hasNext()) {
            long seed = seeds.nextLong();
            Simulation simulation = new Simulation(seed, new Rules().in(faults));
            simulation.run();
            if (missing.removeAll(simulation.checker.decisions.situations)) {
                System.out.println("reached a new situation: faults=" + faults + ", seed=" + seed);
            }
        }
        assertThat(missing).isEmpty();
    }

    /** A broken rule has several symptoms, so this looks for a seed with the given one. */
    private static void assertFound(String violation, FaultProfile faults, Rules broken) {
        assertThat(LongStream.rangeClosed(1, SEEDS_MAX).anyMatch(seed -> failsWith(violation, seed, broken.in(faults))))
                .as(violation)
                .isTrue();
    }
}
