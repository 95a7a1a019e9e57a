package io.dsfm.statemachine.testkit;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * A list of steps to run on the variants. A {@link TestKitFailure} holds its minimal counterexample as a recording. You can
 * also write one by hand, or build one from inputs recorded elsewhere.
 *
 * <p>The text form is UTF-8, with one step per line. Bytes are hexadecimal, or {@code -} if empty. A {@code #} starts a
 * comment, and empty lines are ignored.
 *
 * <pre>{@code
 * input 00ff                   an input from client 1, in a new entry, one microsecond after the previous entry
 * input 1 2500 7 00ff          advance by one index and 2500 ns, then an input from client 7; 0 0 stays in the entry
 * input 1 deadline-1 7 00ff    an input one nanosecond before the next timer deadline
 * timers 1 deadline+0 64       advance to the next deadline, and fire up to 64 timers
 * query 01                     a query
 * snapshot fresh 100           restore a snapshot into a new instance of each variant, and compare these instances
 *                              for 100 entries; `used` instead of `fresh` restores into instances that have state
 * mark ladder                  mark a rollback point in the variant ladder
 * try ladder input 1 1 7 00ff  an input or timer step that only this variant executes, speculatively
 * revert ladder 0              roll back to the newest speculative mark; 1 is the mark before it, and so on
 * rewind ladder                roll back to the oldest non-speculative mark, and execute the later entries again
 * forget ladder                drop all marks except the newest
 * }</pre>
 *
 * <p>An input line may end in {@code cut}, {@code padded}, {@code flipped} or {@code random}, naming its mutation.
 * The last word of an input or query may name its caller, URL-encoded, as in {@code as=token%3Aann}.
 *
 * <p>Threading: immutable.
 *
 * <p>Failure: malformed text throws {@link IllegalArgumentException}, which names the line and the accepted syntax.
 */
public final class Recording {

    private final List<Step> steps;

    Recording(List<Step> steps) {
        this.steps = List.copyOf(steps);
    }

    /** Parses a recording from lines of text. */
    public static Recording of(String... lines) {
        return parse(Arrays.asList(lines));
    }

    /** Creates a recording that consists only of inputs, one per log entry. */
    public static Recording ofInputs(Iterable<byte[]> inputs) {
        List<Step> steps = new ArrayList<>();
        for (byte[] input : inputs) {
            steps.add(new Step.Input(Step.When.NEXT, 1, input.clone(), Mutation.NONE));
        }
        return new Recording(steps);
    }

    /** Reads a recording from a file. */
    public static Recording read(Path file) throws IOException {
        return parse(Files.readAllLines(file, StandardCharsets.UTF_8));
    }

    /** Writes the recording in the format that {@link #read} accepts. */
    public void write(Path file) throws IOException {
        Files.write(file, lines(), StandardCharsets.UTF_8);
    }

    private static Recording parse(List<String> lines) {
        return new Recording(
                lines.stream().filter(StepText::isStep).map(StepText::parse).toList());
    }

    /** The text form, with one line per step. */
    public List<String> lines() {
        return steps.stream().map(StepText::format).toList();
    }

    /** Returns the suffix that names the caller in the line of an input or query; empty for an anonymous one. */
    public static String callerSuffix(String caller) {
        return caller.isEmpty() ? "" : " " + StepText.CALLER + URLEncoder.encode(caller, StandardCharsets.UTF_8);
    }

    /** The number of steps. */
    public int size() {
        return steps.size();
    }

    /**
     * Returns the inputs, with their client ids and time steps, as a source. The kit then adds its own snapshots, marks
     * and timers between them.
     */
    public InputSource source() {
        return new RecordedSource(steps);
    }

    /**
     * Shrinks this recording to a minimal counterexample, as the kit does with its own failures.
     *
     * @param stillFails whether a recording still reproduces the failure; called many times
     * @param timeout how long to search before returning the smallest recording found so far
     */
    public Recording smallest(Predicate<Recording> stillFails, Duration timeout) {
        Shrinker shrinker = new Shrinker(
                candidate -> stillFails.test(new Recording(candidate)) ? candidate.size() - 1 : Shrinker.NO_FAILURE,
                Long.MAX_VALUE,
                timeout.toNanos());
        return new Recording(shrinker.shrink(steps));
    }

    List<Step> steps() {
        return steps;
    }

    /** Generates the inputs of a recording, and then stops. */
    private static final class RecordedSource implements InputSource {

        private final List<Step> steps;
        private int next;
        private Step.Input given = new Step.Input(Step.When.NEXT, 1, new byte[0], Mutation.NONE);

        RecordedSource(List<Step> steps) {
            this.steps = steps;
        }

        @Override
        public byte[] next(SeededRandom random) {
            while (next < steps.size()) {
                if (steps.get(next++) instanceof Step.Input input) {
                    given = input;
                    return input.bytes();
                }
            }
            return null;
        }

        @Override
        public long clientId(SeededRandom random) {
            return given.clientId();
        }

        @Override
        public String caller(SeededRandom random) {
            return given.caller();
        }

        @Override
        public long stepNanos(SeededRandom random) {
            return Math.max(0, given.when().nanos());
        }

        /** Recorded times are kept, unless they are relative to timer deadlines, which are not known here. */
        @Override
        public boolean keepsTime() {
            List<Step.When> times = steps.stream()
                    .filter(Step.Logged.class::isInstance)
                    .map(step -> ((Step.Logged) step).when())
                    .toList();
            return times.stream().noneMatch(Step.When::toDeadline)
                    && times.stream().anyMatch(when -> !when.equals(Step.When.NEXT));
        }
    }
}
