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
 * The method that handles the outcomes of the calls of one rpc.
 *
 * @param name its name in metrics and messages
 * @param javaName the name of the Java method
 * @param target the calls that it handles
 * @param request the default instance of the request
 * @param response the default instance of the response
 * @param method has the type {@link #TYPE}
 */
record ReplyHandler(
        String name, String javaName, Target target, Message request, Message response, MethodHandle method) {

    /**
     * The calls of one rpc in some groups.
     *
     * @param group a name, {@link #OWN_GROUPS} or {@link io.dsfm.service.OnReply#ANY_GROUP}
     */
    record Target(String rpc, String group, Basis basis) {}

    /** How a handler's target is known. */
    enum Basis {
        /** The annotation names an rpc that a .proto file declares. */
        DECLARED,
        /** The annotation names an rpc that no known .proto file declares, so the name may be misspelled. */
        UNVERIFIED,
        /** The annotation names no rpc. */
        IMPLIED,
        /** The annotation names no rpc, and the handler serves all groups although it cannot tell them apart. */
        IMPLIED_FOR_ANY_GROUP;

        boolean isImplied() {
            return this == IMPLIED || this == IMPLIED_FOR_ANY_GROUP;
        }
    }

    static final String OWN_GROUPS = "";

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
