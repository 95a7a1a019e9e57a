package io.dsfm.ratis.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.member.JoinState;
import io.dsfm.ratis.core.base.member.JoinStatus;
import io.dsfm.ratis.stored.backup.RecoverableData;
import io.dsfm.ratis.stored.directory.DataIdentity;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LossAssessmentTest {

    private static final Duration WEEK = Duration.ofDays(7);

    @Test
    void aMajorityGoesOnOnlyIfNoneIsAnOlderCopy() {
        RecoverableData whole = reach("n1", 900, WEEK.multipliedBy(2));

        LossAssessment loss = LossAssessment.of(
                List.of(whole, reach("n2", 890, WEEK.multipliedBy(2).minusSeconds(1))), whole);
        assertThat(loss.isMajority()).isTrue();
        assertThat(loss.describe()).contains("provided that these are their current directories");
        assertThat(loss.describe()).doesNotContain("WARNING");

        LossAssessment withCopy = LossAssessment.of(List.of(whole, reach("n2", 100, WEEK)), whole);
        assertThat(withCopy.describe())
                .contains(
                        "WARNING: data/n2 ends at 1970-01-08T00:00:00Z, long before the data of n1: is it an older copy?");
    }

    private static RecoverableData reach(String node, long index, Duration time) {
        DataIdentity owner = new DataIdentity(DataIdentity.CURRENT_FORMAT, "g", node, "ledger", 1, "n1,n2,n3");
        JoinState part = JoinState.empty(0).withStatus(JoinStatus.FULL);
        return new RecoverableData(Path.of("data", node), owner, part, new EntryId(1, index), time.toNanos(), 0, "");
    }
}
