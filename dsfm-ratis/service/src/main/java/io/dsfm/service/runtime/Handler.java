package io.dsfm.service.runtime;

import com.google.protobuf.Message;
import io.dsfm.service.Context;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodType;
import org.jspecify.annotations.Nullable;

/**
 * The method that handles an rpc or a timer.
 *
 * @param name the name of the rpc, or the full name of the timer's message
 * @param request the default instance of the method's first parameter
 * @param method has the type {@link #TYPE}
 */
record Handler(String name, Message request, boolean isQuery, MethodHandle method) {

    static final MethodType TYPE = MethodType.methodType(Message.class, Object.class, Message.class, Context.class);

    /** Returns the response, or null if the method returns nothing. */
    @Nullable
    Message call(Object service, Message message, Context context) throws Throwable {
        return (Message) method.invokeExact(service, message, context);
    }
}
