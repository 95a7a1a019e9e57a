package io.dsfm.service.wire;

import io.dsfm.statemachine.Digest64;
import java.util.List;

/**
 * A call that a handler has sent. An output contains only the fingerprint of its calls. Their <em>description</em> accompanies it,
 * for comparisons and reports, and is never stored.
 *
 * @param group empty for the sender's own group before it is founded
 * @param type the full name of the request's type
 */
@SuppressWarnings("ArrayRecordComponent") // The array is neither modified nor compared.
public record SentCall(String group, String method, String type, byte[] request) {

    /** Returns the timer id that stands for these calls in an output. It is part of the digests in existing logs. */
    public static long fingerprint(List<SentCall> calls) {
        long fingerprint = 0;
        for (SentCall call : calls) {
            long address = Digest64.append(call.group.hashCode(), call.method.hashCode());
            fingerprint = Digest64.append(fingerprint, Digest64.append(address, call.request, 0, call.request.length));
        }
        return CallMessages.timerIdOf(fingerprint);
    }

    public static byte[] describe(List<SentCall> calls) {
        FieldWriter out = new FieldWriter();
        for (SentCall call : calls) {
            out.element(
                    1,
                    new FieldWriter()
                            .string(1, call.group)
                            .string(2, call.method)
                            .string(3, call.type)
                            .bytes(4, call.request)
                            .toBytes());
        }
        return out.toBytes();
    }

    /** Reads a result of {@link #describe}. */
    public static List<SentCall> read(byte[] description) {
        return Fields.of(description).messages(1).stream()
                .map(in -> new SentCall(in.string(1), in.string(2), in.string(3), in.bytes(4)))
                .toList();
    }
}
