package io.dsfm.ratis.node;

import com.codahale.metrics.Counter;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.release.Watermark;
import io.dsfm.ratis.node.instance.Progress;
import io.dsfm.ratis.node.monitoring.NodeMetrics;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.ReleaseRules;
import io.dsfm.ratis.node.request.input.InputPath;
import io.dsfm.ratis.node.upgrade.VersionSpans;
import io.dsfm.ratis.proto.Leader;
import io.dsfm.ratis.raft.RaftListener;
import io.dsfm.ratis.raft.server.RatisReplica;
import io.dsfm.ratis.raft.storage.SnapshotHandle;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Routes events from Raft and from execution up to the components that react to them.
 *
 * <p>Threading: any thread.
 */
final class NodeEvents implements RaftListener, Execution.Listener {

    private static final Logger LOG = LoggerFactory.getLogger(NodeEvents.class);
    private static final long NOT_LEADING = 0;

    private final NodeConfig config;
    private final StorageParts storage;
    private final Execution execution;
    private final SnapshotParts snapshotParts;
    private final GroupParts group;
    private final InputPath inputPath;
    private final VersionSpans spans;
    private final NodePorts ports;
    private final CallParts calls;
    private final boolean isLocal;
    private final Counter leaderChanges;
    private final Counter electionsWon;
    private volatile String lastLeader = "";
    /** The term in which this node leads, or {@link #NOT_LEADING}. */
    private final AtomicLong ledTerm = new AtomicLong(NOT_LEADING);

    NodeEvents(
            NodeConfig config,
            StorageParts storage,
            Execution execution,
            SnapshotParts snapshotParts,
            GroupParts group,
            InputPath inputPath,
            VersionSpans spans,
            NodePorts ports,
            CallParts calls,
            NodeMetrics metrics) {
        this.config = config;
        this.storage = storage;
        this.execution = execution;
        this.snapshotParts = snapshotParts;
        this.group = group;
        this.inputPath = inputPath;
        this.spans = spans;
        this.ports = ports;
        this.calls = calls;
        this.isLocal = ReleaseRules.level(config) == ReleaseLevel.LOCAL;
        this.leaderChanges = metrics.counter("election.changes");
        this.electionsWon = metrics.counter("election.takeovers");
    }

    @Override
    public void onExecuted(Progress progress) {
        inputPath.onProgress(progress);
        group.events().onExecuted();
    }

    @Override
    public void onReleased() {
        storage.replicationDelay().flush();
        calls.onReleased();
        if (!inputPath.mayAppend()) {
            return;
        }
        // The caller is usually the event loop that delivered an acknowledgement, and can append inline.
        // At local, it is a busy instance. A Ratis thread must not append: it could deadlock on the append lock.
        if (isLocal || RatisReplica.owns(Thread.currentThread())) {
            inputPath.signal();
        } else {
            inputPath.drain();
        }
    }

    @Override
    public @Nullable EntryId onOpening() throws IOException {
        storage.store().open();
        execution.start(this);
        SnapshotName newest = snapshotParts.loader().prepare();
        if (newest == null) {
            return null;
        }
        onSnapshot(newest);
        return newest.entry();
    }

    @Override
    public @Nullable SnapshotHandle latestSnapshot() {
        return storage.store().latest();
    }

    @Override
    public void onInstalling() throws IOException {
        snapshotParts.loader().onInstalling();
    }

    @Override
    public EntryId onInstalled() throws IOException {
        return snapshotParts.loader().loadInstalled(this::onSnapshot).entry();
    }

    @Override
    public boolean holds(long term, long index) {
        return execution.feed().holds(new EntryId(term, index));
    }

    @Override
    public void onAppended(long term, long index, byte[] inputs) throws IOException {
        if (!execution.feed().isOpen()) { // opening wakes every instance
            execution.open();
        }
        inputPath.onAppending(term, inputs);
        group.calls().skips().onAppended(term, index, inputs);
        boolean isIncomplete = inputPath.isIncomplete(inputs);
        execution.onAppended(InputBatchCodec.decode(term, index, isIncomplete ? inputs.clone() : inputs));
        if (isIncomplete) {
            inputPath.complete(new EntryId(term, index), inputs);
        }
    }

