package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.network.message.PeerCodec;
import io.dsfm.ratis.network.message.PeerRequests;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.proto.Peer.TrialReport.Verdict;
import io.dsfm.ratis.raft.RaftStatus;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Has another voter's variant restore a snapshot before this node publishes it. A variant's own restore would accept a format that
 * no other variant reads. {@link TrialSupply} is the other side.
 *
 * <p>Threading: {@link #refusalsOf} on the thread of a {@link JobSteps job}, which blocks; the rest on any thread.
 */
final class PeerTrials {
    private static final Logger LOG = LoggerFactory.getLogger(PeerTrials.class);

    private final RateLimitedWarning warning = new RateLimitedWarning();
    private final PeerNetwork network;
    private final RaftStatus log;
    private final SnapshotStore store;
    private volatile List<String> voters = List.of();
    private volatile SnapshotStore.@Nullable Temporary offered;

    PeerTrials(PeerNetwork network, RaftStatus log, SnapshotStore store) {
        this.network = network;
        this.log = log;
        this.store = store;
    }

    void onVoters(List<String> current) {
        voters = current;
    }

    /** The file does not exist unless that snapshot is on trial. */
    Path fileOf(EntryId entry) {
        SnapshotStore.Temporary draft = offered;
        return draft != null && draft.stored().entry().equals(entry)
                ? draft.file()
                : store.directory().temporary().resolve("no-draft");
    }

    /**
     * Returns the refusals that keep the draft from being published. They do not count if any other variant restores it, or if most
     * voters run only the writer's, because the fault is then the reader's.
     */
    List<String> refusalsOf(SnapshotStore.Temporary draft, String variant, JobSteps steps) throws IOException {
        offered = draft;
        Peer.TrialPoll poll = Peer.TrialPoll.newBuilder()
                .setId(ThreadLocalRandom.current().nextLong())
                .setEntry(PeerCodec.encode(draft.stored().entry()))
                .setVariant(variant)
                .build();
        String leader = log.leaderId();
        List<String> leaderLast = new ArrayList<>(voters);
        leaderLast.sort(Comparator.comparing(voter -> voter.equals(leader)));
        List<String> refusals = new ArrayList<>();
        int alike = 0;
        for (String voter : leaderLast) {
            if (voter.equals(log.self())) {
                alike++;
                continue;
            }
            steps.report(() -> "waiting for " + voter + " to restore the snapshot");
            Peer.TrialReport report = awaitReport(voter, poll, steps);
            if (report.getVerdict() == Verdict.RESTORED) {
                return List.of();
            } else if (report.getVerdict() == Verdict.REFUSED) {
                refusals.add("node=" + voter + ", " + report.getRefusal());
            } else if (report.getVerdict() == Verdict.SAME_VARIANT) {
                alike++;
            }
        }
        if (2 * alike > leaderLast.size()) {
            return List.of();
        }
        if (refusals.isEmpty()) {
            warning.log(
                    LOG,
                    Level.WARN,
                    "untried",
                    "no other variant could try a snapshot; check backups with 'dsfm verify --replay': index="
                            + draft.stored().index());
        }
        return refusals;
    }

    private Peer.TrialReport awaitReport(String voter, Peer.TrialPoll poll, JobSteps steps) throws IOException {
        while (true) {
            var reply = PeerRequests.ask(
                            network, voter, Peer.Request.newBuilder().setTrialPoll(poll))
                    .thenApply(Peer.Reply::getTrialReport)
                    .orTimeout(SnapshotTurns.SILENT_NANOS, TimeUnit.NANOSECONDS)
                    .exceptionally(downOrOlder -> Peer.TrialReport.getDefaultInstance());
            Peer.TrialReport report = JobSteps.await(reply, steps::isCancelled);
            if (report.getVerdict() != Verdict.PENDING) {
                return report;
            }
            steps.sleep();
        }
    }
}
