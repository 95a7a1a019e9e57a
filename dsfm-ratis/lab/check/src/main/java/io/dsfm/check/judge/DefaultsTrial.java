package io.dsfm.check.judge;

import io.dsfm.check.judge.ChildReplay.Kind;
import io.dsfm.check.judge.ChildReplay.Value;
import io.dsfm.check.observed.JvmDefaults;
import io.dsfm.check.observed.Observations;
import io.dsfm.ratis.application.version.OutputParts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Replays the log with each node's time zone, locale and charset, and finds the one that changes a result. The nodes alone
 * could not name it. They would also miss a query that another node answers differently, since only the leader runs it.
 *
 * @param plain a replay in this JVM, which names the steps
 */
record DefaultsTrial(ChildReplay replay, Observations observed, Transcript plain, Culprits culprits) {

    /** Two JVMs also differ by chance, for example in the order of {@code Set.of}, so a difference must be repeatable. */
    private static final int REPEATS = 2;

    /** Defaults that differ in one setting from those before them. */
    private record Change(Mistake mistake, String setting, JvmDefaults defaults) {}

    /** The first values that differ, and their position in both replays. */
    private record Difference(int position, Value expected, Value actual) {}

    Optional<Finding> firstMistake() throws IOException, InterruptedException {
        List<JvmDefaults> all = observed.defaults();
        if (all.isEmpty()) {
            return Optional.empty();
        }
        List<Value> expected = replay.run(all.get(0));
        for (JvmDefaults other : all.subList(1, all.size())) {
            if (compare(expected, replay.run(other)).isPresent()) {
                Optional<Finding> found = isolate(all.get(0), other, expected);
                if (found.isPresent()) {
                    return found;
                }
            }
        }
        return Optional.empty();
    }

    /** Goes from one node's defaults to another's, one setting at a time. */
    private Optional<Finding> isolate(JvmDefaults from, JvmDefaults to, List<Value> expected)
            throws IOException, InterruptedException {
        List<Change> changes = List.of(
                new Change(
                        Mistake.TIME_ZONE, "time zone", new JvmDefaults(to.timeZone(), from.locale(), from.charset())),
                new Change(Mistake.LOCALE, "locale", new JvmDefaults(to.timeZone(), to.locale(), from.charset())),
                new Change(Mistake.CHARSET, "charset", to));
        JvmDefaults before = from;
        for (Change change : changes) {
            Optional<Difference> difference = compare(expected, replay.run(change.defaults()));
            if (difference.isPresent() && isRepeatable(difference.get(), before, change.defaults())) {
                return Optional.of(finding(difference.get(), before, change));
            }
            before = change.defaults();
        }
        return Optional.empty();
    }

    private boolean isRepeatable(Difference difference, JvmDefaults before, JvmDefaults after)
            throws IOException, InterruptedException {
        for (int i = 0; i < REPEATS; i++) {
            if (!gives(before, difference.position(), difference.expected())
                    || !gives(after, difference.position(), difference.actual())) {
                return false;
            }
        }
        return true;
    }

    private boolean gives(JvmDefaults defaults, int position, Value value) throws IOException, InterruptedException {
        List<Value> values = replay.run(defaults);
        return position < values.size() && values.get(position).agreesWith(value);
    }

    /** A replay that ends early has a failure where the other continues, so the lengths need no comparison. */
    private static Optional<Difference> compare(List<Value> expected, List<Value> actual) {
        return IntStream.range(0, Math.min(expected.size(), actual.size()))
                .filter(i -> !expected.get(i).agreesWith(actual.get(i)))
                .mapToObj(i -> new Difference(i, expected.get(i), actual.get(i)))
                .findFirst();
    }

    private Finding finding(Difference difference, JvmDefaults before, Change change) {
        Value value = difference.expected().kind() == Kind.FAILURE ? difference.expected() : difference.actual();
        String subject = switch (value.kind()) {
            case OUTPUT -> "an output";
            case STATE -> "the state";
            case ANSWER -> "an answer";
            case FAILURE -> "a failure";
            case SNAPSHOT -> "the snapshot";
        };
        String expected = text(difference.expected());
        String actual = text(difference.actual());
        return Finding.of(
                change.mistake(),
                subject + " of the variant " + value.variant() + " depends on the default " + change.setting(),
                culprit(value),
                new Finding.Evidence("with the defaults", before.toString()),
                new Finding.Evidence("a replay gave", expected),
                new Finding.Evidence("with the defaults", change.defaults().toString()),
                new Finding.Evidence("a replay gave", actual.equals(expected) ? Comparison.SAME_TEXT : actual));
    }

    private Finding.Culprit culprit(Value value) {
        if (value.call() > 0) {
            return culprits.of(observed.calls().get(value.call() - 1));
        }
        Transcript.Stop stop = plain.stop();
        if (stop != null && value.sequence() > plain.steps().size()) {
            return culprits.of(stop);
        }
        return plain.step(value.sequence()).map(culprits::of).orElseGet(() -> culprits.of(new Subject.Start(), 0));
    }

    private String text(Value value) {
        return switch (value.kind()) {
            case OUTPUT -> culprits.text().output(OutputParts.read(value.bytes()));
            case STATE, SNAPSHOT -> "the digest " + HexFormat.of().formatHex(value.bytes());
            case ANSWER -> culprits.text().answer(value.bytes());
            case FAILURE -> new String(value.bytes(), StandardCharsets.UTF_8);
        };
    }
}
