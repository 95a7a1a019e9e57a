package io.dsfm.ratis.api.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.Release;
import io.dsfm.ratis.tls.Caller;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CallOptionsTest {

    private static CallOptions parse(String name, String... values) throws Refusal {
        return CallOptions.parse(Caller.ANYBODY, header -> header.equals(name) ? List.of(values) : List.of(), null);
    }

    @Test
    void aKeyMayBeBareOrQuoted() throws Refusal {
        assertThat(parse("idempotency-key").key()).isNull();
        assertThat(parse("idempotency-key", " order 7 ").key()).isEqualTo("order 7");
        assertThat(parse("idempotency-key", "\"order 7\"").key()).isEqualTo("order 7");
        assertThat(parse("idempotency-key", "\"a,\\\"b\\\\\"").key()).isEqualTo("a,\"b\\");
        assertThat(parse("idempotency-key", "k".repeat(255)).key()).hasSize(255);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\"\"", "\"", "\"a", "\"a\", \"b\"", "a, b", "\"a\\n\"", "größe", "a\tb"})
    void aMalformedKeyIsNamed(String key) {
        assertThatThrownBy(() -> parse("idempotency-key", key))
                .hasMessageContainingAll("idempotency-key=\"" + key + "\"", "accepted: ");
    }

    @Test
    void aLongKeyIsRefusedWithAShortMessage() {
        assertThatThrownBy(() -> parse("idempotency-key", "k".repeat(5_000)))
                .message()
                .contains("255")
                .hasSizeLessThan(300);
    }

    @Test
    void aRepeatedHeaderIsRefused() {
        assertThatThrownBy(() -> parse("idempotency-key", "a", "b")).hasMessageContainingAll("\"a\"", "\"b\"");
        assertThatThrownBy(() -> parse("dsfm-release", "local", "committed")).hasMessageContaining("repeated header");
    }

    @Test
    void aReleaseLevelIsOneOfThree() throws Refusal {
        assertThat(parse("dsfm-release", "Committed").release()).isEqualTo(Release.COMMITTED);
        assertThatThrownBy(() -> parse("dsfm-release", "durable"))
                .hasMessageContainingAll("\"durable\"", "committed, covered, local");
    }
}
