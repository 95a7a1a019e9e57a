package io.dsfm.ratis.raft.rpc;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Builds AppendEntries requests for one follower from the last one that Ratis built. Ratis adds every member's address
 * and commit index to each request. They only feed a metric, yet make up most of a small request, so the requests in
 * between omit them.
 *
 * <p>Threading: one thread at a time.
 */
final class RequestTemplate {

    /** How long a template is used, which bounds the age of the follower's metric. */
    static final long VALID_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The fields that are constant during a term, serialized. The call id is repeated, because a follower only echoes it. */
    private @Nullable ByteString template;

    private long builtNanos;

    /** Ratis has built this request. One for a follower that is still being added is no template: that state ends. */
    void onBuilt(AppendEntriesRequestProto request, long nowNanos) {
        builtNanos = nowNanos;
        template = request.getInitializing()
                ? null
                : AppendEntriesRequestProto.newBuilder()
                        .setServerRequest(request.getServerRequest())
                        .setLeaderTerm(request.getLeaderTerm())
                        .build()
                        .toByteString();
    }

    /** Returns the request, or null if Ratis has to build this one. */
    @Nullable
    AppendRequest tryBuild(List<LogEntryProto> entries, TermIndex previous, long commitIndex, long nowNanos) {
        if (template == null || nowNanos - builtNanos >= VALID_NANOS) {
            return null;
        }
        return new AppendRequest(template, previous, entries, commitIndex);
    }
}
