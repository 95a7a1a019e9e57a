package io.dsfm.ratis.faults.random;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.config.NodeConfig.Release;
import io.dsfm.ratis.faults.Journal;
import io.dsfm.ratis.stream.StreamResult;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Plants the faults that the checkers must find. */
final class ResultsTest {

    private final Plan plan = new Plan(1, Layout.SINGLE, "earliest", Release.COMMITTED, 3, Set.of(), List.of());
    private final Results results =
            new Results(new Application(plan, new Bugs(new Coverage())), (number, isStreamed, source) -> {});

    @Test
    void findsAReplyThatTheStreamContradictsUnlessItMayBeLost() {
        reply(1, 7);
        stream(1, 8);

        assertThat(results.contradiction(false).orElseThrow()).contains("two results: sequence=1");
        assertThat(results.contradiction(true)).isEmpty();
    }

    @Test
    void aRevocationExcusesOnlyTheResultsThatItTakesBack() {
        stream(1, 7);
        stream(2, 8);
        results.onRevoking(2);
        stream(2, 9);
        assertThat(results.contradiction(false)).isEmpty();

        stream(1, 9);

        assertThat(results.contradiction(false).orElseThrow()).contains("sequence=1");
    }

    @Test
    void findsAResultThatAJournalLacks() {
        reply(1, 7);
        reply(2, 8);

        assertThat(results.missingFrom(List.of(7L), 1, false)).isEmpty();
        assertThat(results.missingFrom(List.of(7L), 2, false).orElseThrow()).contains("sequence=2");
        assertThat(results.missingFrom(List.of(8L, 7L), 2, false).orElseThrow()).contains("sequence=1");
    }

    @Test
    void findsATimerThatIsLostOrFiresTwice() {
        results.events.onTimerSet(7, 1, 100);
        results.events.onTimerSet(8, 2, 200);
        LongStream.rangeClosed(1, 6).forEach(results.events::onStreamed);
        assertThat(results.events.violation()).isEmpty();

        results.events.onTimerFired(8, 6, 200);
        assertThat(results.events.violation().orElseThrow()).contains("fired=[]");

        results.events.onTimerFired(7, 4, 100);
        assertThat(results.events.violation()).isEmpty();

        results.events.onTimerFired(7, 5, 100);
        assertThat(results.events.violation().orElseThrow()).contains("did not fire once", "sequence=4", "sequence=5");
    }

    @Test
    void findsATimerThatFiresEarly() {
        results.events.onTimerSet(7, 1, 100);
        results.events.onTimerFired(7, 2, 99);

        assertThat(results.events.violation().orElseThrow()).contains("fired early");
    }

    @Test
    void findsAnEventThatAPrivateStreamSkips() {
        List.of(1L, 3L, 5L, 7L).forEach(results.events::onPrivateEvent);
        results.events.onPrivateStream(1, 3);
        assertThat(results.events.violation()).isEmpty();

        results.events.onPrivateStream(3, 7);

        assertThat(results.events.violation().orElseThrow()).contains("sequence=5");
    }

    private void reply(int sequence, long number) {
        results.onReply(new Result(1, sequence, sequence, 0, replyOf(sequence, number), List.of()), "a reply");
    }

    private void stream(int sequence, long number) {
        results.onStreamed(
                new StreamResult(
                        sequence, sequence, 0, 1, 1, number, replyOf(sequence, number), List.of(), new byte[0]),
                "a stream");
    }

    private static byte[] replyOf(int sequence, long number) {
        return new Journal.Reply(number, sequence - 1, 1).bytes();
    }
}
