package io.dsfm.ratis.application.version;

import static io.dsfm.ratis.core.base.log.ReleaseLevel.LOCAL;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.ratis.core.base.key.KeyStorage;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.machine.ExecutionException;
import io.dsfm.statemachine.TextFormat;
import io.dsfm.statemachine.testkit.Recording;
import java.net.URLDecoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Shrinks a recording to the fewest inputs that reproduce a kind of difference between two versions from the initial
 * state.
 *
 * <p>Threading: one thread.
 */
public record MinimalCounterexample(ComparedVersions versions, int outputBytesMax, String kind) {

    private static final String INPUT = "input";
    private static final String DEADLINE = "deadline";
    private static final String EMPTY = "-";
    private static final String CALLER_PREFIX = "as=";

    // The places of the words in a line of a recording.
    private static final int VERB = 0;
    private static final int TIME = 2;
    private static final int TIMER_LIMIT = 3;
    private static final int CLIENT = 3;
    private static final int PAYLOAD = 4;
    private static final int CALLER = 5;

    /** Shorter than the session timeout. */
    private static final long SESSION_NANOS = 600_000_000_000L;
    /** An arbitrary start time, far from overflow. */
    private static final long START_NANOS = 1_600_000_000_000_000_000L;

    /**
     * Searches for a minimal counterexample.
     *
     * @param kind the kind of difference, as named by {@link Findings}
     * @param recording the lines of a recording whose last input showed the difference
     * @return the lines of the shrunk recording, with each input's text as a comment; empty if the difference cannot be
     *     reproduced from the initial state
     */
    public static List<String> find(
            ComparedVersions versions, int outputBytesMax, String kind, List<String> recording, Duration timeout) {
        MinimalCounterexample search = new MinimalCounterexample(versions, outputBytesMax, kind);
        Recording whole = Recording.of(recording.toArray(String[]::new));
        if (!search.isReproducedBy(whole)) {
            return List.of();
        }
        TextFormat format = versions.later().textFormat();
        return whole.smallest(search::isReproducedBy, timeout).lines().stream()
                .map(line -> withText(line, format))
                .toList();
    }

    private static String withText(String line, TextFormat format) {
        String[] words = line.split(" ", -1);
        byte[] input = input(words);
        return input == null ? line : line + " # " + OutputText.input(OutputText.view(input), format);
    }

    /** Returns the step's payload, or null if the step fires timers. */
    private static byte @Nullable [] input(String[] words) {
        if (!words[VERB].equals(INPUT)) {
            return null;
        }
        return words[PAYLOAD].equals(EMPTY) ? new byte[0] : HexFormat.of().parseHex(words[PAYLOAD]);
    }

    /** Returns the caller of an input; empty for an anonymous one. */
    private static String caller(String[] words) {
        if (words.length <= CALLER) {
            return "";
        }
        return URLDecoder.decode(words[CALLER].substring(CALLER_PREFIX.length()), UTF_8);
    }

    private boolean isReproducedBy(Recording recording) {
        try (Run run = new Run()) {
            recording.lines().forEach(line -> run.execute(line.split(" ", -1)));
            return run.found.contains(kind);
        } catch (ExecutionException e) {
            return false; // the earlier version failed on these inputs
        }
    }

    /** One execution of a recording on fresh state machines. */
    private final class Run implements AutoCloseable {

        private final List<String> found = new ArrayList<>();
        private final VersionPair pair = new VersionPair(
                versions,
                versions.earlier().create(),
                versions.later()::create,
                outputBytesMax,
                KeyStorage.HEAP,
                new Findings(versions),
                (name, steps) -> found.add(name),
                System::nanoTime);
        private final Map<Long, Long> sessions = new HashMap<>();
        private final Map<Long, Long> numbers = new HashMap<>();
        private long index;
        private long nanos = START_NANOS;

        Run() {
            pair.replica().execute(batch(new Input.ChangeOutputLimit(outputBytesMax), new byte[0]), outcome -> {});
        }

        @Override
        public void close() {
            pair.close();
        }

        /** Executes one step in the format of {@link Recording}. */
        private void execute(String[] words) {
            advance(words[TIME]);
            byte[] input = input(words);
            if (input == null) {
                int limit = Integer.parseInt(words[TIMER_LIMIT]);
                pair.execute(batch(new Input.FireTimers(limit), new byte[0]));
                return;
            }
            long client = Long.parseLong(words[CLIENT]);
            long session = sessions.computeIfAbsent(client, this::open);
            long number = numbers.merge(client, 1L, Long::sum);
            String caller = caller(words);
            Input submit = new Input.Submit(
                    client, session, number, number - 1, false, 0, input.length, LOCAL, Owner.NONE, null, caller);
            pair.execute(batch(submit, input));
        }

        private void advance(String time) {
            long step = Long.parseLong(time.replace(DEADLINE, ""));
            long before = nanos;
            long deadline = pair.replica().nextDeadlineNanos();
            if (time.startsWith(DEADLINE) && deadline != Long.MAX_VALUE) {
                nanos = Math.max(nanos, deadline);
            }
            nanos = Math.max(before, nanos + step);
            if (nanos - before >= SESSION_NANOS) {
                sessions.clear(); // they may have expired
            }
        }

        private long open(long client) {
            AtomicLong session = new AtomicLong();
            pair.replica().execute(batch(new Input.OpenSession(client, 1), new byte[0]), outcome -> {
                session.set(outcome.sessionId());
                numbers.put(client, outcome.number());
            });
            return session.get();
        }

        private InputBatch batch(Input input, byte[] bytes) {
            return InputBatch.of(1, ++index, nanos, List.of(input), bytes);
        }
    }
}
