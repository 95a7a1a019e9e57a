package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.log.Settings;
import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.LastCalls;
import io.dsfm.ratis.node.instance.LeadLimit;
import io.dsfm.ratis.node.instance.Progress;
import io.dsfm.ratis.node.instance.ReplicaStore;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.ratis.node.instance.feed.FlushDelay;
import io.dsfm.ratis.node.instance.feed.ModelLog;
import io.dsfm.ratis.node.query.QueryRunner;
import io.dsfm.ratis.node.release.CheckpointAgent;
import io.dsfm.ratis.node.release.DivergenceAlarm;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.ReleaseAgent;
import io.dsfm.ratis.node.release.ReleaseRules;
import io.dsfm.ratis.node.release.ResultPublisher;
import io.dsfm.ratis.node.release.stream.StreamAgent;
import io.dsfm.ratis.stored.directory.EarlierVotes;
import io.dsfm.ratis.stored.results.ResultFormat;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.support.thread.Fatal;
import io.dsfm.ratis.support.thread.Wake;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A node's instance and its release thread over a log of which the test says what it holds. */
abstract class ExecutionFixture {

    static final long CLIENT = 7;
    static final SnapshotFile.Identity IDENTITY = new SnapshotFile.Identity("test", LedgerMachine.APPLICATION, 1);
    static final StateMachineProvider PLAIN =
            LedgerMachine.catalog().providers().get(0);

    @TempDir
    Path directory;

    final ModelLog log = new ModelLog();
    final EntryFeed feed = new EntryFeed(2, log);
    final List<String> failures = new ArrayList<>();
    /** The instance's thread is to end by an error. */
    volatile boolean dies;
    /** After each turn of a thread, while this node leads. */
    volatile Runnable afterwards = () -> {};

    /** How often the instance has looked for an entry. */
    final AtomicInteger looks = new AtomicInteger();

    /** How many turns the release thread has begun. It reads its clock once in each, after the commands. */
    private final AtomicInteger turns = new AtomicInteger();

    Instance instance;
    Execution execution;

    @BeforeEach
    void startExecution() throws Exception {
        Fatal fatal = (what, cause) -> failures.add(what);
        DivergenceAlarm alarm = new DivergenceAlarm("n1", 1, instance -> "plain");
        StreamAgent stream = new StreamAgent(
                NodeConfig.Stream.DEFAULT, directory.resolve("stream"), ResultFormat.BLOCKS, System::nanoTime);
        List<Instance> instances = new ArrayList<>();
        ReplicaStore replicas = new ReplicaStore() {
            @Override
            public Replica create() {
                return new Replica(PLAIN.create(), 1 << 10);
            }

            @Override
            public Replica restore(long index) {
                return create();
            }
        };
        Execution.Listener listener = new Execution.Listener() {
            @Override
            public void onExecuted(Progress progress) {
                if (dies) {
                    throw new IllegalStateException("injected");
                }
            }

            @Override
            public void onReleased() {
                afterwards.run();
            }
        };
        instance = new Instance(
                0,
                PLAIN,
                InstanceProfile.of(PLAIN.variant()),
                replicas,
                CompletableFuture.completedFuture(replicas.create()),
                feed,
                EarlierVotes.read(directory),
                LastCalls.open(directory, 1),
                new Wake(),
                fatal);
        instances.add(instance);
        ReleaseRules rules = new ReleaseRules(
                ReleaseLevel.COMMITTED,
                List.of("n1", "n2", "n3"),
                0,
                1 << 12,
                NodeConfig.Arbitration.DEFAULT,
                () -> true);
        ReleaseAgent release = new ReleaseAgent(
                instances,
                feed,
                rules,
                alarm,
                new ResultPublisher(stream, Settings.INITIAL),
                this::onTurn,
                acknowledged -> {},
                fatal);
        QueryRunner queries = new QueryRunner(instances, feed, release.cycle(), rules.arbiter(), System::nanoTime);
        LeadLimit unlimited = new LeadLimit(instances, 0, 0, this::looks, left -> {});
        execution = new Execution(instances, feed, release, queries, alarm, stream, unlimited, FlushDelay.NONE, false);
        release.checkpoints().onEarlierVersion(Long.MAX_VALUE); // until this node leads, entries need no checkpoint
        execution.start(listener);
        execution.open();
    }

    @AfterEach
    void stopExecution() throws InterruptedException {
        execution.stop();
        execution.stream().stop();
        assertThat(failures).isEmpty();
    }

    private long onTurn() {
        turns.incrementAndGet();
        return System.nanoTime();
    }

    private long looks() {
        looks.incrementAndGet();
        return Long.MAX_VALUE;
    }

    /** What the instance was given to do before is done, and what follows from it. */
    final void drainedTasks() throws Exception {
        instance.execute(replica -> true).get(10, TimeUnit.SECONDS);
        drained();
    }

    final void openSession() throws IOException {
        add(InputBatch.of(
                1,
                1,
                1,
                List.of(
                        new Input.ChangeSettings(new Settings(1_000_000_000_000L, 10, 64, 1 << 12, 1_000)),
                        new Input.OpenSession(CLIENT, 1)),
                new byte[0]));
        execution.onCommitted(new EntryId(1, 1));
    }

    final void submit(long term, long index, long number) throws IOException {
        byte[] bytes = LedgerMachine.input("input");
        add(InputBatch.of(
                term,
                index,
                index,
                List.of(new Input.Submit(
                        CLIENT, 1, number, 0, false, 0, bytes.length, ReleaseLevel.LOCAL, Owner.NONE, null, "")),
                bytes));
    }

    final void add(InputBatch batch) throws IOException {
        execution.onAppended(batch);
        log.entries.put(batch.index(), batch);
    }

    /** As the leader, puts the checkpoint of the last entry's results into that entry. */
    final void checkpoint(long term, long index) throws Exception {
        awaitExecuted(index);
        drained();
        CheckpointAgent checkpoints = execution.release().checkpoints();
        checkpoints.onAppended(new CheckpointAt(new EntryId(term, index), checkpoints.due(term, 0)));
    }

    final void awaitExecuted(long index) {
        eventually("entry " + index + " is executed", () -> instance.progress().index() == index);
    }

    /**
     * Everything told to the release thread before has had its consequences. One turn can answer several questions in a row, so this
     * counts turns: the current one, a whole one, and the start of the next.
     */
    final void drained() throws Exception {
        int third = turns.get() + 3;
        while (turns.get() < third) {
            int before = turns.get();
            execution.release().nextTurn().get(10, TimeUnit.SECONDS);
            eventually("the turn is past its commands", () -> turns.get() > before); // or more would prolong it
        }
    }

    final long releasedSequence() {
        return execution.release().released().sequence();
    }

    /** A snapshot of another log, of which this one knows nothing. */
    final Path otherState() throws IOException {
        Replica other = new Replica(PLAIN.create(), 1 << 10);
        other.execute(
                InputBatch.of(
                        2,
                        280,
                        280,
                        List.of(
                                new Input.ChangeSettings(new Settings(1_000_000_000_000L, 10, 64, 1 << 12, 1_000)),
                                new Input.OpenSession(CLIENT, 1)),
                        new byte[0]),
                outcome -> {});
        Path file = directory.resolve("snapshot");
        Files.deleteIfExists(file);
        SnapshotFile.write(file, IDENTITY, other::writeSnapshot);
        return file;
    }

    final void restore(Path snapshot) {
        try {
            log.entries.clear();
            log.start = 281;
            execution.restore(snapshot, IDENTITY, new EntryId(2, 280));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
