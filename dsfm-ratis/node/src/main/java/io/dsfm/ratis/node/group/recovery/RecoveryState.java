package io.dsfm.ratis.node.group.recovery;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.election.RecoveryPoll;
import io.dsfm.ratis.core.election.VoteRule;
import io.dsfm.ratis.core.release.Watermark;
import io.dsfm.ratis.stored.directory.CleanShutdownFile;
import io.dsfm.ratis.support.disk.BootId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The state that restricts this node's votes: the {@link VoteRule}, the {@link RecoveryPoll} that it uses when there is
 * no leader to ask, and the {@link AcknowledgedEntryFile}.
 *
 * <p>Threading: any thread. Only the methods that record an acknowledgement wait for the disk, and not under this object's lock.
 */
public final class RecoveryState {

    private VoteRule rule;
    private RecoveryPoll poll;
    /** The polled nodes, including this one, in the order of their indices. Empty until {@link #onVoters}. */
    private List<String> polled = List.of();

    private final AcknowledgedEntryFile record;
    /** Guarded by {@link #record}, whose lock is taken first. */
    private @Nullable EntryId written;

    private boolean isPolling;
    private EntryId admittedAt = EntryId.NONE;

    private RecoveryState(VoteRule rule, RecoveryPoll poll, AcknowledgedEntryFile record, @Nullable EntryId written) {
        this.rule = rule;
        this.poll = poll;
        this.record = record;
        this.written = written;
    }

    /** What is known about the node's previous run. */
    public enum Past {
        /** There was none. */
        NONE,
        /** The data is lost or incomplete. Joining the group establishes what the node may have acknowledged. */
        LOST,
        /** The group releases only committed results, so a crash cannot have lost anything that matters. */
        COMMITTED,
        /** The node may have crashed, unless there is a {@link CleanShutdownFile}. */
        UNKNOWN
    }

    /**
     * Loads the state from the data directory and consumes the previous run's files.
     *
     * @param self this node's index among the {@code nodes} members
     * @param firstPollId a poll id that no earlier run has used
     */
    public static RecoveryState open(Path directory, Past past, int nodes, int self, long firstPollId)
            throws IOException {
        byte[] bootId = BootId.read();
        EntryId recorded = AcknowledgedEntryFile.read(directory, bootId);
        Watermark stopped = CleanShutdownFile.take(directory);
        VoteRule rule;
        boolean isClean = stopped != null && past != Past.LOST || past == Past.NONE;
        if (isClean || past == Past.COMMITTED) {
            rule = VoteRule.clean(stopped == null ? Watermark.NONE : stopped);
        } else {
            boolean isKnown = recorded != null && past != Past.LOST;
            rule = isKnown ? VoteRule.uncleanWithRecord(recorded) : VoteRule.unclean();
        }
        EntryId acknowledged = past == Past.LOST ? null : recorded;
        EntryId first = isClean ? EntryId.NONE : acknowledged;
        RecoveryPoll poll = new RecoveryPoll(nodes, self, firstPollId);
        return new RecoveryState(rule, poll, AcknowledgedEntryFile.start(directory, first, bootId), first);
    }

    /** Sets the nodes to poll (the voters and this node), and abandons any poll in progress. */
    public synchronized void onVoters(List<String> nodes, String self) {
        polled = nodes;
        poll = new RecoveryPoll(nodes.size(), nodes.indexOf(self), poll.pollId() + 1);
        isPolling = false;
    }

    /** Starts participating as a node that has never acknowledged anything. */
    public void begin() {
        synchronized (this) {
            rule = VoteRule.clean(rule.watermark());
        }
        acknowledge(EntryId.NONE); // records that nothing was acknowledged, in case of a crash
    }

    /** Starts participating as a node that may have lost entries up to {@code floor}. */
    public void join(EntryId floor) {
        synchronized (this) {
            Watermark known = rule.watermark();
            rule = VoteRule.uncleanWithRecord(floor);
            rule.learn(known);
            rule.onAdmitted(admittedAt);
        }
        acknowledge(EntryId.NONE);
    }

    public synchronized void onAdmitted(EntryId leaderLastEntry) {
        admittedAt = leaderLastEntry;
        rule.onAdmitted(leaderLastEntry);
    }

    /** Records an acknowledgement. Must be called before the node sends it or, as leader, counts it. */
    public void acknowledge(EntryId entry) {
        synchronized (record) {
            EntryId toRecord = toRecord(entry);
            if (Objects.equals(toRecord, written)) {
                return;
            }
            try {
                record.write(toRecord);
            } catch (IOException e) {
                throw new UncheckedIOException("cannot record an acknowledgement", e);
            }
            written = toRecord;
        }
    }

    private synchronized @Nullable EntryId toRecord(EntryId entry) {
        return rule.toRecord(entry);
    }

    /** Releases the file, once the node acknowledges nothing more. */
    public void close() throws IOException {
        record.close();
    }

    /** Raises the watermark. */
    public synchronized void learn(Watermark known) {
        rule.learn(known);
    }

    /** Reports the last fsynced entry of this node's log. */
    public synchronized void onLog(EntryId lastLog) {
        rule.onLog(lastLog);
    }

    public synchronized VoteRule.Verdict judge(long appliedIndex, EntryId lastLog) {
        return rule.decide(appliedIndex, lastLog);
    }

    public synchronized long candidacyIndex(long appliedIndex, EntryId ownLast) {
        return rule.candidacyIndex(appliedIndex, ownLast);
    }

    /** Processes a leader's progress message, which may be unsolicited or the reply to poll {@code pollId}. */
    public synchronized void onLeader(long term, long lastIndex, Watermark known, long pollId, long ownTerm) {
        boolean isFresh = pollId == poll.pollId() && term == ownTerm;
        rule.onLeader(term, lastIndex, known, isFresh);
    }

    /** Processes a node's reply to a recovery poll. */
    public synchronized void onLogOf(String from, long pollId, EntryId last, Watermark known) {
        rule.learn(known);
        int index = polled.indexOf(from);
        EntryId newest = isPolling && index >= 0 ? poll.onReply(index, pollId, last) : null;
        if (newest != null) {
            rule.onRecoveryPoll(newest, poll.knownAtStart());
            isPolling = false;
        }
    }

    /** Returns the id of the current poll round, starting a poll if none is in progress. */
    public synchronized long pollId(EntryId lastLog) {
        if (!isPolling) {
            poll.begin(lastLog, rule.watermark());
            isPolling = true;
        }
        return poll.pollId();
    }

    /** Completes recovery in a single-node group, where the local log is the only copy. */
    public synchronized void onAlone(EntryId lastLog) {
        rule.onRecoveryPoll(lastLog, rule.watermark());
        rule.onLog(lastLog);
    }

    public synchronized void endPoll() {
        isPolling = false;
    }

    /** Returns the last result known to have been released as final. */
    public synchronized Watermark watermark() {
        return rule.watermark();
    }

    /** Returns an upper bound on the entries acknowledged in this run. Must not be called while recovering. */
    public synchronized EntryId acknowledged() {
        return Objects.requireNonNull(rule.toRecord(EntryId.NONE), "this node is recovering");
    }

    /** Whether this node may still lack entries that it once acknowledged. */
    public synchronized boolean isRecovering() {
        return rule.isRecovering();
    }
}
