package io.dsfm.check.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.check.observed.JvmDefaults;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The replays name the default of a JVM that a result depends on. */
final class DefaultsTest {

    @Test
    void theNodesNeverAgreeOnTheDate() {
        for (long hours = 0; hours < 100 * 365 * 24; hours += 101) {
            Instant instant = Instant.EPOCH.plus(Duration.ofHours(hours));
            assertThat(JvmDefaults.OF_NODES.stream()
                            .map(node -> LocalDate.ofInstant(instant, ZoneId.of(node.timeZone())))
                            .distinct())
                    .hasSizeGreaterThan(1);
        }
    }

    @Test
    @Tag("slow")
    void findsTheCharsetInAQuery() throws Exception {
        assertFinds("charset-in-query", "an answer of the variant a depends on the default charset", "query");
    }

    @Test
    @Tag("slow")
    @Tag("extended")
    void findsADateThatOnlyTheStateOfOneNodeShows() throws Exception {
        assertFinds("date-in-state", "the state of the variant a depends on the default time zone", "add 4");
    }

    @Test
    @Tag("slow")
    @Tag("extended")
    void findsLocalDigitsInAnEventOfTheSecondVariant() throws Exception {
        assertFinds("digits-in-event", "an output of the variant b depends on the default locale", "add 1");
    }

    private static void assertFinds(String application, String summary, String call) throws Exception {
        RecordedRun run = RecordedRun.usual();
        run.defaults = JvmDefaults.OF_NODES;

        Finding first = run.judge(application).findings().get(0);

        assertThat(first.summary()).isEqualTo(summary);
        assertThat(Objects.requireNonNull(first.culprit()).text()).startsWith(call);
    }
}
