package io.dsfm.ratis.access;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.tls.Caller;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Checks the method in the envelope of a service's input or query. */
public final class MethodGuard {

    private static final int NAME_TAG = 1 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;

    private MethodGuard() {}

    /** Returns why the caller may not make this call, or null if it may. */
    public static @Nullable String denial(Caller caller, Right right, ByteBuffer call) {
        if (caller.methods() == null) {
            return null;
        }
        String method = method(call);
        if (method != null && caller.methods().test(right, method)) {
            return null;
        }
        return "the method is not permitted: method="
                + (method != null && method.matches("\\w{1,512}") ? method : "(malformed)") + ", name="
                + (caller.identity().isEmpty() ? "(anonymous)" : caller.identity())
                + "; the nodes' configuration gives methods under 'permissions'";
    }

    /** Returns the first name, or null if there is none. The service rejects an envelope with a second one. */
    private static @Nullable String method(ByteBuffer call) {
        CodedInputStream in = CodedInputStream.newInstance(call);
        try {
            while (true) {
                int tag = (int) in.readRawVarint64();
                if (tag == NAME_TAG) {
                    return in.readString();
                }
                if (WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_START_GROUP || !in.skipField(tag)) {
                    return null;
                }
            }
        } catch (IOException malformed) {
            return null;
        }
    }
}
