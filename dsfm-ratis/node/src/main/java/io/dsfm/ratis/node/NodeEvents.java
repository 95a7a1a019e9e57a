package io.dsfm.ratis.node;

import com.codahale.metrics.Counter;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.EntryId;
import io.dsfm.ratis.core.InputBatchCodec;
import io.dsfm.ratis.core.ReleaseLevel;
import io.dsfm.ratis.core.Watermark;
import io.dsfm.ratis.node.instance.Progress;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.ReleaseRules;
import io.dsfm.ratis.node.upgrade.VersionSpans;
import io.dsfm.ratis.proto.Leader;
import io.dsfm.ratis.raft.RaftListener;
import io.dsfm.ratis.raft.server.RatisReplica;
import io.dsfm.ratis.raft.storage.SnapshotHandle;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import java.io.IOException;
import java.nio.ByteBuffer;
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

    private final NodeParts parts;
    private final boolean isLocal;
    private final Counter leaderChanges;
    private final Counter electionsWon;
    private volatile String lastLeader = "";
    /** The term in which this node leads, or {@link #NOT_LEADING}. */
    private final AtomicLong ledTerm = new AtomicLong(NOT_LEADING);

    NodeEvents(NodeParts parts) {
        this.parts = parts;
        this.isLocal = ReleaseRules.level(parts.config) == ReleaseLevel.LOCAL;
        this.leaderChanges = parts.metrics.counter("election.changes");
        this.electionsWon = parts.metrics.counter("election.takeovers");
    }

    @Override
    public void onExecuted(Progress progress) {
        parts.inputPath.onProgress(progress);
        parts.peerEvents.onExecuted();
    }

    @Override
    public void onReleased() {
        parts.replicationDelay.flush();
        if (!parts.inputPath.mayAppend()) {
            return;
        }
        // The caller is usually the event loop that delivered an acknowledgement, and can append inline.
        // At local, it is a busy instance. A Ratis thread must not append: it could deadlock on the append lock.
        if (isLocal || RatisReplica.owns(Thread.currentThread())) {
            parts.inputPath.signal();
        } else {
            parts.inputPath.drain();
        }
    }

    @Override
    public @Nullable EntryId onOpening() throws IOException {
        parts.store.open();
        parts.execution.start(this);
        SnapshotName newest = parts.restore.prepare();
        if (newest == null) {
            return null;
        }
        onSnapshot(newest);
        return newest.entry();
    }

    @Override
    public @Nullable SnapshotHandle latestSnapshot() {
        return parts.store.latest();
    }

    @Override
    public void onInstalling() throws IOException {
        parts.restore.onInstalling();
    }

    @Override
    public EntryId onInstalled() throws IOException {
        return parts.restore.loadInstalled(this::onSnapshot).entry();
    }

    @Override
    public boolean holds(long term, long index) {
        return parts.execution.feed().holds(new EntryId(term, index));
    }

    @Override
    public void onAppended(long term, long index, byte[] inputs) throws IOException {
        if (!parts.execution.feed().isOpen()) { // opening wakes every instance
            parts.execution.open();
        }
        parts.execution.onAppended(InputBatchCodec.decode(term, index, inputs));
    }

    @Override
    public void onFlushing(long writtenIndex) {
        parts.execution.flushes().await(writtenIndex);
    }

    @Override
    public void onCommitted(long term, long index, ByteBuffer inputs) throws IOException {
        int sizeBytes = inputs.remaining();
        parts.archive.spans().onApplied(index, InputBatchCodec.versionMarker(inputs));
        parts.execution.onCommitted(new EntryId(term, index));
        parts.execution.flushes().onCommitted(term);
        parts.snapshots.onCommitted(sizeBytes);
    }

    @Override
    public void onCommittedEmpty(long term) {
        parts.execution.flushes().onCommitted(term);
        parts.execution.release().drain();
    }

    @Override
    public void onClosing() throws InterruptedException {
        parts.execution.stop();
    }

    @Override
    public void onLeaderChanged(long term, String leader) {
        parts.execution.flushes().onLeaderChanged(term); // no flush delay until the first entry is committed
        if (!leader.equals(parts.config.node())) {
            onLeader(term, false);
        }
        announce(parts.members.leader(leader));
    }

    @Override
    public void onLeaderReady(long term, boolean leads) {
        onLeader(term, leads);
        if (leads) {
            announce(parts.members.leader(parts.config.node()));
        }
    }

    @Override
    public void onSteppedDown(long term) {
        onLeader(term, false);
        announce(Leader.getDefaultInstance());
    }

    private void announce(Leader leader) {
        if (!leader.getNode().isEmpty()) {
            parts.peers.failover.onLeader();
            leaderChanges.inc(leader.getNode().equals(lastLeader) ? 0 : 1);
            lastLeader = leader.getNode();
        }
        parts.execution.release().announce(leader);
        parts.ports.ifOpen(gateway -> gateway.onLeaderChanged(leader));
        parts.inputPath.signal();
    }

    private void onLeader(long term, boolean leads) {
        parts.peerEvents.onLeader(term, leads);
        NodeConfig config = parts.config;
        long before = ledTerm.getAndSet(leads ? term : NOT_LEADING);
        if (leads) {
            electionsWon.inc();
            LOG.info(
                    "this node leads: node={}, group={}, term={}, fromIndex={}",
                    config.node(),
                    config.group(),
                    term,
                    parts.log.firstIndexOf(term));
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
        parts.recovery.learn(new Watermark(snapshot.term(), snapshot.index(), 0));
        int version;
        try {
            version = SnapshotFile.versionOf(snapshot.file());
        } catch (IOException e) {
            version = VersionSpans.UNKNOWN; // the restore reports an unreadable file
        }
        parts.archive.spans().onSnapshot(snapshot.index(), version);
    }

    @Override
    public void onMember(EntryId entry) {
        parts.join.onMember(entry);
    }

    @Override
    public void onGroupId(long groupId) {
        parts.join.onGroupId(groupId);
    }
}
