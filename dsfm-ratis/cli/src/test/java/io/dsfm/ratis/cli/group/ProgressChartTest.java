package io.dsfm.ratis.cli.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.connect.NodeAddress;
import io.dsfm.ratis.cli.connect.NodeAnswer;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.Status;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ProgressChartTest {

    private static final NodeAddress ADDRESS = new NodeAddress("n1", new HostPort("127.0.0.1", 1));

    @Test
    void whoIsBehindIsFurtherLeft() {
        List<String> lines = ProgressChart.lines(List.of(
                answer("n1", 1_000, 1_000, 1_000, 1_000), answer("n10", 1_000, 999, 991, 0), answer("n3", 0, 0, 0, 0)));

        assertThat(lines)
                .containsExactly(
                        "n1   |....................................rcea| 7 results",
                        "n10  |............r................c......e..a| 7 results",
                        "n3   |............rcea........................| 7 results",
                        "a appended, e executed, c committed, r released");
    }

    private static NodeAnswer<Status> answer(String node, long appended, long executed, long committed, long released) {
        Status status = Status.newBuilder()
                .setNode(node)
                .setLastLogIndex(appended)
                .setAppliedIndex(executed)
                .setCommitIndex(committed)
                .setReleasedIndex(released)
                .setReleasedSequence(7)
                .build();
        return new NodeAnswer<>(ADDRESS, status, "", ExitCode.OK);
    }
}
