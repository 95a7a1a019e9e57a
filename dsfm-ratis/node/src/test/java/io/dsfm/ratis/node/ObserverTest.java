package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.DatedAnswer;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.proto.MemberAction;
import io.dsfm.ratis.support.disk.FileTree;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members that get everything and have no vote. */
@Tag("slow")
@Timeout(180)
final class ObserverTest {

    @TempDir
    private Path directory;

    /** Each answer is compared with what had been answered when it says to be from. */
    @Test
    void anObserverAnswersQueriesAndSaysHowOldTheyMayBe() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain", "plain", "plain")
                        .observedBy("n4")
                        .start();
                GroupClient client = group.client();
                NodeClient observer =
                        NodeClient.connect(group.config("n4").self().clientAddress(), "test", TestGroup.TIMEOUT)) {
            client.submit(input("0")).get(30, TimeUnit.SECONDS);
            assertThat(group.status("n4").getRole()).isEqualTo("LISTENER");
            TestGroup.eventually("it can tell", () -> count(observer) > 0);
            long[] answeredNanos = new long[201];
            for (int i = 1; i <= 200; i++) {
                if (i == 100) {
                    // It holds back an answer that includes an entry whose commit it has not heard of.
                    TestGroup.eventually("it knows of every commit", () -> count(observer) == 100);
                    group.isolate("n4");
                } else if (i == 150) {
                    group.heal();
                }
                client.submit(input("" + i)).get(30, TimeUnit.SECONDS);
                answeredNanos[i] = System.nanoTime();
                long askedNanos = System.nanoTime();
                DatedAnswer answer = observer.query(new byte[0]).get(30, TimeUnit.SECONDS);
                long asOfNanos = askedNanos - answer.age().toNanos();
                int due = 0;
                while (due < i && answeredNanos[due + 1] - asOfNanos < 0) {
                    due++;
                }
                assertThat(ByteBuffer.wrap(answer.answer()).getLong())
                        .as("after %s, of up to %s before", i, answer.age())
                        .isGreaterThanOrEqualTo(due + 1);
                TimeUnit.MILLISECONDS.sleep(5);
            }
            TestGroup.eventually("it is up to date again", () -> count(observer) == 201);

            assertThatThrownBy(() -> group.change(MemberAction.PROMOTE_MEMBER, "n4"))
                    .hasMessageContaining("n4 is an observer")
                    .hasMessageContaining("add it again without '--observer'");
            String follower = group.othersThan(group.awaitLeader()).get(0);
            try (NodeClient other =
                    NodeClient.connect(group.config(follower).self().clientAddress(), "test", TestGroup.TIMEOUT)) {
                assertThat(other.query(new byte[0])).failsWithin(30, TimeUnit.SECONDS);
            }
        }
    }

    private static long count(NodeClient node) {
        try {
            return ByteBuffer.wrap(
                            node.query(new byte[0]).get(30, TimeUnit.SECONDS).answer())
                    .getLong();
        } catch (Exception e) {
            return -1;
        }
    }

    /** It counts for no majority, and no node waits for it. */
    @Test
    void aGroupGoesOnWithoutItsObserversAndNotWithThemAlone() throws Exception {
        try (TestGroup group = TestGroup.withTimers(directory, "plain", "plain", "plain")
                        .observedBy("n3")
                        .start();
                GroupClient client = group.client()) {
            client.submit(input("1")).get(30, TimeUnit.SECONDS);
            group.stop("n3");
            client.submit(input("2")).get(30, TimeUnit.SECONDS);
            FileTree.delete(directory.resolve("n3"));
            group.start("n3");
            client.submit(input("3")).get(30, TimeUnit.SECONDS);
            assertThat(group.digestsAt(3))
                    .as("it has received everything again")
                    .hasSize(3);

            TestGroup.eventually(
                    "the observer is ready", () -> group.status("n3").getReady());

            group.stop("n2");

            CompletableFuture<?> unanswered = client.submit(input("4"));
            TestGroup.eventually(
                    "neither is ready, and the observer knows no leader",
                    () -> !group.status("n1").getReady()
                            && !group.status("n3").getReady()
                            && group.status("n3").getMetricsOrThrow("raft.leaderKnown") == 0);
            // That has taken several election timeouts.
            assertThat(List.of("n1", "n3")).noneMatch(node -> group.node(node).isLeaderReady());
            assertThat(unanswered).as("one of two that vote").isNotDone();
        }
    }
}
