package io.dsfm.ratis.node.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.key.KeyUsage;
import io.dsfm.ratis.core.base.log.Eras;
import io.dsfm.ratis.core.base.log.KeyFormat;
import io.dsfm.ratis.core.base.log.KeyLimits;
import io.dsfm.ratis.core.base.log.SkipKind;
import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.peer.FeatureRequirement;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Which feature level a node's data needs of its peers. */
final class UsedFeaturesTest {

    private static final long NOW_SECONDS = 1_900_000_000L;

    private long term = 7;
    private Skips skips = Skips.NONE;
    private KeyUsage keys = KeyUsage.NONE;
    private boolean hasCallers;
    private boolean excludesLegacyNodes;
    private boolean hasOwners;
    private boolean hasAudiences;
    private boolean hasRuleForExpiredIds;
    private final UsedFeatures used = new UsedFeatures(
            () -> term,
            () -> skips,
            () -> keys,
            () -> hasCallers,
            () -> excludesLegacyNodes,
            () -> hasOwners,
            new AtomicBoolean(),
            () -> false,
            () -> hasAudiences,
            () -> false,
            () -> false,
            () -> hasRuleForExpiredIds);

    @Test
    void aRuleForExpiredIdsExcludesEveryNodeThatCannotReadIt() {
        hasRuleForExpiredIds = true;

        assertThat(used.requirement(() -> true)).isEqualTo(FeatureRequirement.EXPIRED_IDS);
    }

    @Test
    void anEventWithAnAudienceExcludesEarlierNodesOnceNoMemberIsOne() {
        hasCallers = true;
        hasAudiences = true;

        assertThat(used.requirement(() -> true)).isEqualTo(FeatureRequirement.AUDIENCES);
        assertThat(used.requirement(() -> false)).isEqualTo(FeatureRequirement.JARS_OR_CALLERS);
    }

    @Test
    void anUpgradeAloneRequiresNothing() {
        assertThat(used.requirement(() -> true)).isEqualTo(FeatureRequirement.NONE);
    }

    @Test
    void neitherDoesARestoreByAnEarlierVersion() {

        term = NOW_SECONDS;

        assertThat(used.requirement(() -> true)).isEqualTo(FeatureRequirement.NONE);
    }

    @Test
    void aGroupThatWasCreatedWithoutLegacyNodesAdmitsNoneLater() {
        excludesLegacyNodes = true;

        assertThat(used.requirement(() -> true)).isEqualTo(FeatureRequirement.OWNERS);
    }

    @Test
    void theHighestFeatureLevelInUseIsRequired() {
        hasOwners = true;
        assertThat(used.requirement(() -> true)).isEqualTo(FeatureRequirement.OWNERS);
        keys = new KeyUsage(true, KeyLimits.INITIAL, 0, 0, 0, 0);
        assertThat(used.requirement(() -> true)).isEqualTo(FeatureRequirement.KEYS);
        keys = new KeyUsage(true, new KeyLimits(1, 2, 1 << 20, 1 << 20, KeyFormat.COMPACT), 0, 0, 0, 0);
        assertThat(used.requirement(() -> true)).isEqualTo(FeatureRequirement.COMPACT_KEYS);
        hasCallers = true;
        assertThat(used.requirement(() -> true)).isEqualTo(FeatureRequirement.JARS_OR_CALLERS);
        skips = skips.with(new Skips.Skip(1, 1, 1, 1, SkipKind.SKIP));
        assertThat(used.requirement(() -> true)).isEqualTo(FeatureRequirement.SKIP);
        term = Eras.nextTerm(term, NOW_SECONDS);
        assertThat(used.requirement(() -> true)).isEqualTo(FeatureRequirement.LOST_HISTORY);
        skips = skips.with(new Skips.Skip(1, 2, 2, 2, SkipKind.SKIP_WITH_KEY));
        assertThat(used.requirement(() -> true)).isEqualTo(FeatureRequirement.SKIP_WITH_KEY);
        skips = skips.with(new Skips.Skip(1, 3, 3, 3, SkipKind.FAIL));
        assertThat(used.requirement(() -> true)).isEqualTo(FeatureRequirement.FAILED_CALL);
        keys = new KeyUsage(true, keys.limits().recordingText(), 0, 0, 0, 0);
        assertThat(used.requirement(() -> true)).isEqualTo(FeatureRequirement.KEY_TEXT);
        used.calls().set(true);
        assertThat(used.requirement(() -> true)).isEqualTo(FeatureRequirement.CALLS);
    }
}
