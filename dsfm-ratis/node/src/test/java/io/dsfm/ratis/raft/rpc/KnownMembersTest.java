package io.dsfm.ratis.raft.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageImpl;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower that has appended a configuration, but not applied it, must still know it after a snapshot and a restart. */
final class KnownMembersTest {

    private static final long TERM = 3;
    private static final LogEntryProto MEMBERS = LogEntryProto.newBuilder()
            .setIndex(50)
            .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                    .addPeers(RaftPeer.newBuilder().setId("n1").build().getRaftPeerProto()))
            .build();

    @Test
    void theLastChunkFromTheCurrentLeaderStoresThem(@TempDir Path directory) throws IOException {
        try (RaftStorageImpl storage = (RaftStorageImpl) RaftStorage.newBuilder()
                .setDirectory(directory.toFile())
                .setOption(RaftStorage.StartupOption.FORMAT)
                .setStorageFreeSpaceMin(SizeInBytes.valueOf(0))
                .build()) {
            storage.initialize();
            RaftServer.Division follower = fake(
                    RaftServer.Division.class,
                    Map.of(
                            "getRaftStorage", storage,
                            "getRaftConf", LogProtoUtils.toRaftConfiguration(MEMBERS),
                            "getInfo", fake(DivisionInfo.class, Map.of("getCurrentTerm", TERM)),
                            "getRaftLog",
                                    fake(RaftLog.class, Map.of("getLastCommittedIndex", 49L, "contains", false))));

            assertThat(SnapshotMembers.screen(lastChunk(TERM - 1), follower).hasLastRaftConfigurationLogEntryProto())
                    .isFalse();
            assertThat(storage.readRaftConfiguration()).isNull();

            assertThat(SnapshotMembers.screen(lastChunk(TERM), follower).hasLastRaftConfigurationLogEntryProto())
                    .isFalse();
            assertThat(storage.readRaftConfiguration()).isEqualTo(follower.getRaftConf());
        }
    }

    private static InstallSnapshotRequestProto lastChunk(long leaderTerm) {
        return InstallSnapshotRequestProto.newBuilder()
                .setLeaderTerm(leaderTerm)
                .setLastRaftConfigurationLogEntryProto(MEMBERS)
                .setSnapshotChunk(InstallSnapshotRequestProto.SnapshotChunkProto.newBuilder()
                        .setTermIndex(TermIndex.valueOf(leaderTerm, 1_000).toProto())
                        .setDone(true))
                .build();
    }

    private static <T> T fake(Class<T> type, Map<String, Object> results) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> results.get(method.getName())));
    }
}
