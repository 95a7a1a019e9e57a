package io.dsfm.ratis.application.version;

import io.dsfm.statemachine.testkit.Recording;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the most recent inputs, and the first inputs of the log because they often set up state that later ones need.
 * Exports them as a test kit recording for reproducing a difference.
 *
 * <p>Threading: one thread.
 */
final class RecentInputs {

    private static final int FIRST_MAX = 512;
    private static final int LAST_MAX = 4_096;
    private static final long BYTES_MAX = 4 << 20;

    /** An estimate of the heap that a step needs besides its payload. */
    private static final long STEP_BYTES = 64;

    /** An executed input, with a null payload for a timer. */
    private record Step(long index, long timestampNanos, long clientId, String caller, byte @Nullable [] input) {
        long sizeBytes() {
            return STEP_BYTES + (input == null ? 0 : input.length);
        }

        /** {@code when} has the distances in index and time from the previous step. */
        String line(String when) {
            if (input == null) {
                return "timers " + when + " 1";
            }
            String payload = input.length == 0 ? "-" : HexFormat.of().formatHex(input);
            return "input " + when + " " + clientId + " " + payload + Recording.callerSuffix(caller);
        }
    }

    private final List<Step> first = new ArrayList<>();
    private final ArrayDeque<Step> last = new ArrayDeque<>();
    private long firstBytes;
    private long lastBytes;
    /** Whether execution started at the beginning of the log. */
    private final boolean isFromBeginning;

    RecentInputs(boolean isFromBeginning) {
        this.isFromBeginning = isFromBeginning;
    }

    void add(long index, long timestampNanos, long clientId, String caller, @Nullable ByteBuffer input) {
        Step step = new Step(index, timestampNanos, clientId, caller, input == null ? null : OutputParts.bytes(input));
        if (isFromBeginning && first.size() < FIRST_MAX && firstBytes < BYTES_MAX) {
            first.add(step);
            firstBytes += step.sizeBytes();
            return;
        }
        last.add(step);
        lastBytes += step.sizeBytes();
        while (last.size() > LAST_MAX || lastBytes > BYTES_MAX) {
            lastBytes -= last.remove().sizeBytes();
        }
    }

    /** Returns the recording, one line per step. */
    List<String> recording() {
        List<Step> steps = new ArrayList<>(first);
        steps.addAll(last);
        List<String> lines = new ArrayList<>();
        long index = 0;
        long nanos = steps.isEmpty() ? 0 : steps.get(0).timestampNanos;
        for (Step step : steps) {
            String when = (step.index == index ? 0 : 1) + " " + (step.timestampNanos - nanos);
            index = step.index;
            nanos = step.timestampNanos;
            lines.add(step.line(when));
        }
        return lines;
    }
}
