package io.dsfm.ratis.embedded;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.node.NodeFailedException;
import io.dsfm.ratis.support.thread.Daemons;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import javax.management.ObjectName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class EmbeddedNodeTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final AtomicReference<Runnable> nextInput = new AtomicReference<>(() -> {});

    @TempDir
    private Path directory;

    private NodeBuilder builder(String group) {
        return member(EmbeddedNode.builder(), "n1")
                .group(group)
                .dataDirectory(directory.resolve(group + "-${node}"))
                .variants(new Tally("plain", () -> nextInput.getAndSet(() -> {}).run()));
    }

    private static NodeBuilder member(NodeBuilder builder, String node) {
        List<Integer> ports = FreePorts.find(2);
        return builder.member(node, "127.0.0.1:" + ports.get(0), "127.0.0.1:" + ports.get(1));
    }

    private static int submit(EmbeddedNode node) {
        try (GroupClient client = node.connect()) {
            return client.submit(new byte[1], TIMEOUT).join().reply()[0];
        }
    }

    private static List<Thread> threads(Predicate<Thread> filter) {
        return Thread.getAllStackTraces().keySet().stream().filter(filter).toList();
    }

    private static Set<ObjectName> ratisBeans() throws Exception {
        return ManagementFactory.getPlatformMBeanServer().queryNames(new ObjectName("Ratis:*"), null);
    }

    @Test
    void oneNodeFailsWhileAnotherServesAndNothingIsLeftBehind() throws Exception {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        Set<ObjectName> beans = ratisBeans();
        Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
        NodeBuilder red = builder("red");
        try (EmbeddedNode failing = red.start();
                EmbeddedNode serving = builder("blue").start()) {
            failing.awaitReady(TIMEOUT);
            assertThat(List.of(submit(failing), submit(serving), submit(failing)))
                    .containsExactly(1, 1, 2);
            assertThat(threads(thread -> !before.contains(thread)))
                    .extracting(Thread::getName)
                    .contains("instance-0-plain@red/n1", "release@blue/n1", "peering@red/n1")
                    .anyMatch(name -> name.startsWith("dsfm-io@blue/n1"));
            assertThat(ratisBeans()).hasSize(beans.size() + 2);

            CompletableFuture<Thread> doomed = new CompletableFuture<>();
            nextInput.set(() -> doomed.complete(Daemons.named("doomed").newThread(() -> {
                throw new AssertionError("injected");
            })));
            submit(failing);
            doomed.join().start();

            assertThatThrownBy(() -> failing.termination().get(60, SECONDS))
                    .hasCauseInstanceOf(NodeFailedException.class)
                    .hasMessageContaining("doomed@red/n1")
                    .hasRootCauseMessage("injected");
            assertThatThrownBy(() -> failing.awaitReady(TIMEOUT)).isInstanceOf(NodeFailedException.class);
            assertThat(failing.isReady()).isFalse();
            assertThat(submit(serving)).isEqualTo(2);
            try (EmbeddedNode again = red.start()) { // the failed node has released its ports and directory
                assertThat(submit(again)).isEqualTo(4);
            }
        }

        for (Thread left : threads(thread -> !before.contains(thread)
                && (!thread.isDaemon() || thread.getName().matches(".*(@|n1).*")))) {
            left.join(TIMEOUT.toMillis());
            assertThat(left.isAlive()).as(left.getName()).isFalse();
        }
        assertThat(ratisBeans()).isEqualTo(beans);
        assertThat(Thread.getDefaultUncaughtExceptionHandler()).isSameAs(handler);
    }

    @Test
    void theProgramsOwnThreadsAndInterruptsDoNotHarmTheNode() throws Exception {
        NodeBuilder builder = builder("red");
        EmbeddedNode node = builder.start();
        try (node) {
            CompletableFuture<Thread> foreign = new CompletableFuture<>();
            nextInput.set(() -> foreign.complete(new Thread(() -> {
                throw new IllegalStateException("injected in a pool that the state machine started");
            })));
            submit(node);
            foreign.join().start();
            foreign.join().join();
            assertThatThrownBy(builder("blue").dataDirectory(node.config().dataDirectory())::start)
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining("is already in use in this process");
            assertThat(submit(node)).isEqualTo(2);
            Thread.currentThread().interrupt();
        }

        assertThat(Thread.interrupted()).isTrue();
        assertThat(node.termination().get(60, SECONDS)).isNull();
        assertThatThrownBy(() -> node.awaitReady(TIMEOUT)).hasMessageContaining("has stopped");
        try (EmbeddedNode again = builder.start()) {
            assertThat(submit(again)).isEqualTo(3);
        }
    }

    @Test
    void becomesReadyOnceItsGroupHasAQuorum() throws Exception {
        NodeBuilder builder = member(builder("red"), "n2");
        try (EmbeddedNode first = builder.node("n1").start()) {
            assertThatThrownBy(() -> first.awaitReady(Duration.ZERO))
                    .isInstanceOf(TimeoutException.class)
                    .hasMessageContaining("node=n1, group=red, reason=");
            try (EmbeddedNode second = builder.node("n2").start()) {
                first.awaitReady(TIMEOUT);
                assertThat(submit(second)).isEqualTo(1);
            }
        }
    }
}
