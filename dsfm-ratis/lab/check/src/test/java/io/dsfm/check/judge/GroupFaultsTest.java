package io.dsfm.check.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.check.observed.Call;
import io.dsfm.check.observed.Observations;
import io.dsfm.service.wire.Envelope;
import io.dsfm.statemachine.VersionDifference.Event;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** With a correct application, the judge finds each way in which a group could betray its clients, and nothing else. */
final class GroupFaultsTest {

    private final RecordedRun run = new RecordedRun();

    @Test
    void findsALostInput() throws Exception {
        run.add(0, 1);
        run.sent(0, 2, new Call.Acknowledged(2, 2, Sums.bytes(3), List.of()));

        assertFinds("an acknowledged call is not in the log", 2);
    }

    @Test
    void findsAnInputThatWasReplacedByAnother() throws Exception {
        run.sent(0, 2, run.log(0, 1));

        assertFinds("an acknowledged call is not in the log", 1);
    }

    @Test
    void findsAWrongReply() throws Exception {
        Call.Acknowledged result = run.log(0, 1);
        run.sent(0, 1, new Call.Acknowledged(1, 1, result.reply(), List.of(new Event(1, new byte[0]))));

        assertFinds("a reply differs from the replay", 1);
    }

    @Test
    void expectsExactlyTheEventsThatTheSenderMaySee() throws Exception {
        List<Event> events = IntStream.of(1, 2, 3)
                .mapToObj(type -> new Event(type, new byte[0]))
                .toList();
        run.sent(0, 1, new Call.Acknowledged(1, 1, run.log(0, 1).reply(), events.subList(0, 2)));
        assertThat(run.judge("audiences").findings()).isEmpty();

        run.sent(0, 1, new Call.Acknowledged(2, 2, run.log(0, 1).reply(), events));
        assertThat(run.judge("audiences").findings().get(0).summary()).contains("a reply differs");
    }

    @Test
    void findsAWrongSequence() throws Exception {
        run.sent(0, 1, new Call.Acknowledged(1, 2, run.log(0, 1).reply(), List.of()));

        assertFinds("another sequence", 1);
    }

    @Test
    void findsAnInputThatWasExecutedAgainUnderANewNumber() throws Exception {
        run.add(0, 1);
        run.log(0, 1);

        assertThat(run.judge("correct").findings().get(0).summary()).contains("more often than it was sent");
    }

    @Test
    void acceptsTheInputsWithWhichTheLeaderDeliversCalls() throws Exception {
        run.add(0, 1);
        run.log(1, new Envelope("$Reply", new byte[0]).encode()); // eight bytes, like every input of the sums

        assertPasses();
    }

    @Test
    void findsARefusedInputInTheLog() throws Exception {
        run.log(0, 1);
        run.sent(0, 1, new Call.Refused("busy"));

        assertThat(run.judge("correct").findings().get(0).summary()).contains("a call that was refused");
    }

    @Test
    void acceptsAnInputWithoutAReplyInTheLogOrNot() throws Exception {
        run.log(0, 1);
        run.sent(0, 1, new Call.Unknown("closed"));
        run.sent(0, 1, new Call.Unknown("closed"));
        run.add(1, 2);

        assertPasses();
    }

    @Test
    void findsAnOrderAgainstRealTime() throws Exception {
        Call.Acknowledged first = run.log(0, 1);
        run.add(1, 2);
        run.sent(0, 1, first);

        assertFinds("executed after one that began only after its reply", 1);
    }

    @Test
    void acceptsEitherOrderOfConcurrentInputs() throws Exception {
        Call.Acknowledged first = run.log(0, 1);
        run.add(1, 2);
        run.endsLast();
        run.sent(0, 1, first);

        assertPasses();
    }

    @Test
    void findsOneClientsConcurrentInputsOutOfOrder() throws Exception {
        Call.Acknowledged first = run.log(0, 1);
        run.add(0, 2);
        run.endsLast();
        run.sent(0, 1, first);

        assertFinds("not executed in the order in which it sent them", 1);
    }

    @Test
    void findsAStaleRead() throws Exception {
        run.add(0, 1);
        run.add(0, 2);
        run.query(1);
        run.add(0, 4);

        assertFinds("stale read: a query missed a call", 3);
    }

    @Test
    void findsAReadFromTheFuture() throws Exception {
        run.add(0, 1);
        run.query(3);
        run.add(0, 2);

        assertFinds("fits no state", 2);
    }

    @Test
    void acceptsBothAnswersDuringAnInput() throws Exception {
        run.add(1, 1);
        run.endsLast();
        run.query(0);
        run.query(1);
        run.query(1);

        assertPasses();
    }

    @Test
    void findsReadsThatGoBackDuringAnInput() throws Exception {
        run.add(1, 1);
        run.endsLast();
        run.query(1);
        run.query(0);

        assertFinds("stale read: a query saw an older state", 3);
    }

    @Test
    void acceptsConcurrentReadsInEitherOrder() throws Exception {
        run.add(1, 1);
        run.endsLast();
        run.query(1);
        run.endsLast();
        run.query(0);

        assertPasses();
    }

    @Test
    void acceptsAnAnswerThatOnlyALaterStateRepeats() throws Exception {
        run.add(0, 1);
        run.endsLast();
        run.add(1, -1);
        run.endsLast();
        run.query(1);
        run.query(0);

        assertPasses();
    }

    @Test
    void findsAnInstanceWithAnotherState() throws Exception {
        run.add(0, 1);
        run.instances.add(new Observations.InstanceState("b on n2", 1, 42));

        assertThat(run.judge("correct").findings().get(0).summary()).contains("the state of b on n2 differs");
    }

    @Test
    void failsOnANodesProblemThatNoReplayExplains() throws Exception {
        run.add(0, 1);
        run.problems.add(
                new Observations.Problem(Observations.Problem.Kind.NODE, "n1 exited with code 70", "its last words"));

        Finding finding = run.judge("correct").findings().get(0);

        assertThat(finding.mistake()).isEqualTo(Mistake.UNEXPLAINED);
        assertThat(finding.toString()).contains("n1 exited with code 70", "its last words");
    }

    @Test
    void doesNotPassARunInWhichNoInputSucceeded() throws Exception {
        run.sent(0, 1, new Call.Refused("too large"));
        run.query(0);

        assertThat(run.judge("correct").kind()).isEqualTo(Verdict.Kind.INCONCLUSIVE);
    }

    private void assertPasses() throws Exception {
        assertThat(run.judge("correct").findings()).isEmpty();
    }

    private void assertFinds(String summary, int callNumber) throws Exception {
        List<Finding> findings = run.judge("correct").findings();
        assertThat(findings).isNotEmpty();
        assertThat(findings.get(0).summary()).contains(summary);
        assertThat(findings.get(0).culprit()).extracting(Finding.Culprit::sent).isSameAs(run.calls.get(callNumber - 1));
    }
}
