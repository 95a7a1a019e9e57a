package io.dsfm.service.testkit;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import io.dsfm.service.runtime.ServiceProvider;
import io.dsfm.service.schema.Schema;
import io.dsfm.service.wire.Envelope;

/** Encodes the calls that a test spells out. A mistake in the test throws {@link IllegalArgumentException}. */
final class Calls {

    private Calls() {}

    static MethodDescriptor method(ServiceProvider provider, String name) {
        Schema schema = provider.model();
        MethodDescriptor method = schema.method(name);
        if (method == null) {
            throw new IllegalArgumentException("unknown method: name='" + name + "', accepted: "
                    + schema.service().getMethods().stream()
                            .map(MethodDescriptor::getName)
                            .toList());
        }
        return method;
    }

    static byte[] encode(MethodDescriptor method, Message request) {
        String type = request.getDescriptorForType().getFullName();
        if (!type.equals(method.getInputType().getFullName())) {
            throw new IllegalArgumentException("wrong request type: method=" + method.getName() + ", type=" + type
                    + ", accepted: " + method.getInputType().getFullName());
        }
        return new Envelope(method.getName(), request.toByteArray()).encode();
    }

    static byte[] encode(ServiceProvider provider, MethodDescriptor method, String json) {
        String line = method.getName() + " " + json;
        return Schema.isQuery(method)
                ? provider.textFormat().parseQuery(line)
                : provider.textFormat().parseInput(line);
    }
}
