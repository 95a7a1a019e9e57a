package io.dsfm.ratis.raft.rpc;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.WireFormat;

/** The fields of an AppendEntries reply that a leader uses. The generated parser would allocate ten times as much. */
record AppendReply(AppendResult result, long term, long nextIndex, long matchIndex, long commitIndex) {
    static AppendReply parse(byte[] bytes) throws IOException {
        AppendResult result = AppendEntriesReplyProto.getDefaultInstance().getResult();
        long term = 0;
        long nextIndex = 0;
        long matchIndex = 0;
        long commitIndex = 0;
        CodedInputStream in = CodedInputStream.newInstance(bytes);
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_VARINT) {
                in.skipField(tag);
                continue;
            }
            long value = in.readUInt64();
            switch (WireFormat.getTagFieldNumber(tag)) {
                case AppendEntriesReplyProto.RESULT_FIELD_NUMBER -> result = AppendResult.forNumber((int) value);
                case AppendEntriesReplyProto.TERM_FIELD_NUMBER -> term = value;
                case AppendEntriesReplyProto.NEXTINDEX_FIELD_NUMBER -> nextIndex = value;
                case AppendEntriesReplyProto.MATCHINDEX_FIELD_NUMBER -> matchIndex = value;
                case AppendEntriesReplyProto.FOLLOWERCOMMIT_FIELD_NUMBER -> commitIndex = value;
                default -> {}
            }
        }
        return new AppendReply(
                result == null ? AppendResult.UNRECOGNIZED : result, term, nextIndex, matchIndex, commitIndex);
    }
}
