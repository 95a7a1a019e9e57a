package io.dsfm.ratis.node.instance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Repeats of one bug share a rate limit, whatever their messages say. Different bugs do not. */
final class FallbackLogTest {

    private static Throwable one(String message) {
        return new IllegalStateException(message);
    }

    private static Throwable another(String message) {
        return new IllegalStateException(message);
    }

    @Test
    void aBugIsIdentifiedByItsStackFrames() {
        assertThat(Stream.of("id=1", "id=2")
                        .map(FallbackLogTest::one)
                        .map(FallbackLog::place)
                        .distinct())
                .hasSize(1);
        assertThat(FallbackLog.place(one("id=1"))).isNotEqualTo(FallbackLog.place(another("id=1")));
    }

    @Test
    void theFramesOfAHostProcessCount() {
        assertThat(Stream.of("id=1\n\tat A.a(A.java:1)", "id=2\n\tat A.a(A.java:1)", "id=1\n\tat A.b(A.java:2)")
                        .map(FallbackLogTest::one)
                        .map(FallbackLog::place)
                        .distinct())
                .hasSize(2);
    }
}
