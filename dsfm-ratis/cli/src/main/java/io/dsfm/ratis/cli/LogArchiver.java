package io.dsfm.ratis.cli;

import io.dsfm.ratis.cli.ArchiveFeed.Source;
import io.dsfm.ratis.core.InputBatchCodec;
import io.dsfm.ratis.node.backup.ArchiveSource;
import io.dsfm.ratis.node.backup.archive.Archive;
import io.dsfm.ratis.node.backup.archive.ArchiveHead;
import io.dsfm.ratis.node.backup.archive.LogChunk;
import io.dsfm.ratis.node.backup.format.BackupEntry;
import io.dsfm.ratis.node.backup.format.BackupReader;
import io.dsfm.ratis.proto.BackupRequest;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.stream.Lease;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends the group's committed log and its jars to an archive. A new archiver takes the lease, and the others stand by.
 * The lease only avoids duplicate work: two active archivers write chunks that overlap and agree.
 *
 * <p>Threading: one thread; any thread may read the volatile fields.
 */
final class LogArchiver {

    private static final Logger LOG = LoggerFactory.getLogger(LogArchiver.class);
    private static final long LEASE_MILLIS = 2_500;
    /** How long a gap must persist, since a node that is restarting may still have the entries. */
    private static final long GAP_MILLIS = 10_000;

    /** Empty until the archive is bound to a group. */
    volatile String groupId = "";

    volatile ArchiveHead head = ArchiveHead.NONE;
    volatile boolean isActive;
    final AtomicLong gaps = new AtomicLong();
    final AtomicLong bytes = new AtomicLong();

    private final Archive archive;
    private final String expectedId;
    private final String id = UUID.randomUUID() + ":";
    private final Lease lease = new Lease(LEASE_MILLIS);
    private String seenLease = "";
    private long revision;
    private long servedMillis;

    /** The jars last recorded; null if another archiver may have written since. */
    private @Nullable Set<String> jars;

    LogArchiver(Archive archive, String expectedId) {
        this.archive = archive;
        this.expectedId = expectedId;
    }

    /** Archives up to one chunk. Returns whether more is waiting. */
    boolean step(ArchiveFeed feed, long nowMillis) throws IOException, CommandException {
        if (groupId.isEmpty()) {
            bind(feed);
        }
        ArchiveHead stored = archive.head();
        if (revision == 0 || !stored.lease().equals(seenLease)) {
            seenLease = stored.lease();
            lease.onRenewed(nowMillis);
        }
        if (!stored.lease().startsWith(id)) {
            head = stored.index() >= head.index() ? stored : head;
            jars = null;
            servedMillis = nowMillis;
            if (revision > 0 && !lease.isFree(stored.lease(), nowMillis)) {
                become(false);
                return false;
            }
            head = archive.completed(head);
        }
        Optional<Source> leader = feed.leader();
        if (leader.isPresent() && leader.get().offer().getForeign()) {
            throw otherHistory(groupId, leader.get());
        }
        // Nothing is written before the leader has compared its log with the archive.
        if (revision == 0
                && head.index() > 0
                && leader.orElseThrow(feed::unavailable).asked().getIndex() == 0) {
            return true;
        }
        boolean isBehind = append(feed, nowMillis); // even without a leader, as a lone survivor may have more
        Source leading = leader.orElseThrow(feed::unavailable);
        Status status = leading.status();
        if (head.index() >= Math.max(status.getAppliedIndex(), status.getReleasedIndex())
                && status.getTerm() >= head.term()) {
            head = head.through(leading.offer().getTimeMillis());
        }
        archive.write(head.leasedTo(id + ++revision));
        become(true);
        return isBehind;
    }

