package io.dsfm.check.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.check.observed.Call;
import io.dsfm.check.report.CheckReport;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The replays find each kind of mistake in an application, tell it from the others, and name its first call. */
final class MistakesTest {

    @AfterEach
    void resetTheSlowClock() {
        System.clearProperty(Sums.SlowClock.TIME);
    }

    @Test
    void passesACorrectApplication() throws Exception {
        Verdict verdict = RecordedRun.usual().judge("correct");

        assertThat(verdict.findings()).isEmpty();
        assertThat(verdict.warnings()).isEmpty();
        assertThat(verdict.kind()).isEqualTo(Verdict.Kind.PASSED);
        assertThat(verdict.methods().rows()).containsOnlyKeys("add", "query");
        assertThat(verdict.methods().rows().values()).allMatch(row -> row.succeeded() == 20);
    }

    @ParameterizedTest
    @CsvSource({
        "clock, NONDETERMINISM, add 7, Sums$Clock.bonus uses java.lang.System.nanoTime",
        "clock-in-query, NONDETERMINISM, query sum, Sums$ClockInQuery.query uses java.lang.System.nanoTime",
        "slow-clock, NONDETERMINISM, add 7, another gave",
        "static, STATIC_FIELD, add 7, the second gave",
        "omits, SNAPSHOT, add 7, has another digest once it is restored",
        // Only a reply after the next restore, at sequence 7, can show it.
        "omits-twice, SNAPSHOT, add 8, after a restore",
        "other-format, SNAPSHOT, add 1, another variant's snapshot",
        "keeps-old-state, SNAPSHOT, add 2, keeps a part of the state",
        "short-read, SNAPSHOT, add 1, readFully",
        "differs, VARIANT, add 7, sum 29",
        "answers-differ, VARIANT, query sum, b gave",
        "one-throws, VARIANT, add 7, ArithmeticException",
        "query-writes, QUERY_WRITES, add 7, with queries",
        "bad-undo, ROLLBACK, add 7, after a rollback",
        "live-view, FROZEN_VIEW, add 1, has another state by now",
        "throws, EXCEPTION, add 7, Sums$Throws.bonus(Sums.java:"
    })
    void namesTheMistakeAndItsFirstCall(String application, Mistake mistake, String call, String evidence)
            throws Exception {
        Finding first = RecordedRun.usual().judge(application).findings().get(0);

        assertThat(first.mistake()).as(first.toString()).isEqualTo(mistake);
        assertThat(Objects.requireNonNull(first.culprit()).text().strip()).isEqualTo(call);
        assertThat(first.toString()).contains(evidence);
    }

    @Test
    @Tag("slow")
    void givesUpOnACallThatDoesNotEnd() throws Exception {
        Finding first = RecordedRun.usual()
                .judge("hangs", "", Duration.ofSeconds(5))
                .findings()
                .get(0);

        assertThat(first.mistake()).isEqualTo(Mistake.HANG);
        assertThat(Objects.requireNonNull(first.culprit()).text()).isEqualTo("add 7");
        assertThat(first.toString()).contains("Sums$Hangs.bonus");
    }

    @Test
    void onlyWarnsOfAClockThatChangesNoResult() throws Exception {
        Verdict verdict = RecordedRun.usual().judge("harmless-clock");

        assertThat(verdict.kind()).isEqualTo(Verdict.Kind.PASSED);
        assertThat(verdict.warnings()).singleElement().asString().contains("System.currentTimeMillis", "allow()");
    }

    @Test
    void blamesAClockThatStoodStillDuringTheReplays() throws Exception {
        RecordedRun run = new RecordedRun();
        Call.Acknowledged result = run.log(0, 1);
        run.sent(0, 1, new Call.Acknowledged(result.requestNumber(), result.sequence(), Sums.bytes(2), List.of()));

        assertThat(run.judge("harmless-clock").findings().get(0).mistake()).isEqualTo(Mistake.NONDETERMINISM);
    }

