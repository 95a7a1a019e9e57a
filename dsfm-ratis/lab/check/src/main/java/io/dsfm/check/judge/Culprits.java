package io.dsfm.check.judge;

import io.dsfm.check.observed.Call;
import io.dsfm.check.project.CallText;
import io.dsfm.ratis.stored.replay.ReplayedInput;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Names the steps of a replay as the calls that clients sent. */
final class Culprits {

    private static final String TIMER = "timer";

    private final CallText text;
    private final Map<Long, Call> bySequence = new HashMap<>();

    Culprits(CallText text, List<Call> calls) {
        this.text = text;
        calls.stream().filter(call -> call.sequence() > 0).forEach(call -> bySequence.put(call.sequence(), call));
    }

    CallText text() {
        return text;
    }

    Finding.Culprit of(Call call) {
        byte[] bytes = call.request().bytes();
        return new Finding.Culprit(
                text.method(bytes, call.isQuery()), text.call(bytes, call.isQuery()), call.sequence(), call);
    }

    Finding.Culprit of(Transcript.Step step) {
        return of(step.input(), step.sequence());
    }

    /** Returns null if the replay stopped before its first call. */
    Finding.@Nullable Culprit of(Transcript.Stop stop) {
        if (stop.query() != null) {
            return of(stop.query());
        }
        return stop.input() == null ? null : of(stop.input(), stop.sequence());
    }

    private Finding.Culprit of(ReplayedInput input, long sequence) {
        byte[] bytes = input.bytes();
        if (bytes == null) {
            return new Finding.Culprit(TIMER, "a timer", sequence, null);
        }
        return new Finding.Culprit(
                text.method(bytes, false), text.call(bytes, false), sequence, bySequence.get(sequence));
    }

    /** Describes a replay that has hung or thrown. */
    Finding earlyEnd(Transcript.Stop stop) {
        Finding.Evidence evidence = new Finding.Evidence("in the replay", stop.description());
        return stop.cause() == Transcript.Cause.HANG
                ? Finding.of(Mistake.HANG, "a replay of the log hangs", of(stop), evidence)
                : Finding.of(Mistake.EXCEPTION, "a replay of the log ends with an exception", of(stop), evidence);
    }

    /** Returns evidence that points to another call. */
    Finding.Evidence mention(String label, Call call) {
        String line = text.call(call.request().bytes(), call.isQuery());
        return new Finding.Evidence(
                label, line + " (call " + call.number() + ", sequence " + call.sequence() + ")", call);
    }
}
