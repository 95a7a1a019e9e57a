package io.dsfm.ratis.raft;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.raft.storage.SnapshotHandle;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Receives the events of this node's {@link Raft} replica. Each entry with inputs is reported when it is appended, and
 * again when it is committed.
 *
 * <p>Threading: each method names its thread. The <i>apply thread</i> reports commits and snapshots in log order. A
 * callback that runs under a lock must not append, or wait for another node.
 *
 * <p>Failure: an exception from {@link #onAppended} or {@link #onCommitted} stops the node; no entry is skipped.
 */
public interface RaftListener {

    /**
     * The replica is about to open its log, while the thread that starts it waits.
     *
     * @return the last entry of the snapshot after which the log continues, or null
     */
    @Nullable
    EntryId onOpening() throws IOException;

    /** The newest snapshot, which stands for the purged log and is sent to followers. Any thread; must not block. */
    @Nullable
    SnapshotHandle latestSnapshot();

    /** Whether to skip {@link #onAppended} for an entry that is known. Under the log's lock, or on the apply thread. */
    boolean holds(long term, long index);

    /**
     * An entry is being appended, in log order and under the log's lock. Only the leader may still modify the
     * bytes, if they are the array that it passed to {@link LogWriter#append}. A
     * truncation is not reported: a repeated index implies one, and {@link LogReader#termAt} shows any other.
     */
    void onAppended(long term, long index, byte[] inputs) throws IOException;

    /** The log's writer thread is about to fsync up to this index, and waits for this call. */
    void onFlushing(long writtenIndex);

    /** The group's first inputs are committed. The id is unique, and equal on all nodes. On the apply thread. */
    void onGroupId(long groupId);

    /** The entry is committed, with the process's {@link Durability}. On the apply thread. */
    void onCommitted(long term, long index, byte[] inputs) throws IOException;

    /** Whether the node has yet to find out if it can start from its local snapshot. */
    boolean mayRestoreLocal();

    /** Whether the local snapshot from which the node has started contains this entry. */
    boolean hasRestored(long index);

    /** Replaces {@link #onCommitted} for an entry that it {@link #hasRestored}, and that has no version marker or decision. */
    void onCommittedUnread(long term, long index, int sizeBytes) throws IOException;

    /** An entry without inputs is committed, such as the first of each term. On the apply thread. */
    void onCommittedEmpty(long term);

    /**
     * A committed configuration lists this node among its old or new members. On the apply thread, or under the
     * replica's lock if it came with a snapshot.
     */
    void onMember(EntryId entry);

    /** A new leader is known, which may be this node before it is ready. Under the replica's lock. */
    void onLeaderChanged(long term, String leader);

    /** This node has applied an entry of its own term, and {@code leads} unless deposed since. On the apply thread. */
    void onLeaderReady(long term, boolean leads);

    /** This node has stepped down. Under the replica's lock, except at shutdown. */
    void onSteppedDown(long term);

    /**
     * A leader's snapshot is about to replace this node's, under the replica's lock. The following entries may be
     * appended before {@link #onInstalled}.
     */
    void onInstalling() throws IOException;

    /** Loads the installed snapshot, on the apply thread, and returns its last entry. */
    EntryId onInstalled() throws IOException;

    /** The replica is closing, and reports no more commits. On the apply thread, unless that has failed. */
    void onClosing() throws InterruptedException;
}
