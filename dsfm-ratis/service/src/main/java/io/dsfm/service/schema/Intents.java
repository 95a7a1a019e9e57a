package io.dsfm.service.schema;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import io.dsfm.service.Rejection;
import io.dsfm.service.wire.CallMessages.Call;
import io.dsfm.service.wire.CallMessages.CallReply;
import io.dsfm.service.wire.CallMessages.Receipt;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Fields;
import io.dsfm.service.wire.Reply;
import io.dsfm.statemachine.VersionDifference;
import io.dsfm.statemachine.VersionDifference.Event;
import io.dsfm.statemachine.VersionDifference.Given;
import io.dsfm.statemachine.VersionDifference.Intent;
import io.dsfm.statemachine.VersionDifference.TimerChange;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the schemas of two versions explain a difference between their outputs. The rules are symmetric,
 * because the earlier version is the active one, which in a downgrade is the newer.
 */
public final class Intents {

    private Intents() {}

    /** Classifies a difference. One that the schemas do not explain is {@link Intent#UNINTENDED}. */
    public static Intent of(VersionDifference difference, Schema earlier, Schema later) {
        Given before = difference.earlier();
        Given after = difference.later();
        if (difference.isTimer()) {
            if (hasOwnTimers(earlier, later)
                    && !SentCalls.hasAny(before)
                    && after.events().isEmpty()
                    && after.timers().isEmpty()) {
                return Intent.INTENDED; // the later version has no handler, so it has also missed the writes
            }
        } else {
            String name = methodName(difference.input());
            if (name != null && isCommand(earlier.method(name)) != isCommand(later.method(name))) {
                return Intent.INTENDED;
            }
            if (name != null && (earlier.method(name) == null) != (later.method(name) == null)) {
                return Intent.INTENDED_AND_CONTAINED; // a query that was submitted as an input, and cannot write
            }
        }
        try {
            SharedFields shared = new SharedFields(earlier, later);
            return (difference.isTimer() || haveEqualReplies(before, after, shared))
                            && haveEqualEvents(before, after, shared)
                            && SentCalls.areEqual(before, after, shared)
                    ? ofTimers(SentCalls.timersOf(before), SentCalls.timersOf(after), earlier, later)
                    : Intent.UNINTENDED;
        } catch (Rejection | IllegalArgumentException e) {
            return Intent.UNINTENDED; // not the output of a service
        }
    }

    private static boolean haveEqualReplies(Given before, Given after, SharedFields shared) {
        Reply one = handlersReply(before);
        Reply other = handlersReply(after);
        if (!one.method().equals(other.method()) || one.code() != other.code()) {
            return false;
        }
        MethodDescriptor method = shared.earlier().method(one.method());
        if (method == null) {
            // A rejection's text may list the methods, and the founding's description does. A receipt is the protocol's
            // own.
            boolean isReceipt = one.method().equals(Call.NAME) || one.method().equals(CallReply.NAME);
            return !isReceipt || one.equals(other);
        }
        return one.message().equals(other.message())
                && shared.areEqual(method.getOutputType().getFullName(), one.response(), other.response());
    }

    /** For a call from another group, returns the reply that a client would have got. */
    private static Reply handlersReply(Given output) {
        Reply reply = Reply.decode(ByteBuffer.wrap(output.reply()));
        if (!reply.method().equals(Call.NAME)) {
            return reply;
        }
        return Objects.requireNonNullElse(
                Receipt.read(Fields.of(reply.response())).asReply(), reply);
    }

    private static boolean haveEqualEvents(Given before, Given after, SharedFields shared) {
        List<Event> ones = sharedEvents(before, shared.earlier(), shared.later());
        List<Event> others = sharedEvents(after, shared.later(), shared.earlier());
        return ones.size() == others.size()
                && IntStream.range(0, ones.size()).allMatch(i -> areEqual(ones.get(i), others.get(i), shared));
    }

    private static boolean areEqual(Event before, Event after, SharedFields shared) {
        Envelope one = envelope(before);
        Envelope other = envelope(after);
        return one.name().equals(other.name())
                && Audiences.areEqual(before, after)
                && shared.areEqual(one.name(), one.body(), other.body());
    }

    private static List<Event> sharedEvents(Given output, Schema own, Schema other) {
        return output.events().stream()
                .filter(event -> {
                    String name = envelope(event).name();
                    return own.message(name) == null || other.message(name) != null;
                })
                .toList();
    }

    private static Envelope envelope(Event event) {
        return Envelope.decode(ByteBuffer.wrap(event.bytes()));
    }

    /**
     * A timer change does not tell its message type, so a version with timer types of its own may have any additional
     * changes. They use up timer ids, which shifts all later ones. Such a difference is therefore not contained.
     */
    private static Intent ofTimers(List<TimerChange> before, List<TimerChange> after, Schema earlier, Schema later) {
        if (before.equals(after)) {
            return Intent.INTENDED_AND_CONTAINED;
        }
        boolean isExplained = hasOwnTimers(earlier, later)
                ? hasOwnTimers(later, earlier) || extendsChanges(before, after)
                : hasOwnTimers(later, earlier) && extendsChanges(after, before);
        return isExplained ? Intent.INTENDED : Intent.UNINTENDED;
    }

    /** Whether {@code more} consists of the changes in {@code fewer}, in order, and at least one other. */
    private static boolean extendsChanges(List<TimerChange> more, List<TimerChange> fewer) {
        int matched = 0;
        for (int i = 0; i < more.size() && matched < fewer.size(); i++) {
            TimerChange one = more.get(i);
            TimerChange other = fewer.get(matched);
            boolean isSame =
                    one.isScheduled() ? one.deadlineNanos() == other.deadlineNanos() : one.timerId() == other.timerId();
            matched += isSame && one.isScheduled() == other.isScheduled() ? 1 : 0;
        }
        return matched == fewer.size() && more.size() > fewer.size();
    }

    private static boolean hasOwnTimers(Schema own, Schema other) {
        List<String> others =
                other.timers().stream().map(Descriptor::getFullName).toList();
        return own.timers().stream().anyMatch(timer -> !others.contains(timer.getFullName()));
    }

    private static boolean isCommand(@Nullable MethodDescriptor method) {
        return method != null && !Schema.isQuery(method);
    }

    private static @Nullable String methodName(byte[] input) {
        try {
            Envelope envelope = Envelope.decode(ByteBuffer.wrap(input));
            return envelope.name().equals(Call.NAME)
                    ? Call.read(Fields.of(envelope.body())).item().method()
                    : envelope.name();
        } catch (Rejection e) {
            return null;
        }
    }
}
