package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfig.Arbitration;
import io.dsfm.ratis.config.NodeConfig.Dispute;
import io.dsfm.ratis.config.ProcessOptions;
import io.dsfm.ratis.node.group.membership.FollowerTracker;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** While one instance of a pair pauses, the other supplies the results and answers the queries. */
@Tag("slow")
@Timeout(300)
final class HiddenPausesTest {

    private static final long SLOW_DIGEST_NANOS = TimeUnit.MILLISECONDS.toNanos(6);
    private static final int DIGEST_INTERVAL = 4;

    @TempDir
    private Path directory;

    /** The node whose digests do not end. */
    private volatile String heldNode = "";

    private final Set<Thread> held = ConcurrentHashMap.newKeySet();

    @Test
    void aSlowDigestPausesOnlyOneOfTheLeadersInstances() throws Exception {
        try (TestGroup group = startPairs();
                GroupClient client = group.client()) {
            String leader = awaitSlowLeader(group, client);

            heldNode = leader;
            try {
                while (held.isEmpty()) {
                    client.submit(input("until a digest is due")).get(30, TimeUnit.SECONDS);
                }
                for (int i = 0; i < 16 * DIGEST_INTERVAL; i++) {
                    client.submit(input("during the digest")).get(30, TimeUnit.SECONDS);
                }
                assertThat(client.query(new byte[0]).get(30, TimeUnit.SECONDS)).isNotEmpty();
                assertThat(held).hasSize(1);
            } finally {
                heldNode = "";
            }
        }
    }

    /** Three digests of six would be no majority, and the log would record none. */
    @Test
    void bothInstancesTakeASlowDigestWhileAVoterIsDown() throws Exception {
        try (TestGroup group = startPairs();
                GroupClient client = group.client()) {
            String leader = awaitSlowLeader(group, client);
            String follower = group.othersThan(leader).get(0);
            group.stop(follower);
            FollowerTracker followers =
                    group.node(leader).parts().group().leadership().followers();
            eventually("the leader has noticed", () -> "it is not connected".equals(followers.whyNot(follower)));

            heldNode = leader;
            try {
                eventually("both are in the digest", () -> {
                    var unused = client.submit(input("until a digest is due"));
                    return held.size() == 2;
                });
            } finally {
                heldNode = "";
            }
        }
    }

    private TestGroup startPairs() throws Exception {
        var providers = Stream.of("n1", "n2", "n3").map(this::withSlowDigest).toList();
        return new TestGroup(directory, "n1+n1", "n2+n2", "n3+n3")
                .with(new StateMachineCatalog(providers))
                .with(new Arbitration("earliest", Dispute.HALT, Duration.ofMinutes(5), DIGEST_INTERVAL))
                .start();
    }

    /** Returns the leader, once it has both followers and knows that its digests are slow. */
    private static String awaitSlowLeader(TestGroup group, GroupClient client) throws Exception {
        String leader = group.awaitLeader();
        client.submit(input("first")).get();
        group.awaitCaughtUp();
        for (Instance instance : instances(group, leader)) {
            instance.execute(replica -> replica.digest() + replica.digest()).get(); // it takes two in a row
        }
        return leader;
    }

    @Test
    void staggeredInstancesStartWithDifferentGenerationSizes() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain+plain")
                        .configure(HiddenPausesTest::staggered)
                        .start();
                GroupClient client = group.client()) {
            List<Instance> pair = instances(group, group.awaitLeader());
            client.submit(input("an input")).get();
            eventually(
                    "both have executed it",
                    () -> pair.stream().allMatch(each -> each.progress().sequence() == 1));

            assertThat(options(pair.get(0))).contains("-XX:NewRatio=12");
            assertThat(options(pair.get(1))).contains("-XX:NewRatio=20");
        }
    }

    private static NodeConfig staggered(NodeConfig config) {
        return config.withInstances(Stream.of("1/2", "2/2")
                .map(place -> InstanceProfile.of("plain").in(ProcessOptions.of(ProcessOptions.STAGGER + place)))
                .toList());
    }

    /** The class path comes last, so a command line that the JDK cuts short still has the options. */
    private static String options(Instance instance) {
        return ProcessHandle.of(instance.processId())
                .flatMap(process -> process.info().commandLine())
                .orElseThrow();
    }

    private static List<Instance> instances(TestGroup group, String node) {
        return group.node(node).parts().execution().instances();
    }

    private StateMachineProvider withSlowDigest(String node) {
        return new ForwardingProvider(LedgerMachine.provider("plain")) {
            @Override
            public String variant() {
                return node;
            }

            @Override
            public StateMachine create() {
                return new ForwardingMachine(super.create()) {
                    @Override
                    public long digest() {
                        pause(node);
                        return super.digest();
                    }
                };
            }
        };
    }

    private void pause(String node) {
        long endNanos = System.nanoTime() + SLOW_DIGEST_NANOS;
        while (System.nanoTime() - endNanos < 0 || node.equals(heldNode)) {
            if (node.equals(heldNode)) {
                held.add(Thread.currentThread());
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }
}
