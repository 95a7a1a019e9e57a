package io.dsfm.ratis.network.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.peer.FeatureLevel;
import io.dsfm.ratis.peer.FeatureRequirement;
import org.junit.jupiter.api.Test;

/** When the link to a peer may come up, and stay up. */
final class FeatureGateTest {

    private static final byte[] EMPTY_WELCOME = {};

    private FeatureRequirement requirement = FeatureRequirement.LOST_HISTORY;
    private long nowNanos;
    private final FeatureGate gate = new FeatureGate(() -> requirement, () -> nowNanos);

    @Test
    void admitsThisVersionByItsWelcomeAlone() {
        assertThat(gate.tryAdmit("n2", FeatureGate.welcome())).isTrue();
    }

    @Test
    void admitsAnyVersionAtOnceIfTheDataNeedsNothing() {
        requirement = FeatureRequirement.NONE;

        assertThat(gate.tryAdmit("n2", EMPTY_WELCOME)).isTrue();
    }

    @Test
    void waitsForTheHelloOfAnEarlierVersion() {
        assertThat(gate.tryAdmit("n2", EMPTY_WELCOME)).isFalse();
        assertThat(gate.refusal("n2")).isEmpty();

        gate.onHello("n2", FeatureLevel.REPLY_EXPIRY, () -> true);

        assertThat(gate.tryAdmit("n2", EMPTY_WELCOME)).isTrue();
    }

    @Test
    void refusesAnOldNodeUntilItIsUpgraded() {
        gate.onHello("n2", FeatureLevel.KEYS, () -> false);

        assertThat(gate.tryAdmit("n2", EMPTY_WELCOME)).isFalse();
        assertThat(gate.refusal("n2"))
                .isEqualTo("feature level too low: node=n2, featureLevel=1, required=4; the group was restored or"
                        + " force-recovered, so a node below the required feature level would diverge. Upgrade dsfm on"
                        + " n2, and restart it");

        assertThat(gate.tryAdmit("n2", FeatureGate.welcome())).isTrue();
        assertThat(gate.refusal("n2")).isEmpty();
    }

    @Test
    void doesNotTrustWhatAnEarlierProcessOfTheNodeDeclared() {
        gate.onHello("n2", FeatureLevel.LATEST, () -> false);
        gate.tryAdmit("n3", FeatureGate.welcome());

        assertThat(gate.tryAdmit("n2", EMPTY_WELCOME)).isFalse();
        assertThat(gate.tryAdmit("n3", EMPTY_WELCOME)).isFalse();
    }

    @Test
    void admitsANodeThatSendsNoHelloOnlyWhileItCannotDiverge() {
        requirement = FeatureRequirement.KEYS;
        assertThat(gate.tryAdmit("n2", EMPTY_WELCOME)).isFalse();
        nowNanos += FeatureGate.PATIENCE_NANOS;
        assertThat(gate.tryAdmit("n2", EMPTY_WELCOME)).isTrue();

        requirement = FeatureRequirement.SKIP;

        assertThat(gate.permits("n2")).isFalse();
        assertThat(gate.tryAdmit("n2", EMPTY_WELCOME)).isFalse();
        assertThat(gate.refusal("n2")).startsWith("feature level unknown: node=n2, required=4");
    }

    @Test
    void refusesANodeThatSendsNoHelloIfNoSuchVersionSuffices() {
        requirement = FeatureRequirement.KEY_TEXT;
        gate.tryAdmit("n2", EMPTY_WELCOME);
        nowNanos += FeatureGate.PATIENCE_NANOS;

        assertThat(gate.tryAdmit("n2", EMPTY_WELCOME)).isFalse();
        assertThat(gate.refusal("n2")).startsWith("feature level unknown: node=n2, required=6");
    }

    @Test
    void stopsPermittingMessagesWhenTheRequirementRises() {
        gate.onHello("n2", FeatureLevel.REPLY_EXPIRY, () -> true);
        assertThat(gate.permits("n2")).isTrue();

        requirement = FeatureRequirement.FAILED_CALL;

        assertThat(gate.permits("n2")).isFalse();
    }

    @Test
    void saysNothingOfANodeThatIsDown() {
        assertThat(gate.refusal("n2")).isEmpty();
    }
}
