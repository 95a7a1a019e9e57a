package io.dsfm.service.testkit;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.dsfm.service.wire.GeneratedTypes;

/**
 * A call that a handler has sent, and whose reply has not been handled.
 *
 * @param request the encoded request
 * @param isExecuted whether the receiver has executed the call, so that only its reply is outstanding
 */
public record PendingCall(String from, String to, String method, ByteString request, boolean isExecuted) {

    /** Decodes the request. */
    public <R extends Message> R request(Class<R> type) {
        return GeneratedTypes.parse(GeneratedTypes.prototype(type), request.toByteArray());
    }
}
