package io.dsfm.ratis.raft.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.EntryId;
import java.lang.reflect.Proxy;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Test;

/** What a leader's entries may replace in a log whose entries 0 to 5 are of term 1. */
final class TruncationGuardTest {

    private static final long LAST_INDEX = 5;

    private TruncationGuard past = new TruncationGuard(0);
    private long committedIndex = RaftLog.INVALID_LOG_INDEX;

    /** Two nodes that are elected one after the other when a group starts have each appended an entry 0. */
    @Test
    void theFirstEntryOfANewGroupMayBeReplaced() {
        assertThat(past.findTruncated(List.of(entry(2, 0), entry(2, 1)), log())).isNull();
    }

    @Test
    void whatIsCommittedMayNotBeReplaced() {
        committedIndex = 0;
        assertThat(past.findTruncated(List.of(entry(2, 0)), log())).isEqualTo(new EntryId(1, 0));

        committedIndex = 3;
        assertThat(past.findTruncated(List.of(entry(1, 3), entry(2, 4)), log())).isNull();
        assertThat(past.findTruncated(List.of(entry(1, 2), entry(2, 3)), log())).isEqualTo(new EntryId(1, 3));
    }

    @Test
    void whatWasReleasedBeforeTheStartMayNotBeReplaced() {
        past = new TruncationGuard(4);

        assertThat(past.findTruncated(List.of(entry(2, 4)), log())).isEqualTo(new EntryId(1, 4));
        assertThat(past.findTruncated(List.of(entry(2, 5)), log())).isNull();
    }

    private static LogEntryProto entry(long term, long index) {
        return LogEntryProto.newBuilder().setTerm(term).setIndex(index).build();
    }

    private RaftLog log() {
        return (RaftLog) Proxy.newProxyInstance(
                RaftLog.class.getClassLoader(), new Class<?>[] {RaftLog.class}, (self, method, arguments) -> {
                    switch (method.getName()) {
                        case "getLastCommittedIndex" -> {
                            return committedIndex;
                        }
                        case "getTermIndex" -> {
                            long index = (Long) arguments[0];
                            return index <= LAST_INDEX ? TermIndex.valueOf(1, index) : null;
                        }
                        default -> throw new UnsupportedOperationException(method.toString());
                    }
                });
    }
}
