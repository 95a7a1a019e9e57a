package io.dsfm.service.testkit;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import io.dsfm.service.runtime.ServiceProvider;
import io.dsfm.service.schema.Schema;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.GeneratedTypes;

/** Encodes the calls that a test spells out. A mistake in the test throws {@link IllegalArgumentException}. */
final class Calls {

    private Calls() {}

    static byte[] encode(MethodDescriptor method, Message request) {
        GeneratedTypes.requireType(method.getInputType(), request, "request", method.getName());
        return new Envelope(method.getName(), request.toByteArray()).encode();
    }

    static byte[] encode(ServiceProvider provider, MethodDescriptor method, String json) {
        String line = method.getName() + " " + json;
        return Schema.isQuery(method)
                ? provider.textFormat().parseQuery(line)
                : provider.textFormat().parseInput(line);
    }
}
