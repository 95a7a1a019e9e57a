package io.dsfm.ratis.node.calls;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import io.dsfm.ratis.wire.ServiceReply;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/** Writes a service's requests and reads its replies, because a node does not have the service library. */
final class ServiceWire {

    private static final int NAME_FIELD = 1;
    private static final int BODY_FIELD = 2;

    private ServiceWire() {}

    static byte[] request(String name, MessageLite body) {
        int sizeBytes = CodedOutputStream.computeStringSize(NAME_FIELD, name)
                + CodedOutputStream.computeMessageSize(BODY_FIELD, body);
        byte[] bytes = new byte[sizeBytes];
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        try {
            out.writeString(NAME_FIELD, name);
            out.writeMessage(BODY_FIELD, body);
        } catch (IOException e) {
            throw new UncheckedIOException("a request exceeds its computed size: name=" + name, e);
        }
        return bytes;
    }

    /** Passes on the response in {@code reply}, its rejection, or {@code failure} if there is no reply. */
    static void complete(GroupLink.Callback callback, byte @Nullable [] reply, @Nullable Throwable failure) {
        if (reply == null) {
            callback.onDone(null, failure);
            return;
        }
        ByteString response;
        try {
            response = response(reply);
        } catch (IOException e) {
            callback.onDone(null, e);
            return;
        }
        callback.onDone(response, null);
    }

    /**
     * Returns the response in a reply, without copying it.
     *
     * @throws RejectedException if the reply is a rejection
     * @throws IOException if the bytes are not a reply
     */
    private static ByteString response(byte[] reply) throws IOException {
        ServiceReply decoded = ServiceReply.decode(reply);
        if (decoded.isRejection()) {
            throw new RejectedException(decoded.code(), decoded.message());
        }
        return decoded.response();
    }
}
