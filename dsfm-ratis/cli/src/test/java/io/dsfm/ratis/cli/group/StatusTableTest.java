package io.dsfm.ratis.cli.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.connect.NodeAddress;
import io.dsfm.ratis.cli.connect.NodeAnswer;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.InstanceStatus;
import io.dsfm.ratis.proto.Leader;
import io.dsfm.ratis.proto.Status;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Help.Ansi;

final class StatusTableTest {

    private static final NodeAnswer<Status> LEADER = new NodeAnswer<>(
            new NodeAddress("n1", new HostPort("localhost", 8001)),
            Status.newBuilder()
                    .setGroup("orders")
                    .setNode("n1")
                    .setApplication("counter")
                    .setSpecificationVersion(1)
                    .setRole("LEADER")
                    .setLeaderReady(true)
                    .setTerm(3)
                    .setLeader(Leader.newBuilder().setNode("n1").setClientAddress("localhost:8001"))
                    .setCommitIndex(41)
                    .setReleasedSequence(1_000)
                    .setSnapshotIndex(-1)
                    .setDivergences(1)
                    .setLastDivergence("at sequence 7")
                    .setUptimeMillis(3_723_000)
                    .putMetrics("b", 2)
                    .putMetrics("a", 1.5)
                    .addInstances(InstanceStatus.newBuilder()
                            .setVariant("fast")
                            .setDigest(-1)
                            .setWins(10)
                            .setLeadMedianNanos(1_500)
                            .setLeadP99Nanos(20_000))
                    .build(),
            "",
            ExitCode.OK);

    private static final NodeAnswer<Status> GONE = new NodeAnswer<>(
            new NodeAddress("n2", new HostPort("localhost", 8002)), null, "connection refused", ExitCode.UNREACHABLE);

    @Test
    void showsLeaderPrioritiesOnlyIfANodeHasOne() {
        Status preferred = Status.newBuilder()
                .setNode("n3")
                .putMetrics("election.priority", 2)
                .build();
        NodeAnswer<Status> third =
                new NodeAnswer<>(new NodeAddress("n3", new HostPort("localhost", 8003)), preferred, "", ExitCode.OK);

        assertThat(StatusTable.lines(List.of(LEADER, GONE, third), Ansi.OFF)).contains("leader priorities: n1=0, n3=2");
        assertThat(StatusTable.lines(List.of(LEADER, GONE), Ansi.OFF)).noneMatch(line -> line.contains("priorities"));
    }

    @Test
    void showsDsfmVersionsOnlyIfTheyDiffer() {
        Status upgraded =
                Status.newBuilder().setNode("n3").setDsfmVersion("1.0.0").build();
        NodeAnswer<Status> third =
                new NodeAnswer<>(new NodeAddress("n3", new HostPort("localhost", 8003)), upgraded, "", ExitCode.OK);

        assertThat(StatusTable.lines(List.of(LEADER, GONE, third), Ansi.OFF))
                .contains("DSFM versions: n1 before 1.0.0, n3 1.0.0");
        assertThat(StatusTable.lines(List.of(GONE, third), Ansi.OFF)).noneMatch(line -> line.contains("DSFM versions"));
        JsonNode nodes = StatusJson.of(List.of(LEADER, third)).get("nodes");
        assertThat(nodes.get(0).has("dsfmVersion")).isFalse();
        assertThat(nodes.get(1).get("dsfmVersion").textValue()).isEqualTo("1.0.0");
    }

    @Test
    void showsTheLeadersPairsOnlyIfItHasAny() {
        Status calling = LEADER.value().toBuilder()
                .putMetrics("calls.pending.bank-1", 12)
                .putMetrics("calls.pendingBytes.bank-1", 600)
                .putMetrics("calls.oldestMillis.bank-1", 61_500)
                .putMetrics("calls.stopped.bank-1", 1)
                .putMetrics("calls.pending.eu.audit", 0)
                .putMetrics("calls.unresolved.eu.audit", 2)
                .build();
        NodeAnswer<Status> leader = new NodeAnswer<>(LEADER.address(), calling, "", ExitCode.OK);

        assertThat(StatusTable.lines(List.of(leader, GONE), Ansi.OFF))
                .containsSequence(
                        "PEER      CALLS    PENDING  OLDEST  UNRESOLVED",
                        "bank-1    stopped       12   61.5s           0",
                        "eu.audit  running        0       -           2");
        assertThat(StatusTable.lines(List.of(LEADER, GONE), Ansi.OFF)).noneMatch(line -> line.contains("PEER"));
    }

