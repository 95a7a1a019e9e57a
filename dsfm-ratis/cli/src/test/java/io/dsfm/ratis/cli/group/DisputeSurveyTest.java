package io.dsfm.ratis.cli.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.fault.recovery.WaitReason;
import io.dsfm.ratis.proto.DisputeReport;
import io.dsfm.ratis.proto.InstanceOutputs;
import io.dsfm.ratis.proto.ReleasedResult;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** One checkpoint covers the results 2 to 4, and n2 differs from 3 on. */
final class DisputeSurveyTest {

    private final DisputeReport.Builder author = DisputeReport.newBuilder()
            .setNode("n1")
            .setReleasedSequence(4)
            .addInstances(
                    InstanceOutputs.newBuilder().setName("big").setTrusted(true).setAgreedSequence(4))
            .addResults(ReleasedResult.newBuilder().setSequence(2).setChainDigest(20))
            .addResults(ReleasedResult.newBuilder().setSequence(3).setChainDigest(30))
            .addResults(ReleasedResult.newBuilder().setSequence(4).setChainDigest(40));
    private final DisputeReport.Builder dissenter = DisputeReport.newBuilder()
            .setNode("n2")
            .setReleasedSequence(4)
            .addInstances(InstanceOutputs.newBuilder()
                    .setName("long")
                    .setAgreedSequence(1)
                    .setDissentSequence(4)
                    .putChainDigests(2, 20)
                    .putChainDigests(3, 31)
                    .putChainDigests(4, 41));

    private DisputeSurvey survey() throws Exception {
        return new DisputeSurvey(sequence -> List.of(author.build(), dissenter.build()));
    }

    @Test
    void withoutTheReleasedResultsTheWholeCheckpointIsListed() throws Exception {
        assertThat(DisputeText.results(survey().dispute(), "revokes", 0)).contains("revokes: sequences 3 to 4");

        author.clearResults();

        Dispute dispute = survey().dispute();
        assertThat(DisputeText.results(dispute, "revokes", 0)).contains("revokes: sequences 2 to 4");
        assertThat(dispute.revokedBy(dispute.sideOf("n2"))).isEqualTo(3);
    }

    @Test
    void unreleasedOutputsThatDifferAwaitTheLeadersRuling() throws Exception {
        InstanceOutputs.Builder instance =
                InstanceOutputs.newBuilder().setTrusted(true).setAgreedSequence(4);
        author.setLeads(true).setInstances(0, instance.putChainDigests(5, 50));
        dissenter.setInstances(0, instance);
        assertThat(survey().awaitsRuling()).isFalse();

        dissenter.setInstances(0, instance.putChainDigests(5, 51));
        assertThat(survey().awaitsRuling()).isTrue();

        author.setProblem("waiting");
        assertThat(survey().awaitsRuling()).isFalse();
        assertThat(survey().dispute()).isNotNull();
    }

    @Test
    void theRemainsOfASettledTieAreNotAnotherOne() throws Exception {
        InstanceOutputs.Builder instance =
                InstanceOutputs.newBuilder().setTrusted(true).setAgreedSequence(4);
        author.setLeads(true).setInstances(0, instance.putChainDigests(5, 50));
        dissenter.setInstances(0, instance.putChainDigests(5, 51));
        assertThat(survey().isHaltedAfter(4)).as("before the leader's ruling").isFalse();

        author.setProblem("reworded").setWaitReason("no_agreement");
        assertThat(survey().isHaltedAfter(4)).isTrue();
        assertThat(survey().isHaltedAfter(5)).as("the settled tie itself").isFalse();

        dissenter.setInstances(0, instance.setAgreedSequence(3));
        assertThat(survey().isHaltedAfter(4)).as("its loser").isFalse();
    }

    @Test
    void aChoiceNeedsOneOfItsNodesToReplay() throws Exception {
        Dispute dispute = survey().dispute();
        assertThat(survey().canContinueFrom(dispute.sideOf("n2"))).isTrue();

        dissenter.setCannotReplay(true);
        assertThat(survey().canContinueFrom(dispute.sideOf("n2"))).isFalse();

        author.setCannotReplay(true);
        assertThat(survey().canContinueFrom(dispute.sideOf("n1"))).isTrue();
    }

    @Test
    void aVariantThatContradictsItselfGetsAWarning() throws Exception {
        assertThat(DisputeText.sides(survey().dispute())).noneMatch(line -> line.contains("not deterministic"));

        author.setInstances(0, author.getInstances(0).toBuilder().setName("long"));

        assertThat(DisputeText.sides(survey().dispute())).anyMatch(line -> line.contains("not deterministic"));
    }

    @Test
    void theTextCountsOnlyIfANodeSendsNoCode() throws Exception {
        Map<String, WaitReason> released = Map.of(
                "halted: no instance reproduces a released result: sequence=4; see 'dsfm dispute'", WaitReason.HALTED,
                "halted: instances disagree and none has a majority; see 'dsfm dispute'", WaitReason.TIED,
                "waiting, because states differ and none has a majority: sequence=4", WaitReason.UNDECIDED,
                "waiting, because too few of the leader's instances agree; see 'dsfm dispute'",
                        WaitReason.NO_AGREEMENT);
        for (Map.Entry<String, WaitReason> each : released.entrySet()) {
            author.setLeads(true).setProblem(each.getKey()).clearWaitReason();
            assertThat(survey().leadersReason()).isEqualTo(each.getValue());
            author.setWaitReason("of_a_later_version");
            assertThat(survey().leadersReason()).isEqualTo(WaitReason.UNKNOWN);
        }
    }
}
