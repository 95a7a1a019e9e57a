package io.dsfm.service.testkit;

import com.google.protobuf.Descriptors.MethodDescriptor;
import io.dsfm.service.Code;
import io.dsfm.service.Rejection;
import io.dsfm.service.schema.Schema;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Reply;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.internal.CallSource;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Internal: lets {@code dsfm check} call a service of which it has only the {@linkplain StateMachineProvider#schema schema}, and
 * none of the classes. Applications must not use it.
 *
 * <p>Failure: bytes that are not the schema or the reply of a service cause an {@link IllegalArgumentException}, except in
 * {@link #isService} and {@link #isReserved}.
 */
public final class ServiceCalls {

    private ServiceCalls() {}

    /** Whether the schema is that of a service, rather than of a low-level state machine. */
    public static boolean isService(byte[] schema) {
        try {
            Schema.decode(schema);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Returns anonymous calls of all methods. */
    public static CallSource of(byte[] schema, long seed) {
        return new ServiceCallSource(Schema.decode(schema), CallGenerator.Settings.DEFAULT, seed);
    }

    /** Maps the name of each method to whether it is a query, in the order of their declaration. */
    public static Map<String, Boolean> methods(byte[] schema) {
        Map<String, Boolean> methods = new LinkedHashMap<>();
        for (MethodDescriptor method : Schema.decode(schema).service().getMethods()) {
            methods.put(method.getName(), Schema.isQuery(method));
        }
        return Collections.unmodifiableMap(methods);
    }

    /** Whether an input has one of the names that are reserved for calls between groups. Any bytes are accepted. */
    public static boolean isReserved(byte[] input) {
        try {
            return Envelope.decode(ByteBuffer.wrap(input)).name().startsWith("$");
        } catch (Rejection malformed) {
            return false;
        }
    }

    /** Whether the reply has a {@link Code}, even {@link Code#INTERNAL}. */
    public static boolean isRejection(byte[] reply) {
        return !rejectionCode(reply).isEmpty();
    }

    /** Returns the name of the reply's {@link Code}, or an empty string if the call succeeded. */
    public static String rejectionCode(byte[] reply) {
        Code code = Reply.decode(ByteBuffer.wrap(reply)).code();
        return code == null ? "" : code.name();
    }
}
