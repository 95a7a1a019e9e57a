package io.dsfm.ratis.stored.archiver;

import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.NodeConnector;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.ArchiveOffer;
import io.dsfm.ratis.proto.ArchivePosition;
import io.dsfm.ratis.proto.BackupRequest;
import io.dsfm.ratis.proto.MemberStatus;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.stored.backup.BackupDownload;
import io.dsfm.ratis.stored.backup.ByteRate;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps telling every member how far the archive is, so that each retains the log after it, and collects their offers.
 *
 * <p>Threading: any thread. Each node has its own thread, so a silent node or store does not hold up the others.
 */
final class ArchiveFeed implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final long POLL_MILLIS = 400;

    private final NodeConnector connector;
    private final Supplier<ArchivePosition> position;
    private final ExecutorService threads = Executors.newCachedThreadPool(Daemons.shared("dsfm-archive-feed"));
    private final Set<HostPort> known = ConcurrentHashMap.newKeySet();
    private final Map<HostPort, Source> sources = new ConcurrentHashMap<>();
    private volatile @Nullable Throwable failure;

    /** A connected node, and its latest reply to a position. */
    record Source(HostPort address, NodeClient client, ArchivePosition asked, ArchiveOffer offer) {
        Status status() {
            return offer.getStatus();
        }

        /** Whether the reply is to a position in the log, and not to that of an archiver that had not read the head. */
        boolean hasCompared() {
            return asked.getIndex() > 0;
        }

        /** Whether the node has the entry at the position that it was asked about, or a record of that entry's term. */
        boolean knowsPosition() {
            boolean isInLog = offer.getPurgedIndex() < asked.getIndex() && asked.getIndex() <= readyIndex();
            return isInLog || offer.hasTermStart();
        }

        /** Whether the node has yet to reach the term of the archive's last entry. */
        boolean isInEarlierTerm() {
            return status().getTerm() > 0 && status().getTerm() < asked.getTerm();
        }

        /** Returns the last entry that is both committed and executed, and so can be archived. */
        long readyIndex() {
            return Math.min(status().getCommitIndex(), status().getAppliedIndex());
        }
    }

    ArchiveFeed(NodeConnector connector, Supplier<ArchivePosition> position) {
        this.connector = connector;
        this.position = position;
    }

    synchronized void watch(HostPort address) {
        if (!threads.isShutdown() && known.add(address)) {
            Future<?> unused = threads.submit(() -> {
                while (true) {
                    poll(address);
                    Thread.sleep(POLL_MILLIS);
                }
            });
        }
    }

    private void poll(HostPort address) throws InterruptedException {
        try (NodeClient client = connector.connect(address, TIMEOUT)) {
            if (!client.welcome().getSupportsArchive()) {
                throw new IOException(address + " runs a DSFM version that cannot be archived; upgrade it");
            }
            while (true) {
                BackupRequest.Builder request = request();
                ArchiveOffer offer = client.backup(request).get().getOffer();
                sources.put(address, new Source(address, client, request.getArchive(), offer));
                offer.getStatus().getMembersList().forEach(member -> watch(HostPort.parse(member.getClientAddress())));
                Thread.sleep(POLL_MILLIS);
            }
        } catch (IOException | ExecutionException | RuntimeException e) {
            failure = e instanceof ExecutionException ? e.getCause() : e;
            sources.remove(address);
        }
    }

    /** Returns the nodes that share the archive's history, the most advanced first. */
    List<Source> sources() {
        return sources.values().stream()
                .filter(source -> !source.offer.getForeign())
                .sorted(Comparator.comparingLong(Source::readyIndex).reversed())
                .toList();
    }

    /** Returns the leader, which is of another history only if no other leader answers. */
    Optional<Source> leader() {
        return sources.values().stream()
                .filter(source -> source.status().getLeaderReady())
                .filter(source -> !source.status().getGroupIdentity().isEmpty())
                .max(Comparator.comparing((Source source) -> !source.offer.getForeign())
                        .thenComparingLong(source -> source.status().getTerm()));
    }

    /** Whether a leader's group has another history than the archive. */
    boolean isForeign(Source leader) {
        // A deposed leader also lacks archived entries.
        // But once an entry is committed, a majority has reached its term.
        List<String> voters = leader.status().getMembersList().stream()
                .filter(MemberStatus::getVotes)
                .map(MemberStatus::getNode)
                .toList();
        long earlier = sources.values().stream()
                .filter(Source::isInEarlierTerm)
                .map(source -> source.status().getNode())
                .filter(voters::contains)
                .distinct()
                .count();
        boolean isGroupInEarlierTerm = leader.isInEarlierTerm() && 2 * earlier > voters.size();
        return leader.offer.getForeign() || isGroupInEarlierTerm;
    }

    /** Whether any node with this group id has another history than the archive. */
    boolean hasForeignNode(String groupId) {
        return sources.values().stream()
                .anyMatch(source -> source.offer.getForeign()
                        && source.status().getGroupIdentity().equals(groupId));
    }

    /** Explains why there is no leader. */
    IOException unavailable() {
        Throwable last = failure;
        return new IOException("no leader answers" + (last == null ? "" : ": " + last.getMessage()), last);
    }

    BackupRequest.Builder request() {
        return BackupRequest.newBuilder().setArchive(position.get());
    }

    /** Asks for a node's jars, which may have changed since its latest offer. */
    List<String> jarsOf(Source source) {
        return source.client.backup(request()).join().getOffer().getJarsList();
    }

    InputStream download(Source source, BackupRequest.Builder request) throws IOException {
        return new BackupDownload(source.client, source.client.backup(request), ByteRate.UNLIMITED);
    }

    /** Opens another connection, for a long transfer. */
    NodeClient connect(Source source) {
        return connector.connect(source.address, BackupDownload.PIECE_TIMEOUT);
    }

    @Override
    public synchronized void close() {
        threads.shutdownNow();
    }
}
