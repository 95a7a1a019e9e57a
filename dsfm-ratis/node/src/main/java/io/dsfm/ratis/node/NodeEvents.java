package io.dsfm.ratis.node;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.EntryId;
import io.dsfm.ratis.core.Input;
import io.dsfm.ratis.core.ReleaseLevel;
import io.dsfm.ratis.core.Watermark;
import io.dsfm.ratis.node.instance.Progress;
import io.dsfm.ratis.node.release.ReleaseRules;
import io.dsfm.ratis.node.snapshot.SnapshotFile;
import io.dsfm.ratis.node.snapshot.SnapshotStore;
import io.dsfm.ratis.proto.Leader;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.util.Daemon;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Routes events from Ratis and from execution up to the components that react to them.
 *
 * <p>Threading: any thread.
 */
final class NodeEvents implements GroupStateMachine.Listener {

    private static final Logger LOG = LoggerFactory.getLogger(NodeEvents.class);
    private static final long NOT_LEADING = 0;

    private final NodeParts parts;
    private final boolean isLocal;
    /** The term in which this node leads, or {@link #NOT_LEADING}. */
    private final AtomicLong ledTerm = new AtomicLong(NOT_LEADING);

    NodeEvents(NodeParts parts) {
        this.parts = parts;
        this.isLocal = ReleaseRules.level(parts.config) == ReleaseLevel.LOCAL;
    }

    @Override
    public void onExecuted(Progress progress) {
        parts.inputPath.onProgress(progress);
        parts.peers.onExecuted();
    }

    @Override
    public void onReleased() {
        parts.replicationDelay.flush();
        if (!parts.inputPath.mayAppend()) {
            return;
        }
        // The caller is usually the event loop that delivered an acknowledgement, and can append inline.
        // At local, it is a busy instance. A Ratis thread must not append: it could deadlock on the append lock.
        if (isLocal || Thread.currentThread() instanceof Daemon) {
            parts.inputPath.signal();
        } else {
            parts.inputPath.drain();
        }
    }

    @Override
    public void onLeaderChanged(Leader leader) {
        if (!leader.getNode().isEmpty()) {
            parts.peers.onLeaderKnown();
        }
        parts.leaderChanges.onLeaderChanged(leader.getNode());
        parts.execution.release().announce(leader);
        parts.ports.onLeaderChanged(leader);
        parts.inputPath.signal();
    }

    @Override
    public void onLeader(long term, boolean leads) {
        parts.peers.onLeader(term, leads);
        NodeConfig config = parts.config;
        long before = ledTerm.getAndSet(leads ? term : NOT_LEADING);
        if (leads) {
            parts.leaderChanges.onElected();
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

    @Override
    public void onSnapshot(SnapshotStore.Stored snapshot) {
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
    public void onApplied(long index, @Nullable Input marker) {
        parts.archive.spans().onApplied(index, marker);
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
