package io.dsfm.ratis.node.calls;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/** Writes a service's requests and reads its replies, because a node does not have the service library. */
final class ServiceWire {

    private static final int NAME_FIELD = 1;
    private static final int BODY_FIELD = 2;
    private static final int RESPONSE_TAG = 2 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final int CODE_TAG = 3 << 3 | WireFormat.WIRETYPE_VARINT;
    private static final int MESSAGE_TAG = 4 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;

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
        CodedInputStream in = UnsafeByteOperations.unsafeWrap(reply).newCodedInput();
        in.enableAliasing(true);
        ByteString response = ByteString.EMPTY;
        int code = 0;
        String message = "";
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag) {
                case RESPONSE_TAG -> response = in.readBytes();
                case CODE_TAG -> code = in.readInt32();
                case MESSAGE_TAG -> message = in.readString();
                default -> in.skipField(tag);
            }
        }
        if (code != 0) {
            throw new RejectedException(code, message);
        }
        return response;
    }
}
