package io.dsfm.ratis.core.fault.dispute;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.Decisions;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import io.dsfm.ratis.core.fault.dispute.DisputeJudge.Report;
import io.dsfm.ratis.core.race.ReleasePolicy;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two voters are tied on an unreleased output. The leader accepts an operator's choice only while it holds results. */
final class DisputeJudgeTest {

    private static final long TIED_SEQUENCE = 3;

    private final Set<String> differing = new HashSet<>(Set.of("n2"));
    private final Map<String, Report> reports = new HashMap<>(Map.of("n2", report(22, 0)));
    private final DisputeJudge judge = new DisputeJudge(
            "n1", ReleasePolicy.parse("majority"), false, Decisions.NONE, differing::contains, Long.MAX_VALUE, 0);

    @BeforeEach
    void tie() {
        assertThat(holdAt(0)).isEqualTo(Hold.Kind.NO_AGREEMENT);
    }

    @Test
    void theHoldLastsWhileEarlierResultsAreReleased() {
        assertThat(holdAt(1)).isEqualTo(Hold.Kind.NO_AGREEMENT);
        assertThat(holdAt(2)).isEqualTo(Hold.Kind.NO_AGREEMENT);
        assertThat(holdAt(TIED_SEQUENCE)).isEqualTo(Hold.Kind.NONE);
    }

    @Test
    void theHoldOutlastsAMissedPoll() {
        reports.remove("n2");

        assertThat(holdAt(0)).isEqualTo(Hold.Kind.NO_AGREEMENT);
    }

    /** A poll's reply with an earlier, equal output can arrive after the follower's notice of the tied one. */
    @Test
    void agreementEndsTheHoldOnlyOnceAResultIsReleased() {
        differing.clear();

        assertThat(holdAt(0)).isEqualTo(Hold.Kind.NO_AGREEMENT);
        assertThat(holdAt(1)).isEqualTo(Hold.Kind.NONE);
    }

    private Hold.Kind holdAt(long checkedSequence) {
        reports.put("n1", report(11, checkedSequence));
        return judge.judge(reports, List.of("n1", "n2"), 0).kind();
    }

    private static Report report(long chainDigest, long checkedSequence) {
        CheckpointAt decided = new CheckpointAt(new EntryId(1, 9), TIED_SEQUENCE, chainDigest);
        return new Report(new NodeStance(0, decided, checkedSequence, false, List.of()), EntryId.NONE);
    }
}