    @Test
    void doesNotCallAnAnswerStaleThatAClockCouldExplain() throws Exception {
        RecordedRun run = new RecordedRun();
        run.add(0, 1);
        run.query(0);

        Finding first = run.judge("harmless-clock").findings().get(0);

        assertThat(first.mistake()).isEqualTo(Mistake.NONDETERMINISM);
        assertThat(first.summary()).doesNotContain("stale");
    }

    @Test
    void namesATimerByTheCallThatSetIt() throws Exception {
        RecordedRun run = new RecordedRun();
        run.add(0, Sums.TRIGGER);
        run.add(0, 1);
        run.fireTimers();

        Finding first = run.judge("timer-throws").findings().get(0);

        assertThat(first.culprit()).isEqualTo(new Finding.Culprit("a timer of add", "timer 3, set by add 7", 3, null));
    }

    @Test
    void warnsIfNoQueryWasSent() throws Exception {
        RecordedRun run = new RecordedRun();
        run.add(0, 1);

        assertThat(run.judge("correct").warnings()).singleElement().asString().contains("no query was sent");
    }

    @Test
    void warnsOfAQueryThatFails() throws Exception {
        RecordedRun run = RecordedRun.usual();
        Call query = run.calls.get(1);
        run.calls.set(
                1,
                new Call(2, 0, 1, query.request(), query.startNanos(), query.endNanos(), new Call.Refused("it threw")));

        assertThat(run.judge("correct").warnings())
                .singleElement()
                .asString()
                .contains("queries failed 1 time", "it threw");
    }

    @Test
    void namesTheCallThatBreaksAnInvariant() throws Exception {
        Verdict verdict = RecordedRun.usual().judge("", "SmallSum", Duration.ofMinutes(1));

        assertThat(verdict.findings()).singleElement().satisfies(finding -> {
            assertThat(finding.summary()).isEqualTo("the invariant 'small' is violated");
            assertThat(Objects.requireNonNull(finding.culprit()).text()).isEqualTo("add 6");
        });
    }

    @Test
    void namesTheCallThatBreaksAnOutputInvariant() throws Exception {
        RecordedRun run = RecordedRun.usual();
        run.kit = kit -> kit.outputInvariant(
                "the second client gets small sums",
                (machine, output) -> output.sender().clientId() != 2
                        || ByteBuffer.wrap(output.reply()).getLong() < 20);

        assertThat(run.judge("correct").findings()).singleElement().satisfies(finding -> {
            assertThat(finding.summary()).isEqualTo("the invariant 'the second client gets small sums' is violated");
            assertThat(Objects.requireNonNull(finding.culprit()).text()).isEqualTo("add 7");
        });
    }

    @Test
    void doesNotPassIfTheInvariantsSawOnlyAPartOfTheLog() throws Exception {
        RecordedRun run = RecordedRun.usual();
        run.planned = new Sums.Provider("correct", "only-in-the-kit", Sums.Throws.class);

        assertThat(run.judge("correct").findings()).map(Finding::mistake).containsExactly(Mistake.EXCEPTION);
    }

    @Test
    void showsTheApplicationsTextAsText(@TempDir Path directory) throws Exception {
        CheckReport report = new CheckReport(RecordedRun.usual().judge("differs"), 5, "dsfm check --seed 5");

        Path page = report.writeFiles(directory);

        assertThat(report.text(page))
                .containsPattern(
                        "FAILED: the variants a and b give different results\n +first wrong call +add 7\n +method +add\n")
                .contains("<b>sum 29", "dsfm check --seed 5", page.toString());
        assertThat(page)
                .content()
                .contains("&lt;b&gt;sum 29", "query sum -&gt; &lt;b&gt;sum 28", "class=\"op ok named\" id=\"call13\"")
                .doesNotContain("<b>sum");
    }
}
