package io.dsfm.service.schema;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import io.dsfm.service.wire.CallMessages;
import io.dsfm.service.wire.Canonical;
import io.dsfm.service.wire.SentCall;
import io.dsfm.statemachine.VersionDifference.Given;
import io.dsfm.statemachine.VersionDifference.TimerChange;
import java.util.List;
import java.util.stream.IntStream;

/** Compares the calls that two versions have sent for one input. */
final class SentCalls {

    private static final long NONE = 0;

    private SentCalls() {}

    /** Returns an output's timer changes, without the fingerprint of its calls. */
    static List<TimerChange> timersOf(Given output) {
        return output.timers().stream()
                .filter(change -> !CallMessages.isFingerprint(change.timerId()))
                .toList();
    }

    static boolean hasAny(Given output) {
        return fingerprintOf(output) != NONE;
    }

    /** Whether the same calls go to the same groups in the same order, apart from fields that only one version declares. */
    static boolean areEqual(Given before, Given after, SharedFields shared) {
        if (fingerprintOf(before) == fingerprintOf(after)) {
            return true;
        }
        if (!hasAny(before) || !hasAny(after)) {
            return false;
        }
        List<SentCall> ones = SentCall.read(before.sentCalls());
        List<SentCall> others = SentCall.read(after.sentCalls());
        if (ones.isEmpty()) {
            return matchFingerprint(others, before, shared.earlier());
        }
        if (others.isEmpty()) {
            return matchFingerprint(ones, after, shared.later());
        }
        return ones.size() == others.size()
                && IntStream.range(0, ones.size()).allMatch(i -> areEqual(ones.get(i), others.get(i), shared));
    }

    private static boolean areEqual(SentCall one, SentCall other, SharedFields shared) {
        return one.group().equals(other.group())
                && one.method().equals(other.method())
                && one.type().equals(other.type())
                && shared.areEqual(one.type(), one.request(), other.request());
    }

    /** The library of version 1.0 gives only a fingerprint, so this reduces the other side's calls to the fields of its schema. */
    private static boolean matchFingerprint(List<SentCall> calls, Given output, Schema schema) {
        List<SentCall> reduced = calls.stream()
                .map(call -> new SentCall(call.group(), call.method(), call.type(), knownFields(call, schema)))
                .toList();
        return SentCall.fingerprint(reduced) == fingerprintOf(output);
    }

    private static byte[] knownFields(SentCall call, Schema schema) {
        Descriptor type = schema.message(call.type());
        if (type == null) {
            return call.request();
        }
        try {
            var parser = DiscardUnknownFieldsParser.wrap(
                    DynamicMessage.getDefaultInstance(type).getParserForType());
            return Canonical.encode(parser.parseFrom(call.request()));
        } catch (InvalidProtocolBufferException e) {
            return call.request();
        }
    }

    private static long fingerprintOf(Given output) {
        return output.timers().stream()
                .mapToLong(TimerChange::timerId)
                .filter(CallMessages::isFingerprint)
                .findFirst()
                .orElse(NONE);
    }
}
