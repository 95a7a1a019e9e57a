package io.dsfm.ratis.stored.archiver;

import io.dsfm.ratis.core.base.log.EntryMark;
import io.dsfm.ratis.core.base.log.Eras;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.proto.ArchivePosition;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.stored.archive.Archive;
import io.dsfm.ratis.stored.archive.ArchiveHead;
import io.dsfm.ratis.stored.archive.ChunkContent;
import io.dsfm.ratis.stored.archive.LogChunk;
import io.dsfm.ratis.stored.archive.NeededBuild;
import io.dsfm.ratis.stored.archiver.ArchiveFeed.Source;
import io.dsfm.ratis.stored.archiver.ArchiverLease.State;
import io.dsfm.ratis.stored.backup.ArchiveSource;
import io.dsfm.ratis.stored.backup.format.BackupEntry;
import io.dsfm.ratis.stored.backup.format.BackupReader;
import io.dsfm.ratis.stored.backup.format.DamagedBackupException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends the group's committed log and its jars to an archive. Its first step binds the archive to the group. After
 * that, its {@link ArchiverLease} has the states, and decides at each step whether it writes.
 *
 * <p>Threading: one thread; any thread may read the volatile fields, and ask for the state.
 */
final class LogArchiver {

    private static final Logger LOG = LoggerFactory.getLogger(LogArchiver.class);
    /** How long a gap must persist, since a node that is restarting may still have the entries. */
    private static final long GAP_MILLIS = 10_000;

    /** Empty until the archive is bound to a group. */
    private volatile String groupId = "";

    volatile ArchiveHead head = ArchiveHead.NONE;
    final AtomicLong gaps = new AtomicLong();
    final AtomicLong bytes = new AtomicLong();

    private final Archive archive;
    private final JarArchiver jars;
    private final String expectedId;
    private final ArchiverLease lease = new ArchiverLease(UUID.randomUUID().toString());
    /** When a node last had the entries that follow the archive, or another archiver was responsible for them. */
    private long servedMillis;

    private boolean hasWarnedOfOlderNode;

    LogArchiver(Archive archive, String expectedId) {
        this.archive = archive;
        this.expectedId = expectedId;
        jars = new JarArchiver(archive.jars());
    }

    /** Describes the end of the archive for the nodes. Any thread may call it. */
    ArchivePosition.Builder position() {
        return ArchiveSource.position(head.last())
                .setLocation(archive.toString())
                .setGroupIdentity(groupId);
    }

    /** Whether it knows the group, and the archive belongs to that group. */
    boolean isBound() {
        return !groupId.isEmpty();
    }

    boolean isActive() {
        return lease.state() == State.ACTIVE;
    }

    /** Archives up to one chunk. Returns whether more is waiting. */
    boolean step(ArchiveFeed feed, long nowMillis) throws IOException, ArchiverException {
        if (!isBound()) {
            bind(feed);
        }
        boolean wasActive = isActive();
        ArchiveHead stored = archive.head();
        boolean isBehind = switch (lease.onRead(stored.lease(), nowMillis)) {
            case RENEW -> advance(feed, nowMillis);
            case TAKE_OVER -> {
                follow(stored, nowMillis);
                head = archive.resumed(head);
                yield advance(feed, nowMillis);
            }
            case STAND_BY -> {
                follow(stored, nowMillis);
                yield false;
            }
        };
        if (isActive() != wasActive) {
            String role = isActive() ? "active" : "the standby";
            LOG.info("this archiver is {}: archive={}, index={}", role, archive, head.index());
        }
        return isBehind;
    }

    /** Adopts the progress of another archiver. */
    private void follow(ArchiveHead stored, long nowMillis) {
        if (stored.index() >= head.index()) {
            head = stored;
        }
        jars.onStandby();
        servedMillis = nowMillis;
    }

    /** Appends a chunk and writes the head, which renews the lease. Returns whether more is waiting. */
    private boolean advance(ArchiveFeed feed, long nowMillis) throws IOException, ArchiverException {
        Optional<Source> leader = feed.leader();
        if (leader.isPresent() && feed.isForeign(leader.get())) {
            throw otherHistory(groupId, leader.get());
        }
        if (lease.state() == State.STARTING) {
            // Nothing is written before the leader has compared its log with the archive.
            if (head.index() > 0 && !leader.orElseThrow(feed::unavailable).hasCompared()) {
                return true;
            }
            if (archive.upgrade(groupId)) {
                LOG.info(
                        "converted the archive from format 1 to format 2; builds of DSFM that know only format 1 can no longer read it: archive={}",
                        archive);
            }
        }
        boolean isBehind = append(feed, nowMillis); // even without a leader, as a lone survivor may have more
        Source leading = leader.orElseThrow(feed::unavailable);
        if (hasAllAcknowledgedBy(leading.status())) {
            head = head.through(leading.offer().getTimeMillis());
        }
        archive.write(head.leasedTo(lease.nextValue()));
        lease.onWritten();
        return isBehind;
    }

