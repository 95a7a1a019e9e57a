package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.TextFormat;
import io.dsfm.statemachine.testkit.Step.When;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Runs two variants side by side for example-based tests, without a node. After every input, it checks that both produced the
 * same output and have the same digest. To test a single variant, pass its provider twice.
 *
 * <pre>{@code
 * TwoVariants counter = new TwoVariants(new LongCounterProvider(), new BigCounterProvider());
 * assertEquals(List.of("value 5", "changed to 5"), counter.input("add 5"));
 * }</pre>
 *
 * <p>Text is parsed and formatted by the first provider's {@link TextFormat}. Log time starts at {@link InputSource#START_NANOS}
 * and advances only in {@link #passMillis}.
 *
 * <p>All events are returned, whoever may see them. An event with an audience ends in {@code -> everybody},
 * {@code -> followers}, or its recipients, as in {@code -> [#7,token:ann]}.
 *
 * <p>Threading: one thread.
 *
 * <p>Failure: every method throws {@link AssertionError} if the variants disagree, or if one throws or breaks the contract.
 */
public final class TwoVariants implements AutoCloseable {

    private static final long CLIENT_ID = 7;
    private static final When NOW = new When(1, false, 0);

    private final TextFormat text;
    private final LogRunner log = new LogRunner(LogRunner.NO_REJECTIONS);
    private final List<TestOutput> outputs = new ArrayList<>();
    private List<TestInstance> instances;
    private String caller = "";
    private long clientId = CLIENT_ID;

    /** Creates one instance of each variant, in its initial state. */
    public TwoVariants(StateMachineProvider first, StateMachineProvider second) {
        text = first.textFormat();
        instances = checked("creation", () -> List.of(instance(first), instance(second)));
    }

    /** Sets the sender of later inputs and queries. The default is client 7, with the empty name of an anonymous caller. */
    public TwoVariants sender(String newCaller, long newClientId) {
        caller = Objects.requireNonNull(newCaller, "newCaller");
        clientId = newClientId;
        return this;
    }

    /** Returns the output of the last {@link #input}, or one output for each timer of the last {@link #passMillis}. */
    public List<TestOutput> lastOutputs() {
        return List.copyOf(outputs);
    }

    /** Executes an input given as text, and returns the reply followed by the events. */
    public List<String> input(String line) {
        return input(text.parseInput(line));
    }

    /** Executes an input given as bytes, and returns the reply followed by the events. */
    public List<String> input(byte[] bytes) {
        byte[] input = bytes.clone(); // it may be a scratch buffer that the variants use too
        outputs.clear();
        execute(
                "input " + instances.get(0).text().input(input),
                new Step.Input(NOW, clientId, input, Mutation.NONE, caller));
        List<String> lines = new ArrayList<>();
        lines.add(text.formatReply(ByteBuffer.wrap(instances.get(0).output().replyBytes())));
        collect(input, lines);
        return lines;
    }

    /** Advances log time by {@code millis} (0 or more), fires every timer that is then due, and returns their events. */
    public List<String> passMillis(long millis) {
        if (millis < 0) {
            throw new IllegalArgumentException("time cannot go backwards: millis=" + millis + ", accepted: 0 or more");
        }
        Position position = log.position();
        position.timestampNanos = Math.addExact(position.timestampNanos, TimeUnit.MILLISECONDS.toNanos(millis));
        List<String> lines = new ArrayList<>();
        outputs.clear();
        while (log.timers().isDue(position.timestampNanos)) {
            execute("a timer", new Step.Timers(NOW, 1));
            collect(new byte[0], lines);
        }
        return lines;
    }

    /** Runs a query given as text, and returns the answer. */
    public String query(String line) {
        Step.Query query = new Step.Query(text.parseQuery(line).clone(), caller);
        String step = "query " + line;
        byte[] first = checked(step, () -> instances.get(0).query(query));
        requireEqual(
                step,
                instances.get(0).text(),
                first,
                checked(step, () -> instances.get(1).query(query)));
        return text.formatAnswer(ByteBuffer.wrap(first));
    }

    /** Checks that both variants write the same snapshot, and replaces both instances with new ones restored from it. */
    public void exchangeSnapshots() {
        byte[] snapshot = checked("snapshot", instances.get(0)::snapshot);
        requireEqual("snapshot", SafeText.HEXADECIMAL, snapshot, checked("snapshot", instances.get(1)::snapshot));
        List<TestInstance> restored = checked(
                "restore",
                () -> instances.stream()
                        .map(instance -> restore(instance, snapshot))
                        .toList());
        close();
        instances = restored;
    }

    /** Closes the instances. This is needed only if they are {@link AutoCloseable}. */
    @Override
    public void close() {
        List<TestInstance> closing = instances;
        instances = List.of();
        closing.forEach(TestInstance::close);
    }

    private static TestInstance instance(StateMachineProvider provider) {
        return new TestInstance(new Variant(provider), 0);
    }

    private static TestInstance restore(TestInstance original, byte[] snapshot) {
        TestInstance restored = instance(original.variant().provider());
        restored.restore(snapshot);
        if (restored.digest() != original.digest()) {
            throw new AssertionError("the digest of '" + original.label() + "' changed in a restore: before="
                    + TestInstance.hex(original.digest()) + ", after=" + TestInstance.hex(restored.digest()));
        }
        return restored;
    }

    private void execute(String description, Step.Logged step) {
        checked("sequence " + (log.position().sequence + 1) + ", " + description, () -> log.run(step, instances));
    }

    /** Keeps the last output, and appends its events to {@code lines}. */
    private void collect(byte[] input, List<String> lines) {
        TestOutput output = instances.get(0).copyOutput(input);
        outputs.add(output);
        for (TestOutput.Event event : output.events()) {
            lines.add(text.formatEvent(event.type(), ByteBuffer.wrap(event.bytes())) + event.audienceSuffix());
        }
    }

    private void requireEqual(String step, SafeText format, byte[] first, byte[] second) {
        if (!Arrays.equals(first, second)) {
            List<String> sides = format.answers(
                    instances.get(0).label(), first, instances.get(1).label(), second);
            throw new AssertionError(step + ": the variants differ\n  " + String.join("\n  ", sides));
        }
    }

    private static <T> T checked(String step, Supplier<T> action) {
        try {
            return action.get();
        } catch (Mismatch e) {
            StringBuilder message = new StringBuilder(step).append(": ").append(e.getMessage());
            e.details().forEach(detail -> message.append("\n  ").append(detail));
            throw new AssertionError(message.toString(), e);
        }
    }
}