    private void bind(ArchiveFeed feed) throws IOException, CommandException {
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

    private boolean append(ArchiveFeed feed, long nowMillis) throws IOException {
        List<Source> sources = feed.sources();
        Source nearest = sources.stream()
                .min(Comparator.comparingLong(node -> node.offer().getPurgedIndex()))
                .orElseThrow(feed::unavailable);
        // A node that has the old entries but has stopped advancing must not hide a gap.
        Source source = sources.stream()
                .filter(node -> node.offer().getPurgedIndex() <= head.index()
                        && (node.readyIndex() > head.index() || node.equals(sources.get(0))))
                .findFirst()
                .orElse(null);
        if (source == null) {
            source = nearest.offer().getPurgedIndex() > head.index() ? nearest : sources.get(0);
            if (!trySkipTo(source.offer().getPurgedIndex(), nowMillis)) {
                return false;
            }
        }
        servedMillis = nowMillis;
        byte[] content = download(source, feed.request().setLog(true)).readAllBytes();
        List<BackupEntry> entries = new BackupReader(new ByteArrayInputStream(content)).entries();
        // Asked after the entries, so that it includes any jar that those entries activate.
        List<String> present =
                source.client().backup(feed.request()).join().getOffer().getJarsList();
        Set<String> needed = new TreeSet<>(recordedJars());
        for (String name : present) {
            if (needed.add(name) && !archive.hasJar(name)) {
                InputStream jar = download(source, feed.request().setJar(name));
                archive.store().put(Archive.jarKey(name), jar);
            }
        }
        recordJars(needed);
        boolean isBehind = content.length >= ArchiveSource.CHUNK_BYTES;
        if (!entries.isEmpty()) {
            BackupEntry last = entries.get(entries.size() - 1);
            long timestampNanos = InputBatchCodec.decode(last.term(), last.index(), last.inputs())
                    .timestampNanos();
            LogChunk chunk = new LogChunk(last.index(), head.index(), last.term(), timestampNanos);
            archive.store().put(chunk.key(), compress(content));
            head = head.after(chunk);
            bytes.addAndGet(content.length);
            // Until the archive has caught up, its log may need a jar that every node has deleted.
            if (!isBehind && !present.isEmpty()) {
                Set<String> kept = new TreeSet<>(present);
                sources.forEach(node -> kept.addAll(node.offer().getJarsList()));
                kept.retainAll(needed);
                recordJars(kept);
            }
        }
        return isBehind;
    }

    private boolean trySkipTo(long index, long nowMillis) {
        if (head.throughMillis() > 0) {
            if (nowMillis - servedMillis < GAP_MILLIS) {
                return false;
            }
            gaps.incrementAndGet();
            LOG.warn(
                    "the archive has a gap, because the nodes compacted their logs; starting again from a snapshot: after={}, missingEntries={}",
                    Instant.ofEpochMilli(head.throughMillis()),
                    index - head.index());
        }
        head = new ArchiveHead(index, index, 0, head.throughMillis(), "");
        return true;
    }

    private Set<String> recordedJars() throws IOException {
        return jars == null ? archive.jars(head.index(), head.index()) : jars;
    }

    private void recordJars(Set<String> names) throws IOException {
        if (!names.equals(recordedJars())) {
            jars = null; // a write that fails may still take effect
            archive.writeBuilds(head.index(), names);
        }
        jars = names;
    }

    private static InputStream download(Source source, BackupRequest.Builder request) throws IOException {
        return new BackupDownload(source.client(), source.client().backup(request), new ByteRate(0));
    }

    private static InputStream compress(byte[] content) throws IOException {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(compressed, 1 << 16) {
            {
                def.setLevel(Deflater.BEST_SPEED);
            }
        }) {
            out.write(content);
        }
        return new ByteArrayInputStream(compressed.toByteArray());
    }

    private void become(boolean active) {
        if (isActive != active) {
            LOG.info(
                    "this archiver is {}: archive={}, index={}",
                    active ? "active" : "the standby",
                    archive,
                    head.index());
        }
        isActive = active;
    }

    /** Gives up the lease, so that a standby takes over immediately. */
    void stop() throws IOException {
        if (isActive && archive.head().lease().startsWith(id)) {
            archive.write(head.leasedTo(""));
        }
    }

    private CommandException otherHistory(String wantedId, Source leader) {
        return new CommandException(
                ExitCode.OTHER_HISTORY,
                "the group's history differs from the archived one, as after a restore; archive it to a new location: archive="
                        + archive + ", expected groupId=" + wantedId + ", found groupId="
                        + leader.status().getGroupIdentity());
    }
}
