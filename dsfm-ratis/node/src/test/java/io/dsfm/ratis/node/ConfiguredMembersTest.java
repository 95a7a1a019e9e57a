package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfig.Release;
import io.dsfm.ratis.proto.MemberAction;
import io.dsfm.ratis.proto.MemberRequest;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Nodes whose files name other members than their group has, or other addresses. */
@Tag("slow")
@Timeout(180)
final class ConfiguredMembersTest {

    @TempDir
    private Path directory;

    @Test
    void afterAChangeTheGroupsOwnListCountsAndANodeSaysThatItsFileDiffers() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "other", "plain").start()) {
            List<NodeConfig.Member> configured = group.config("n1").members();
            group.awaitLeader();
            group.join("n4", "other");
            group.change(MemberAction.ADD_MEMBER, "n4");
            group.promote("n4");
            TestGroup.eventually(
                    "all know it",
                    () -> List.of("n1", "n2", "n3", "n4").stream()
                            .allMatch(node -> group.voters(node).size() == 4));
            TestGroup.eventually(
                    "all have stored it",
                    () -> Stream.of("n1", "n2", "n3", "n4").allMatch(node -> hasStoredVoter(node, "n4")));

            for (String node : List.of("n1", "n2", "n3", "n4")) {
                group.stop(node);
                assertThat(Files.readString(directory.resolve(node).resolve("dsfm.properties")))
                        .as("programs that do not know of changes refuse it")
                        .contains("format-version=4\n");
            }
            for (String node : List.of("n1", "n2", "n3")) {
                group.start(node, group.config(node).withMembers(configured));
            }
            String leader = group.awaitLeader();

            assertThat(group.voters(leader)).containsExactly("n1", "n2", "n3", "n4");
            assertThat(group.status(leader).getWarningsList())
                    .anyMatch(warning -> warning.contains("configuration lists the members [n1, n2, n3]"));
            group.start("n4");
            try (GroupClient client = group.client()) {
                client.submit(input("on")).get(30, TimeUnit.SECONDS);
                assertThat(group.digestsAt(1)).hasSize(4);
            }
        }
    }

    /** Whoever keeps the files up to date does so for one that is away too. */
    @Test
    void nodesThatWereAwayDuringTheFirstChangeReturnWithWhicheverFile() throws Exception {
        try (TestGroup group = TestGroup.withTimers(directory, "plain", "plain", "plain", "plain", "plain", "plain")
                .start()) {
            List<String> away = group.othersThan(group.awaitLeader()).subList(0, 2);
            List<NodeConfig.Member> configured = group.config("n1").members();
            awaitKept(group);
            away.forEach(group::stop);
            group.join("n7", "plain");
            group.change(MemberAction.ADD_MEMBER, "n7");
            group.promote("n7");

            group.start(away.get(0), group.config(away.get(0)).withMembers(configured));
            group.start(away.get(1));

            for (String node : away) {
                TestGroup.eventually(
                        node + " knows all", () -> group.voters(node).size() == 7);
            }
            assertThat(group.status(away.get(0)).getWarningsList())
                    .anyMatch(warning -> warning.contains("configuration lists the members [n1, n2, n3, n4, n5, n6]"));
            TestGroup.eventually(
                    "the other has no warning", () -> group.status(away.get(1)).getWarningsCount() == 0);
        }
    }

    /** Else a mistake in one file would make another group of it. */
    @Test
    void aFileAloneDoesNotChangeTheMembers() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain", "plain").start()) {
            String node = group.othersThan(group.awaitLeader()).get(0);
            awaitKept(group);
            group.stop(node);

            NodeConfig config = group.config(node);
            group.start(node, config.withMembers(List.of(config.self())));

            assertThat(group.voters(node)).containsExactly("n1", "n2", "n3");
            assertThat(group.status(node).getWarningsList())
                    .anyMatch(warning -> warning.contains("change the group with 'dsfm member'"));
            try (GroupClient client = group.client()) {
                client.submit(input("on")).get(30, TimeUnit.SECONDS);
                assertThat(group.digestsAt(1)).hasSize(3);
            }
        }
    }

    /** Two are a majority by their old files, and a minority of the group that lives. */
    @Test
    void nodesThatLostTheirDisksDoNotBeginTheGroupAnewByTheirOldFiles() throws Exception {
        try (TestGroup group = TestGroup.withTimers(directory, "plain", "plain", "plain")
                        .start();
                GroupClient client = group.client()) {
            List<NodeConfig.Member> configured = group.config("n1").members();
            client.submit(input("before")).get(30, TimeUnit.SECONDS);
            for (String node : List.of("n4", "n5", "n6")) {
                group.join(node, "plain");
                group.change(MemberAction.ADD_MEMBER, node);
                group.promote(node);
            }
            group.lead("n4");
            group.change(MemberAction.REMOVE_MEMBER, "n1");
            List.of("n1", "n2", "n3").forEach(group::stop);

            for (String node : List.of("n2", "n3")) {
                FileTree.delete(directory.resolve(node));
                group.start(node, group.config(node).withMembers(configured));
            }

            long untilNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(7); // they would begin after 5
            while (System.nanoTime() < untilNanos) {
                assertThat(List.of("n2", "n3"))
                        .noneMatch(node -> group.node(node).isLeaderReady());
                TimeUnit.MILLISECONDS.sleep(50);
            }
            assertThat(group.status("n2").getWarningsList())
                    .anyMatch(warning -> warning.contains("its configuration does not list n"));
            assertThat(client.submit(input("after")).get(30, TimeUnit.SECONDS).sequence())
                    .isEqualTo(2);
        }
    }

    @Test
    @Tag("extended")
    void aMemberMovesToAnotherAddressWhileTheGroupGoesOn() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain", "plain")
                        .with(Release.COVERED)
                        .start();
                Load load = new Load(group)) {
            String moved = group.othersThan(group.awaitLeader()).get(0);
            awaitKept(group);
            HostPort before = group.config(moved).self().raftAddress();
            HostPort now = group.move(moved);
            MemberRequest request = MemberRequest.newBuilder()
                    .setAction(MemberAction.SET_MEMBER)
                    .setNode(moved)
                    .setRaftAddress(now.toString())
                    .build();
            assertThatThrownBy(() -> group.change(request))
                    .hasMessageContaining(moved + " is not at raft-address " + now + ": it is at " + before)
                    .hasMessageContaining("restart it, then repeat this command");

            group.stop(moved);
            group.start(moved);
            group.change(request);

            assertThat(load.finish()).hasSize(3);
            for (String node : List.of("n1", "n2", "n3")) {
                TestGroup.eventually(
                        node + " knows where it is",
                        () -> group.status(node).getMembersList().stream()
                                .anyMatch(member -> member.getRaftAddress().equals(now.toString())));
            }
            assertThatThrownBy(() -> group.change(request)).hasMessageContaining("already has these addresses");
            group.stop(group.awaitLeader());
            assertThat(group.awaitLeader())
                    .as("the others reach each other there")
                    .isNotNull();
        }
    }

    /** As when a machine room moves: the list of a group that has changed its members names the old addresses. */
    @Test
    void allMembersMoveAtOnceWhileTheGroupStandsStill() throws Exception {
        try (TestGroup group = TestGroup.withTimers(directory, "plain", "plain").start()) {
            group.join("n3", "plain");
            group.change(MemberAction.ADD_MEMBER, "n3");
            group.promote("n3");
            TestGroup.eventually(
                    "all know it",
                    () -> List.of("n1", "n2", "n3").stream()
                            .allMatch(node -> group.voters(node).size() == 3));
            for (String node : List.of("n1", "n2", "n3")) {
                group.stop(node);
                group.move(node);
            }

            for (String node : List.of("n1", "n2", "n3")) {
                group.start(node);
            }

            String leader = group.awaitLeader();
            assertThat(group.status(leader).getWarningsList())
                    .anyMatch(warning -> warning.contains("and the group have different addresses for [n1, n2, n3]"));
            for (String node : List.of("n1", "n2", "n3")) {
                group.change(MemberRequest.newBuilder()
                        .setAction(MemberAction.SET_MEMBER)
                        .setNode(node)
                        .setRaftAddress(group.config(node).self().raftAddress().toString())
                        .build());
            }
            assertThat(group.status(group.awaitLeader()).getWarningsList()).isEmpty();
        }
    }

    /** Until the data of all nodes tell who the members are. */
    private void awaitKept(TestGroup group) {
        TestGroup.eventually(
                "the members are written down",
                () -> Stream.concat(Stream.of(group.awaitLeader()), group.othersThan(group.awaitLeader()).stream())
                        .allMatch(node -> Files.exists(directory.resolve(node).resolve("members"))));
    }

    /** A node reports a configuration once it is in its log, but stores it only once it has committed. */
    private boolean hasStoredVoter(String node, String voter) {
        Path file = directory.resolve(node).resolve("members");
        try {
            return Files.exists(file) && Files.readString(file).contains("\nvoter " + voter + " ");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
