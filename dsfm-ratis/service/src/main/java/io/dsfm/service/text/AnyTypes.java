package io.dsfm.service.text;

import com.google.protobuf.Any;
import com.google.protobuf.Api;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.Empty;
import com.google.protobuf.FieldMask;
import com.google.protobuf.StringValue;
import com.google.protobuf.Struct;
import com.google.protobuf.Timestamp;
import io.dsfm.service.wire.ProtoFiles;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The types that an {@code Any} may hold: those of a service, and Protobuf's well-known types, which a handler can pack
 * without importing them.
 *
 * @param declared finds a message of the service by its full name
 */
record AnyTypes(Function<String, @Nullable Descriptor> declared) {

    /** Returns the type that an {@code Any}'s type URL names, or null if it is unknown. */
    @Nullable
    Descriptor find(String url) {
        String name = url.substring(url.lastIndexOf('/') + 1);
        Descriptor type = declared.apply(name);
        return type != null ? type : WellKnown.BY_NAME.get(name);
    }

    /** Loaded on first use, because most services have no {@code Any}. */
    private static final class WellKnown {

        static final Map<String, Descriptor> BY_NAME = ProtoFiles.messages(Stream.of(
                        Any.getDescriptor(),
                        Api.getDescriptor(),
                        Duration.getDescriptor(),
                        Empty.getDescriptor(),
                        FieldMask.getDescriptor(),
                        StringValue.getDescriptor(),
                        Struct.getDescriptor(),
                        Timestamp.getDescriptor())
                .map(Descriptor::getFile)
                .toList());
    }
}
