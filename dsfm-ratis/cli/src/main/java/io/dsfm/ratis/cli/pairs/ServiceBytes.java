package io.dsfm.ratis.cli.pairs;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.dsfm.ratis.proto.Calls.Outcome;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

/** A service's envelopes and replies, as in {@code service-formats.md}. The commands do not have the service library. */
final class ServiceBytes {

    private static final int NAME_FIELD = 1;
    private static final int BODY_FIELD = 2;
    private static final int CODE_FIELD = 3;
    private static final int MESSAGE_FIELD = 4;

    private ServiceBytes() {}

    /** An envelope, whose body is the outcome's response, or a reply. */
    record Parsed(String name, Outcome outcome) {

        ByteString body() {
            return outcome.getResponse();
        }
    }

    static byte[] envelope(String name, ByteString body) {
        return reply(name, Outcome.newBuilder().setResponse(body).build());
    }

    static byte[] reply(String method, Outcome outcome) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        try {
            out.writeString(NAME_FIELD, method);
            if (!outcome.getResponse().isEmpty()) {
                out.writeBytes(BODY_FIELD, outcome.getResponse());
            }
            if (outcome.getCode() != 0) {
                out.writeInt32(CODE_FIELD, outcome.getCode());
                out.writeString(MESSAGE_FIELD, outcome.getMessage());
            }
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    static Parsed parse(byte[] bytes) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(bytes);
        String name = "";
        Outcome.Builder outcome = Outcome.newBuilder();
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (WireFormat.getTagFieldNumber(tag)) {
                case NAME_FIELD -> name = in.readString();
                case BODY_FIELD -> outcome.setResponse(in.readBytes());
                case CODE_FIELD -> outcome.setCode(in.readInt32());
                case MESSAGE_FIELD -> outcome.setMessage(in.readString());
                default -> in.skipField(tag);
            }
        }
        return new Parsed(name, outcome.build());
    }
}