    @Test
    void showsEachNodeAndInstanceAndNamesWhatIsWrong() {
        List<String> lines = StatusTable.lines(List.of(LEADER, GONE), Ansi.OFF);

        assertThat(lines.get(0)).isEqualTo("group orders, application counter, specification version 1");
        assertThat(lines.get(1)).startsWith("NODE  ADDRESS         ROLE           TERM  LEADER");
        assertThat(lines.get(2))
                .startsWith("n1    localhost:8001  leader, ready     3  n1")
                .endsWith("1h2m");
        assertThat(lines.get(3)).startsWith("n2    localhost:8002  unreachable ");
        assertThat(lines).anyMatch(line -> line.contains("ffffffffffffffff") && line.contains("1.5us"));
        assertThat(lines)
                .contains(
                        "n1 at localhost:8001 saw 1 divergence: at sequence 7",
                        "n2 at localhost:8002 cannot be reached: connection refused");
    }

    @Test
    void namesWhatIsWrongWithSnapshots() {
        Status sick = LEADER.value().toBuilder()
                .setSnapshotTrouble("the snapshot for n3: no space left")
                .build();

        assertThat(StatusTable.lines(List.of(new NodeAnswer<>(LEADER.address(), sick, "", ExitCode.OK)), Ansi.OFF))
                .contains("n1 at localhost:8001 has a snapshot problem: the snapshot for n3: no space left");
    }

    @Test
    void aNodeIsHealthyAsLongAsOneInstanceCanBeReliedOn() throws CommandException {
        InstanceStatus.Builder instance = InstanceStatus.newBuilder().setVariant("fast");
        Status one = Status.newBuilder()
                .setNode("n1")
                .addInstances(instance.setState("stopped"))
                .addInstances(instance.setState("trusted"))
                .build();
        StatusCommand.requireHealth(one);
        StatusCommand.requireHealth(LEADER.value()); // of a version that does not tell

        Status none = one.toBuilder().removeInstances(1).build();
        assertThatThrownBy(() -> StatusCommand.requireHealth(none))
                .isInstanceOfSatisfying(
                        CommandException.class,
                        sick -> assertThat(sick.exitCode()).isEqualTo(ExitCode.FAILED))
                .hasMessageContaining("node=n1, fast is stopped");
    }

    @Test
    void showsNoIndexWhereThereIsNone() {
        Status empty = LEADER.value().toBuilder()
                .setLastLogIndex(-1)
                .setSnapshotIndex(-1)
                .build();

        String line = StatusTable.lines(List.of(new NodeAnswer<>(LEADER.address(), empty, "", ExitCode.OK)), Ansi.OFF)
                .get(2);

        assertThat(line).contains(" - ").doesNotContain("-1");
    }

    @Test
    void coloursOnlyWhenAsked() {
        assertThat(StatusTable.lines(List.of(LEADER, GONE), Ansi.ON)).anyMatch(line -> line.contains("\u001b["));
        assertThat(StatusTable.lines(List.of(LEADER, GONE), Ansi.OFF)).noneMatch(line -> line.contains("\u001b["));
    }

    @Test
    void jsonHasEverything() {
        JsonNode nodes = StatusJson.of(List.of(LEADER, GONE)).get("nodes");

        assertThat(nodes.get(0).get("reachable").booleanValue()).isTrue();
        assertThat(nodes.get(0).get("term").longValue()).isEqualTo(3);
        assertThat(nodes.get(0).get("snapshotIndex").longValue()).isEqualTo(-1);
        assertThat(nodes.get(0).get("instances").get(0).get("digest").textValue())
                .isEqualTo("ffffffffffffffff");
        assertThat(nodes.get(0).get("metrics").toString()).isEqualTo("{\"a\":1.5,\"b\":2.0}");
        assertThat(nodes.get(1).get("reachable").booleanValue()).isFalse();
        assertThat(nodes.get(1).get("reason").textValue()).isEqualTo("connection refused");
    }
}
