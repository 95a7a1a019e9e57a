package io.dsfm.ratis.raft.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.peer.PeerException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.junit.jupiter.api.Test;

final class ReplyBatcherTest {

    private static final AppendEntriesReplyProto REPLY = AppendEntriesReplyProto.getDefaultInstance();

    /** The replies sent, with brackets around those that share a write. */
    private final List<String> sent = new ArrayList<>();

    private final ReplyBatcher batcher = new ReplyBatcher((leader, replies) -> {
        sent.add("[");
        replies.run();
        sent.add("]");
    });
    private long flushIndex;

    @Test
    void theRepliesOfOneFsyncShareAWriteWithTheNewestFirst() {
        var appends = List.of(append(1), append(2), append(3));
        var later = append(4);

        flushIndex = 3;
        appends.forEach(append -> append.complete(REPLY));

        assertThat(sent).containsExactly("[", "3", "1", "2", "]");
        flushIndex = 4;
        later.complete(REPLY);
        assertThat(sent).endsWith("]", "4");
    }

    @Test
    void everyReplyIsSentOnceInWhateverOrderRatisCompletesThem() {
        int[][] orders = {{0, 1, 2}, {0, 2, 1}, {1, 0, 2}, {1, 2, 0}, {2, 0, 1}, {2, 1, 0}};
        flushIndex = 3;
        for (int[] order : orders) {
            sent.clear();
            var appends = List.of(append(1), append(2), append(3));
            for (int next : order) {
                appends.get(next).complete(REPLY);
            }
            assertThat(sent).containsOnlyOnce("1", "2", "3");
        }
    }

    @Test
    void anAppendThatASnapshotDroppedDelaysNoLaterReply() {
        var dropped = append(1);
        var next = append(2);

        flushIndex = 2;
        next.complete(REPLY);

        assertThat(dropped).isNotDone();
        assertThat(sent).containsExactly("2");
    }

    /** Until a truncation is on disk, the flush index says nothing about the entries that follow it. */
    @Test
    void aReplyDoesNotWaitForAnAppendThatRewindsTheLog() {
        var old = append(5);
        var rewinding = append(3);

        flushIndex = 5;
        old.complete(REPLY);

        assertThat(rewinding).isNotDone();
        assertThat(sent).containsExactly("5");
    }

    @Test
    void aFailureReleasesTheRepliesThatWaitForIt() {
        var first = append(1);
        var second = append(2);

        flushIndex = 2;
        first.complete(REPLY);
        second.completeExceptionally(new PeerException("truncated"));

        assertThat(sent).containsExactly("[", "2 failed", "1", "]");
    }

    private CompletableFuture<AppendEntriesReplyProto> append(long lastIndex) {
        CompletableFuture<AppendEntriesReplyProto> reply = new CompletableFuture<>();
        batcher.add("leader", lastIndex, () -> flushIndex, reply)
                .whenComplete((bytes, failure) -> sent.add(lastIndex + (failure == null ? "" : " failed")));
        return reply;
    }
}
