package io.dsfm.ratis.raft.rpc;

import io.dsfm.ratis.peer.PeerBody;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;

/** One of Ratis's messages as a {@link PeerBody}. */
record ProtobufBody(MessageLite message) implements PeerBody {

    @Override
    public int sizeBytes() {
        return message.getSerializedSize();
    }

    @Override
    public void writeTo(ByteBuffer target) {
        CodedOutputStream out = CodedOutputStream.newInstance(target);
        try {
            message.writeTo(out);
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException("a message exceeds its declared size: bytes=" + sizeBytes(), e);
        }
    }
}