    /** A leader of an earlier term than the archive's was deposed, and does not know what the group has acknowledged. */
    private boolean hasAllAcknowledgedBy(Status leader) {
        long acknowledgedIndex = Math.max(leader.getAppliedIndex(), leader.getReleasedIndex());
        return head.index() >= acknowledgedIndex && leader.getTerm() >= head.term();
    }

    private void bind(ArchiveFeed feed) throws IOException, ArchiverException {
        String stored = archive.groupId();
        Source leader = feed.leader().orElseThrow(feed::unavailable);
        String running = leader.status().getGroupIdentity();
        for (String wanted : List.of(stored, expectedId)) {
            if (!wanted.isEmpty() && !wanted.equals(running)) {
                throw otherHistory(wanted, leader);
            }
        }
        if (stored.isEmpty()) {
            archive.claim(running);
        }
        groupId = running;
    }

    private boolean append(ArchiveFeed feed, long nowMillis) throws IOException, ArchiverException {
        List<Source> sources = feed.sources();
        if (sources.isEmpty()) {
            throw feed.unavailable();
        }
        Source source = continuing(sources).orElse(null);
        if (source == null) {
            source = afterGap(sources);
            boolean hasSkipped = trySkipTo(source, feed, nowMillis);
            if (!hasSkipped) {
                return false;
            }
        }
        servedMillis = nowMillis;
        byte[] content = feed.download(source, feed.request().setLog(true)).readAllBytes();
        BackupReader reader = new BackupReader(new ByteArrayInputStream(content));
        List<BackupEntry> entries = reader.entries();
        if (!entries.isEmpty() && reader.header().id() == EntryMark.UNKNOWN) {
            onUnlinked(source);
        }
        // Asked after the entries, so that it includes any jar that those entries activate.
        List<String> present = feed.jarsOf(source);
        jars.add(feed, present, head.index(), nowMillis);
        for (BackupEntry entry : entries) {
            Input.Activate activate = NeededBuild.activation(entry);
            if (activate != null && !jars.hasJarOf(activate, feed, head.index())) {
                onJarMissing(activate.to(), entry.index());
            }
        }
        boolean isBehind = content.length >= ArchiveSource.CHUNK_BYTES;
        if (!entries.isEmpty()) {
            EntryMark last = ChunkContent.mark(entries.get(entries.size() - 1));
            LogChunk chunk = new LogChunk(last.index(), head.index(), last.term(), last.timestampNanos());
            archive.addDecisions(entries);
            archive.put(chunk.key(), compress(content));
            head = head.after(chunk, last.digest());
            bytes.addAndGet(content.length);
            // Until the archive has caught up, its log may need a jar that every node has deleted.
            if (!isBehind) {
                jars.trim(feed, present, head.index());
            }
        }
        return isBehind;
    }

    /** Finds a node whose log continues the archive. The most advanced of the {@code sources} is first. */
    private Optional<Source> continuing(List<Source> sources) {
        for (Source node : sources) {
            boolean hasOldEntries = node.offer().getPurgedIndex() <= head.index();
            // A node that has the old entries but has stopped advancing must not hide a gap.
            boolean isAdvancing = node.readyIndex() > head.index() || node.equals(sources.get(0));
            if (hasOldEntries && isAdvancing) {
                return Optional.of(node);
            }
        }
        return Optional.empty();
    }

    /** Chooses the node that leaves the smallest gap, or the most advanced one if a stalled node would leave none. */
    private Source afterGap(List<Source> sources) {
        Source nearest = Collections.min(
                sources, Comparator.comparingLong(node -> node.offer().getPurgedIndex()));
        return nearest.offer().getPurgedIndex() > head.index() ? nearest : sources.get(0);
    }

    private void onUnlinked(Source source) {
        if (head.last().digest() != EntryMark.UNKNOWN && !hasWarnedOfOlderNode) {
            hasWarnedOfOlderNode = true;
            LOG.warn(
                    "a node runs an older DSFM version, which cannot prove that its log continues the archive; upgrade it, and run 'dsfm verify --replay': node={}",
                    source.status().getNode());
        }
    }

