package io.dsfm.ratis.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import java.io.IOException;

/**
 * A service's reply, for nodes and clients, which do not have the service library.
 *
 * @param code the rejection's code; 0 for a response
 * @param message the rejection's message
 */
public record ServiceReply(ByteString response, int code, String message) {

    private static final int RESPONSE_TAG = 2 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final int CODE_TAG = 3 << 3 | WireFormat.WIRETYPE_VARINT;
    private static final int MESSAGE_TAG = 4 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;

    /**
     * Decodes a reply. The response is not copied, so the bytes must not change.
     *
     * @throws IOException if the bytes are not a reply
     */
    public static ServiceReply decode(byte[] reply) throws IOException {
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
        return new ServiceReply(response, code, message);
    }

    public boolean isRejection() {
        return code != 0;
    }
}
