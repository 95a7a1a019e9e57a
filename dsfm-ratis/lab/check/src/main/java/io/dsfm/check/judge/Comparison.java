package io.dsfm.check.judge;

import io.dsfm.ratis.application.version.OutputParts;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the first difference between two replays that should be equal.
 *
 * @param expectedLabel names the first replay in the evidence
 * @param actualLabel names the second
 */
record Comparison(String expectedLabel, String actualLabel, Culprits culprits) {

    static final String SAME_TEXT = "other bytes, which the text does not show";

    /**
     * Where two replays part.
     *
     * @param sequence the step that differs, or that a query saw
     */
    record Difference(long sequence, Finding.Culprit culprit, List<Finding.Evidence> evidence) {

        Finding as(Mistake mistake, String summary) {
            return new Finding(mistake, summary, culprit, evidence);
        }
    }

    /** Compares the answers too, as far as both replays have them. */
    Optional<Difference> first(Transcript expected, Transcript actual) {
        // On a tie the step wins, since queries and a migration come after the step with their sequence.
        return Stream.of(
                        firstStep(expected, actual),
                        firstAnswer(expected, actual),
                        switches(expected, actual),
                        stops(expected, actual))
                .flatMap(Optional::stream)
                .min(Comparator.comparingLong(Difference::sequence));
    }

    private Optional<Difference> firstStep(Transcript expected, Transcript actual) {
        for (int i = 0; i < Math.min(expected.steps().size(), actual.steps().size()); i++) {
            Transcript.Step one = expected.steps().get(i);
            Transcript.Step other = actual.steps().get(i);
            if (!Arrays.equals(one.output(), other.output())) {
                return difference(one.sequence(), culprits.of(one), output(one), output(other));
            }
            if (one.digest() != other.digest()) {
                return difference(
                        one.sequence(), culprits.of(one), output(one), "the same output, but another state digest");
            }
        }
        return Optional.empty();
    }

    private Optional<Difference> firstAnswer(Transcript expected, Transcript actual) {
        for (int i = 0; i < Math.min(expected.answers().size(), actual.answers().size()); i++) {
            Transcript.Answer one = expected.answers().get(i);
            Transcript.Answer other = actual.answers().get(i);
            if (!Arrays.equals(one.bytes(), other.bytes())) {
                return difference(one.sequence(), culprits.of(one.query()), answer(one), answer(other));
            }
        }
        return Optional.empty();
    }

    private Optional<Difference> switches(Transcript expected, Transcript actual) {
        Transcript.Switch one = expected.versionSwitch();
        Transcript.Switch other = actual.versionSwitch();
        if (one == null || other == null || one.digest() == other.digest()) {
            return Optional.empty();
        }
        Finding.Culprit migration = culprits.of(new Subject.Migration(one.version()), one.sequence());
        return difference(one.sequence(), migration, "the migrated state", "a state with another digest");
    }

    /** Two replays that end early at the same sequence do not differ, whatever their messages. */
    private Optional<Difference> stops(Transcript expected, Transcript actual) {
        Transcript.Stop one = expected.stop();
        Transcript.Stop other = actual.stop();
        long oneEnd = one == null ? Long.MAX_VALUE : one.sequence();
        long otherEnd = other == null ? Long.MAX_VALUE : other.sequence();
        if (one != null && oneEnd < otherEnd) {
            return difference(oneEnd, culprits.of(one), one.description(), outputAt(actual, oneEnd));
        }
        if (other != null && otherEnd < oneEnd) {
            return difference(otherEnd, culprits.of(other), outputAt(expected, otherEnd), other.description());
        }
        return Optional.empty();
    }

    private Optional<Difference> difference(long sequence, Finding.Culprit culprit, String one, String other) {
        List<Finding.Evidence> evidence = new ArrayList<>();
        evidence.add(new Finding.Evidence(expectedLabel, one));
        evidence.add(new Finding.Evidence(actualLabel, other.equals(one) ? SAME_TEXT : other));
        return Optional.of(new Difference(sequence, culprit, evidence));
    }

    private String outputAt(Transcript transcript, long sequence) {
        return transcript.step(sequence).map(this::output).orElse("the initial state");
    }

    private String output(Transcript.Step step) {
        return culprits.text().output(OutputParts.read(step.output(), step.sentCalls()));
    }

    private String answer(Transcript.Answer answer) {
        return answer.bytes() == null ? "an exception" : culprits.text().answer(answer.bytes());
    }
}
