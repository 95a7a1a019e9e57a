package io.dsfm.ratis.node.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.log.Settings;
import io.dsfm.ratis.core.race.QuarantineReason;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.LastCalls;
import io.dsfm.ratis.node.instance.LeadLimit;
import io.dsfm.ratis.node.instance.Progress;
import io.dsfm.ratis.node.instance.ReplicaStore;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.ratis.node.instance.feed.FlushDelay;
import io.dsfm.ratis.node.instance.feed.ModelLog;
import io.dsfm.ratis.node.query.QueryRunner;
import io.dsfm.ratis.node.release.stream.StreamAgent;
import io.dsfm.ratis.stored.directory.EarlierVotes;
import io.dsfm.ratis.stored.results.ResultFormat;
import io.dsfm.ratis.support.thread.Fatal;
import io.dsfm.ratis.support.thread.Wake;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** One running instance and its release thread, over a log in memory. It has no Raft, no network and no tick. */
public final class TestExecution implements AutoCloseable {

    private static final long TERM = 1;

    public final ModelLog log = new ModelLog();
    public final EntryFeed feed = new EntryFeed(2, log);
    public final Instance instance;
    public final Execution execution;

    final EarlierVotes earlierVotes;
    final LastCalls lastCalls;

    private final List<String> fatalErrors = new CopyOnWriteArrayList<>();

    /** Starts the threads, with an empty log. */
    public TestExecution(Path directory, StateMachineProvider provider, ReplicaStore replicas) throws Exception {
        earlierVotes = EarlierVotes.read(directory);
        lastCalls = LastCalls.open(directory, 1);
        Fatal fatal = (what, cause) -> fatalErrors.add(what);
        InstanceProfile profile = InstanceProfile.of(provider.variant());
        instance = new Instance(
                0,
                provider,
                profile,
                replicas,
                CompletableFuture.completedFuture(replicas.create()),
                feed,
                earlierVotes,
                lastCalls,
                new Wake(),
                fatal);
        List<Instance> instances = List.of(instance);
        DivergenceAlarm alarm = new DivergenceAlarm("n1", 1, ordinal -> provider.variant());
        StreamAgent stream = new StreamAgent(
                NodeConfig.Stream.DEFAULT, directory.resolve("stream"), ResultFormat.BLOCKS, System::nanoTime);
        ReleaseRules rules = new ReleaseRules(
                ReleaseLevel.COMMITTED,
                List.of("n1", "n2", "n3"),
                0,
                1 << 12,
                NodeConfig.Arbitration.DEFAULT,
                () -> true);
        ResultPublisher publisher = new ResultPublisher(stream, Settings.INITIAL);
        ReleaseAgent release =
                new ReleaseAgent(instances, feed, rules, alarm, publisher, System::nanoTime, released -> {}, fatal);
        QueryRunner queries = new QueryRunner(instances, feed, release.cycle(), rules.arbiter(), System::nanoTime);
        LeadLimit unlimited = new LeadLimit(instances, 0, 0, () -> Long.MAX_VALUE, behind -> {});
        execution = new Execution(instances, feed, release, queries, alarm, stream, unlimited, FlushDelay.NONE, false);
        execution.start(new Execution.Listener() {
            @Override
            public void onExecuted(Progress progress) {}

            @Override
            public void onReleased() {}
        });
        execution.open();
    }

    /** Appends an entry without committing it, and returns its id. */
    public EntryId append(Input input) throws IOException {
        long index = log.lastIndex() + 1;
        InputBatch batch = InputBatch.of(TERM, index, index, List.of(input), new byte[0]);
        log.entries.put(index, batch);
        execution.onAppended(batch);
        return new EntryId(TERM, index);
    }

    /** Stops an instance in such a way that any snapshot can rebuild it. */
    public static void quarantine(Execution execution, Instance instance) {
        execution.release().distrust(instance.ordinal(), QuarantineReason.SKIPPED);
    }

    @Override
    public void close() throws InterruptedException {
        execution.stop();
        execution.stream().stop();
        assertThat(fatalErrors).isEmpty();
    }
}
