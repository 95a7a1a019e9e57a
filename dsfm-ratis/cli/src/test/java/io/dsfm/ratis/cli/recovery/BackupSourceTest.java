package io.dsfm.ratis.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.connect.NodeAddress;
import io.dsfm.ratis.cli.connect.NodeAnswer;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.stored.backup.BackupDownload;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BackupSourceTest {

    private static final long ALL = 50_000;

    @Test
    void isTheFollowerThatHasMost() {
        BackupSource source = BackupSource.of(
                List.of(node("n1", "LEADER", 5, ALL), follower("n2", ALL - 2), follower("n3", ALL - 1)), null);

        assertThat(source).isEqualTo(new BackupSource(address("n3"), ALL, ""));
    }

    @Test
    void isTheLeaderIfTheOthersAreFarBehindOrSilentOrOfAnotherGroup() {
        NodeAnswer<Status> leader = node("n1", "LEADER", 5, ALL);
        NodeAnswer<Status> silent = new NodeAnswer<>(address("n3"), null, "refused", ExitCode.UNREACHABLE);
        NodeAnswer<Status> foreign =
                answer("n3", follower("n3", ALL).value().toBuilder().setGroupIdentity("b"));
        NodeAnswer<Status> behind = follower("n2", ALL - BackupDownload.BEHIND_MAX - 1);

        for (NodeAnswer<Status> other : List.of(silent, foreign, node("n3", "STARTING", 5, ALL))) {
            BackupSource source = BackupSource.of(List.of(leader, behind, other), null);
            assertThat(source.node()).isEqualTo(address("n1"));
            assertThat(source.notice()).startsWith("Taking the backup from the leader, n1");
        }
        assertThat(BackupSource.of(List.of(leader), null).notice()).isEmpty();
    }

    @Test
    void aFormerLeaderThatWasCutOffDoesNotTellWhatIsWanted() {
        NodeAnswer<Status> former = node("n3", "LEADER", 4, ALL + 700);

        BackupSource source = BackupSource.of(List.of(former, node("n1", "LEADER", 5, ALL), follower("n2", ALL)), null);

        assertThat(source).isEqualTo(new BackupSource(address("n2"), ALL, ""));
    }

    private static NodeAnswer<Status> follower(String id, long index) {
        return node(id, "FOLLOWER", 5, index);
    }

    private static NodeAnswer<Status> node(String id, String role, long term, long index) {
        return answer(
                id,
                Status.newBuilder()
                        .setRole(role)
                        .setTerm(term)
                        .setGroupIdentity("a")
                        .setCommitIndex(index)
                        .setReleasedIndex(index));
    }

    private static NodeAnswer<Status> answer(String id, Status.Builder status) {
        return new NodeAnswer<>(address(id), status.build(), "", ExitCode.OK);
    }

    private static NodeAddress address(String id) {
        return new NodeAddress(id, new HostPort("127.0.0.1", 7_001));
    }
}
