package io.dsfm.check.judge;

import io.dsfm.check.observed.Call;
import io.dsfm.check.project.CallText;
import io.dsfm.ratis.stored.replay.ReplayedInput;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Names what happened in a replay as the calls that clients sent. */
final class Culprits {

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
        return of(step.subject(), step.sequence());
    }

    Finding.Culprit of(Transcript.Stop stop) {
        return of(stop.subject(), stop.sequence());
    }

    Finding.Culprit of(Subject subject, long sequence) {
        if (subject instanceof Subject.Request request) {
            byte[] bytes = bytes(request.input());
            return new Finding.Culprit(
                    text.method(bytes, false), text.call(bytes, false), sequence, bySequence.get(sequence));
        } else if (subject instanceof Subject.Timer timer && timer.origin() != null) {
            byte[] origin = bytes(timer.origin());
            return new Finding.Culprit(
                    "a timer of " + text.method(origin, false),
                    "timer " + timer.id() + ", set by " + text.call(origin, false),
                    sequence,
                    null);
        } else if (subject instanceof Subject.Timer timer) {
            return new Finding.Culprit("a timer", "timer " + timer.id(), sequence, null);
        } else if (subject instanceof Subject.Query query) {
            return of(query.call());
        } else if (subject instanceof Subject.Migration migration) {
            return new Finding.Culprit("the migration", "the switch to version " + migration.version(), sequence, null);
        }
        return new Finding.Culprit("none", "none; it shows in the initial state", 0, null);
    }

    private static byte[] bytes(ReplayedInput request) {
        return Objects.requireNonNull(request.bytes());
    }

    /** Describes a replay that has hung or thrown. */
    Finding earlyEnd(Transcript.Stop stop) {
        Finding.Evidence evidence = new Finding.Evidence("in the replay", stop.description());
        return stop.cause() == Transcript.Cause.HANG
                ? Finding.of(Mistake.HANG, "a replay of the log hangs", of(stop), evidence)
                : Finding.of(Mistake.EXCEPTION, "a replay of the log ends abruptly", of(stop), evidence);
    }

    /** Returns evidence that points to another call. */
    Finding.Evidence mention(String label, Call call) {
        String line = text.call(call.request().bytes(), call.isQuery());
        return new Finding.Evidence(
                label, line + " (call " + call.number() + ", sequence " + call.sequence() + ")", call);
    }
}
