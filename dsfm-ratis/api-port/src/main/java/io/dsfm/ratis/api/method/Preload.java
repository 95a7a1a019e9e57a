package io.dsfm.ratis.api.method;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import io.dsfm.service.text.JsonMessages;
import io.dsfm.service.wire.Canonical;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads the schema and the message converters, which would otherwise block the event loop during the first call. */
public final class Preload {

    private static final Logger LOG = LoggerFactory.getLogger(Preload.class);

    private Preload() {}

    /** Converts an empty request and response of every method. Nothing is sent to the group. */
    public static void run(MethodTable methods) {
        for (ServiceDescriptor service : methods.services()) {
            JsonMessages json = new JsonMessages(service.getFile());
            for (MethodDescriptor method : service.getMethods()) {
                try {
                    Descriptor input = method.getInputType();
                    Canonical.request(DynamicMessage.getDefaultInstance(input), json.parse(input, "{}", 1));
                    json.format(method.getOutputType(), new byte[0]);
                } catch (InvalidProtocolBufferException | RuntimeException e) { // such as for a required field
                    LOG.debug("cannot preload a method: method={}, {}", method.getFullName(), e.toString());
                }
            }
        }
    }
}
