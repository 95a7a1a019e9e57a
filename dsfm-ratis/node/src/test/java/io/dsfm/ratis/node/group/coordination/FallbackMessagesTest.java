package io.dsfm.ratis.node.group.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.core.FallbackPoll.Question;
import io.dsfm.ratis.core.FallbackVerdict;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FallbackMessagesTest {

    @Test
    void aRequestMayGrowButNotShrink() {
        FallbackMessages.Ask ask = new FallbackMessages.Ask(true, List.of(new Question(1, 2, 3, 4, 5)));
        byte[] body = FallbackMessages.encode(ask);

        assertThat(FallbackMessages.decodeRequest(Arrays.copyOf(body, body.length + 3)))
                .isEqualTo(ask);
        for (int length = 1; length < body.length; length++) {
            byte[] cut = Arrays.copyOf(body, length);
            assertThatThrownBy(() -> FallbackMessages.decodeRequest(cut)).hasMessageContaining("malformed");
        }
    }

    @Test
    void aNewOrMissingVerdictIsUnknown() {
        assertThat(FallbackMessages.decodeReply(new byte[] {4, 99}, 3))
                .containsExactly(FallbackVerdict.SUCCEEDED, FallbackVerdict.UNKNOWN, FallbackVerdict.UNKNOWN);
    }
}