    @Override
    public void onFlushing(long writtenIndex) {
        execution.flushes().await(writtenIndex);
    }

    @Override
    public void onCommitted(long term, long index, byte[] inputs) throws IOException {
        EntryId id = new EntryId(term, index);
        spans.onApplied(index, InputBatchCodec.versionMarker(inputs));
        group.calls().skips().onCommitted(inputs);
        execution.release().checkpoints().onCommitted(id, inputs);
        advanceTo(id, inputs.length);
    }

    @Override
    public boolean mayRestoreLocal() {
        return snapshotParts.loader().mayRestoreLocal();
    }

    @Override
    public boolean hasRestored(long index) {
        return index <= snapshotParts.loader().restoredLocalIndex();
    }

    /** The entry's checkpoint is not needed, because those within a restored state are never compared. */
    @Override
    public void onCommittedUnread(long term, long index, int sizeBytes) throws IOException {
        spans.onApplied(index, null);
        advanceTo(new EntryId(term, index), sizeBytes);
    }

    private void advanceTo(EntryId id, int sizeBytes) throws IOException {
        execution.onCommitted(id);
        execution.flushes().onCommitted(id.term());
        snapshotParts.snapshots().onCommitted(sizeBytes);
    }

    @Override
    public void onCommittedEmpty(long term) {
        execution.flushes().onCommitted(term);
        execution.release().drain();
    }

    @Override
    public void onClosing() throws InterruptedException {
        execution.stop();
    }

    @Override
    public void onLeaderChanged(long term, String leader) {
        execution.flushes().onLeaderChanged(term); // no flush delay until the first entry is committed
        if (!leader.equals(config.node())) {
            onLeader(term, false);
        }
        announce(group.members().leader(leader));
    }

    @Override
    public void onLeaderReady(long term, boolean leads) {
        onLeader(term, leads);
        if (leads) {
            announce(group.members().leader(config.node()));
        }
    }

    @Override
    public void onSteppedDown(long term) {
        onLeader(term, false);
        announce(Leader.getDefaultInstance());
    }

    private void announce(Leader leader) {
        if (!leader.getNode().isEmpty()) {
            group.peers().failover.onLeader();
            leaderChanges.inc(leader.getNode().equals(lastLeader) ? 0 : 1);
            lastLeader = leader.getNode();
        }
        execution.release().announce(leader);
        ports.ifOpen(gateway -> gateway.onLeaderChanged(leader));
        inputPath.signal();
    }

    private void onLeader(long term, boolean leads) {
        group.events().onLeader(term, leads);
        calls.onLeader(term, leads);
        long before = ledTerm.getAndSet(leads ? term : NOT_LEADING);
        if (leads) {
            electionsWon.inc();
            LOG.info(
                    "this node leads: node={}, group={}, term={}, fromIndex={}",
                    config.node(),
                    config.group(),
                    term,
                    storage.log().firstIndexOf(term));
        } else if (before != NOT_LEADING) {
            LOG.info(
                    "this node does not lead any more: node={}, group={}, term={}",
                    config.node(),
                    config.group(),
                    before);
        }
    }

    /** The results in a snapshot are final, even if it has not been restored yet. */
    private void onSnapshot(SnapshotName snapshot) {
        group.recovery().learn(new Watermark(snapshot.term(), snapshot.index(), 0));
        int version;
        try {
            version = SnapshotFile.versionOf(snapshot.file());
            int recorded = snapshotParts.dataVersion().recordedVersion();
            if (version != recorded && !SnapshotFile.isIntact(snapshot.file())) {
                version = recorded; // the damage may be in that field
            }
        } catch (IOException e) {
            version = VersionSpans.UNKNOWN; // the restore reports an unreadable file
        }
        spans.onSnapshot(snapshot.index(), version);
    }

    @Override
    public void onMember(EntryId entry) {
        group.join().onMember(entry);
    }

    @Override
    public void onGroupId(long groupId) {
        group.join().onGroupId(groupId);
    }
}
