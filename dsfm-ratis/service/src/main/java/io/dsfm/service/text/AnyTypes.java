package io.dsfm.service.text;

import com.google.protobuf.Descriptors.Descriptor;
import io.dsfm.service.wire.ProtoFiles;
import org.jspecify.annotations.Nullable;

/**
 * The types that an {@code Any} may hold: those of a service, and Protobuf's well-known types, which a handler can pack
 * without importing them.
 */
interface AnyTypes {

    /** Finds a message of the service by its full name. */
    @Nullable
    Descriptor declared(String name);

    /** Returns the type that an {@code Any}'s type URL names, or null if it is unknown. */
    default @Nullable Descriptor find(String url) {
        String name = url.substring(url.lastIndexOf('/') + 1);
        Descriptor type = declared(name);
        return type != null ? type : ProtoFiles.WellKnown.BY_NAME.get(name);
    }
}
