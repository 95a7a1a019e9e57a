package io.dsfm.service.text;

import com.google.protobuf.Descriptors.Descriptor;
import io.dsfm.service.wire.ProtoFiles;
import java.util.function.Function;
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
        return type != null ? type : ProtoFiles.WellKnown.BY_NAME.get(name);
    }
}
