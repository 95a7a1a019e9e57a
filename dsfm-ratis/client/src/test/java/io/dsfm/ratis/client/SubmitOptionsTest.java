package io.dsfm.ratis.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.proto.Welcome;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SubmitOptionsTest {

    @Test
    void refusesToActForANameThatNoCallerCanHave() {
        for (String name :
                List.of("", "Ann", "a b", "dsfm:shop", "dsfm:shop/n1", "token:", "token:\n", "a".repeat(256))) {
            assertThatThrownBy(() -> SubmitOptions.DEFAULT.onBehalfOf(name))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("invalid caller: name=");
        }
    }

    @Test
    void refusesAnotherOwnerForTheKeyOfADelegatedInput() {
        SubmitOptions forAnn = SubmitOptions.DEFAULT.onBehalfOf("token:ann lee");

        assertThatThrownBy(() -> forAnn.withCaller("bob")).hasMessageContaining("withCaller=bob");
    }

    @Test
    void aLeaderThatKnowsOnlyTheVouchersOfNodesGetsNoDelegatedCall() {
        Welcome earlier = Welcome.newBuilder().setSupportsVouchers(true).build();
        String voucher =
                SubmitOptions.DEFAULT.onBehalfOf("spiffe://example.org/ann").voucher();

        assertThat(Refusals.understands(earlier, voucher)).isFalse();
        assertThat(Refusals.understands(earlier, "secret ann")).isTrue();
        assertThat(Refusals.tooOldFor(voucher)).contains("'delegate'");
    }
}
