package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.network.message.PeerCodec;
import io.dsfm.ratis.network.message.PeerRequests;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.proto.Peer.TrialReport.Verdict;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.stored.snapshot.WriteControl;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores another member's snapshot on a spare machine, one at a time, not counting trials that hang. {@link PeerTrials} is the other side.
 *
 * <p>Threading: any thread. Only {@link #close} blocks; each trial has its own thread.
 */
final class TrialSupply {
    private static final Logger LOG = LoggerFactory.getLogger(TrialSupply.class);

    private record Running(JobSteps steps, Thread thread) {}

    private record Finished(long id, Peer.TrialReport report) {}

    private final PeerNetwork network;
    private final Execution execution;
    private final SnapshotStore store;
    private final TrialRestores trials;

    /** By member: its last trial. */
    private final Map<String, Finished> finished = new HashMap<>();

    /** By member: its trial in progress. */
    private final Map<String, Running> running = new HashMap<>();

    private boolean isClosed;

    TrialSupply(PeerNetwork network, Execution execution, SnapshotStore store, TrialRestores trials) {
        this.network = network;
        this.execution = execution;
        this.store = store;
        this.trials = trials;
    }

    synchronized Peer.TrialReport onPoll(String from, Peer.TrialPoll poll) {
        Finished last = finished.get(from);
        if (last != null && last.id() == poll.getId()) {
            return last.report();
        }
        Instance reader = execution.instances().stream()
                .filter(each -> !each.provider().variant().equals(poll.getVariant()))
                .findFirst()
                .orElse(null);
        if (reader == null) {
            return report(Verdict.SAME_VARIANT);
        }
        long hangNanos = Snapshots.HANG_STALLS * execution.release().stallNanos();
        if (running.values().stream().anyMatch(each -> each.steps().idleNanos() <= hangNanos)) {
            return report(Verdict.PENDING);
        }
        // The hang may be the fault of the file's writer, so other members still get their trials.
        if (running.containsKey(from)) {
            return refused("reader=" + reader + ": it hangs");
        }
        if (isClosed || execution.isRestoring() || !trials.mayTryForOthers()) {
            return report(Verdict.UNABLE);
        }
        JobSteps steps = new JobSteps(execution, null, new WriteControl(true), 0);
        Thread thread = Daemons.named("snapshot-trial").newThread(() -> run(from, poll, reader, steps));
        thread.start();
        running.put(from, new Running(steps, thread));
        return report(Verdict.PENDING);
    }

    private void run(String from, Peer.TrialPoll poll, Instance reader, JobSteps steps) {
        Peer.TrialReport report = report(Verdict.UNABLE);
        try {
            report = fetchAndRestore(from, poll, reader, steps);
        } catch (IOException | RuntimeException | Error e) { // application code runs on this thread
            LOG.debug("cannot try another node's snapshot: node={}, {}", from, e.toString());
        }
        synchronized (this) {
            finished.put(from, new Finished(poll.getId(), report));
            running.remove(from);
        }
    }

    private Peer.TrialReport fetchAndRestore(String from, Peer.TrialPoll poll, Instance reader, JobSteps steps)
            throws IOException {
        SnapshotFetch source = new SnapshotFetch(
                new SnapshotTurns.Source(from, PeerCodec.decode(poll.getEntry())),
                request -> {
                    request.getSnapshotReadBuilder().setDraft(true);
                    return PeerRequests.ask(network, from, request);
                },
                () -> {});
        SnapshotStore.Temporary copy = store.copyTemporary(source, steps.control());
        try {
            if (SnapshotFile.versionOf(copy.file()) != reader.progress().version()) {
                return report(Verdict.UNABLE);
            }
            String refusal = trials.refusalOf(reader, TrialRestores.Kind.BESIDE, copy.file(), true, steps);
            return refusal == null ? report(Verdict.RESTORED) : refused(refusal);
        } finally {
            store.discard(copy);
        }
    }

    private static Peer.TrialReport report(Verdict verdict) {
        return Peer.TrialReport.newBuilder().setVerdict(verdict).build();
    }

    private static Peer.TrialReport refused(String why) {
        return report(Verdict.REFUSED).toBuilder().setRefusal(why).build();
    }

    /** Cancels the trials, and waits a bounded time for each to delete its file. */
    void close() {
        List<Running> trialsLeft;
        synchronized (this) {
            isClosed = true;
            trialsLeft = List.copyOf(running.values());
        }
        trialsLeft.forEach(each -> each.steps().control().cancel());
        try {
            for (Running trial : trialsLeft) {
                trial.thread().join(Snapshots.STOP_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