    /** The log is still archived, since the operator may have the jar. A new snapshot makes the end restorable without it. */
    private void onJarMissing(int version, long index) throws IOException {
        if (index > head.startIndex()) {
            ArchiveHead marked = head.startingAt(index);
            archive.write(marked.leasedTo(lease.nextValue())); // before the chunk, so that a crash cannot hide it
            head = marked;
            gaps.incrementAndGet();
            LOG.warn(
                    "the archive has a gap, because no node has the jar of a version any more; starting again from a snapshot: version={}, index={}",
                    version,
                    index);
        }
    }

    /** Moves the head past compacted entries, unless a node that has them may yet return. */
    private boolean trySkipTo(Source source, ArchiveFeed feed, long nowMillis) throws IOException, ArchiverException {
        long index = source.offer().getPurgedIndex();
        boolean isNewArchive = head.throughMillis() == 0; // which starts wherever the nodes' logs do
        if (!isNewArchive) {
            if (nowMillis - servedMillis < GAP_MILLIS || source.asked().getIndex() != head.index()) {
                return false;
            }
            requireSameHistory(source, feed);
            gaps.incrementAndGet();
            LOG.warn(
                    "the archive has a gap, because the nodes compacted their logs; starting again from a snapshot: after={}, missingEntries={}",
                    Instant.ofEpochMilli(head.throughMillis()),
                    index - head.index());
        }
        head = new ArchiveHead(
                Math.max(index, head.startIndex()), EntryMark.at(index), head.throughMillis(), ArchiverLease.FREE);
        return true;
    }

    /** Checks that the history after a gap includes the archive's last entry. */
    private void requireSameHistory(Source source, ArchiveFeed feed) throws IOException, ArchiverException {
        List<Source> witnesses = feed.sources().stream()
                .filter(node -> node.asked().getIndex() == head.index() && node.knowsPosition())
                .toList();
        for (Source witness : witnesses) {
            if (hasOtherTermStart(witness)) {
                throw otherHistory(groupId, witness);
            }
        }
        if (!witnesses.isEmpty()) {
            return;
        }
        if (feed.hasForeignNode(groupId)) {
            throw otherHistory(groupId, source);
        }
        // Until a restore or a forced recovery, the group id names one history.
        long term = source.status().getTerm();
        if (Eras.followsLostHistory(term) && term != head.term()) {
            throw new ArchiverException(
                    ArchiverException.Kind.OTHER_HISTORY,
                    "the group was restored or recovered, and no reachable node can confirm that it continues the archived history; start any node that is down, or archive the group to a new location: archive="
                            + archive + ", archivedIndex=" + head.index() + ", archivedTerm=" + head.term() + ", term="
                            + term);
        }
        LOG.warn(
                "no reachable node has a record of the archive's last entry, so only the group id was compared: index={}",
                head.index());
    }

    /** Two copies of one disk may use the same term at the same time, but they begin it with different entries. */
    private boolean hasOtherTermStart(Source node) throws IOException {
        try {
            return node.offer().hasTermStart()
                    && archive.contradicts(ArchiveSource.mark(node.offer().getTermStart()));
        } catch (DamagedBackupException e) {
            return false; // the node has compared the term and the time
        }
    }

    private static byte[] compress(byte[] content) throws IOException {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(compressed, 1 << 16) {
            {
                def.setLevel(Deflater.BEST_SPEED);
            }
        }) {
            out.write(content);
        }
        return compressed.toByteArray();
    }

    /** Gives up the lease, so that a standby takes over immediately. */
    void stop() throws IOException {
        if (isActive() && lease.isOwn(archive.head().lease())) {
            archive.write(head.leasedTo(ArchiverLease.FREE));
        }
    }

    private ArchiverException otherHistory(String wantedId, Source node) {
        String foundId = node.status().getGroupIdentity();
        String ids = foundId.equals(wantedId)
                ? "groupId=" + foundId + " in both"
                : "expected groupId=" + wantedId + ", found groupId=" + foundId;
        return new ArchiverException(
                ArchiverException.Kind.OTHER_HISTORY,
                "the group's history differs from the archived one, as after a restore or a reverted disk; archive it to a new location: archive="
                        + archive + ", " + ids + ", archivedIndex="
                        + node.asked().getIndex());
    }
}
