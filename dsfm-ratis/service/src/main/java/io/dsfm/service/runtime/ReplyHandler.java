package io.dsfm.service.runtime;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.dsfm.service.Code;
import io.dsfm.service.Context;
import io.dsfm.service.Outcome;
import io.dsfm.service.wire.CallMessages.EncodedOutcome;
import io.dsfm.service.wire.Canonical;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodType;

/**
 * The method that handles the outcomes of the calls with one type of request.
 *
 * @param name its name in metrics and messages
 * @param request the default instance of the request
 * @param response the default instance of the response
 * @param method has the type {@link #TYPE}
 */
record ReplyHandler(String name, Message request, Message response, MethodHandle method) {

    static final MethodType TYPE =
            MethodType.methodType(void.class, Object.class, Message.class, Outcome.class, Context.class);

    Message parseRequest(byte[] bytes) throws InvalidProtocolBufferException {
        return Canonical.parseStored(request, bytes);
    }

    /** The response may come from another service, so it is checked like a client's request. */
    Outcome<Message> parseOutcome(EncodedOutcome outcome) {
        Code code = outcome.code();
        return code == null
                ? Outcome.ok(Canonical.parseRequest(response, outcome.response()))
                : Outcome.rejected(code, outcome.message());
    }

    void call(Object service, Message sent, Outcome<Message> outcome, Context context) throws Throwable {
        method.invokeExact(service, sent, outcome, context);
    }
}
