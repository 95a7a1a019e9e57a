package io.dsfm.ratis.node;

import io.dsfm.ratis.core.EntryId;
import io.dsfm.ratis.core.Input;
import io.dsfm.ratis.core.InputBatchCodec;
import io.dsfm.ratis.core.MachineLostException;
import io.dsfm.ratis.core.UncommittedTail;
import io.dsfm.ratis.disk.DeferredDeletion;
import io.dsfm.ratis.node.log.LogData;
import io.dsfm.ratis.node.log.LogWorkerThread;
import io.dsfm.ratis.node.log.RatisMembers;
import io.dsfm.ratis.node.membership.Members;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.Snapshots;
import io.dsfm.ratis.node.snapshot.SnapshotStore;
import io.dsfm.ratis.peer.FlushHook;
import io.dsfm.ratis.proto.Leader;
import io.dsfm.ratis.thread.Fatal;
import io.dsfm.statemachine.Digest64;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * The state machine that Ratis calls. It executes nothing itself, but passes each entry to {@link Execution} twice: on
 * append, for speculative execution, and on commit. It also reports leadership changes and lets Ratis install
 * snapshots. The node takes snapshots on its own schedule.
 *
 * <p>Threading: called by Ratis's threads. Appends arrive under Ratis's log lock, commits on its apply thread. Nothing
 * here waits for an entry to be executed.
 *
 * <p>Failure: an unreadable entry stops the node; entries are never skipped.
 */
final class GroupStateMachine extends BaseStateMachine {

    /** Receives Raft's events as well as the execution events of {@link Execution.Listener}. */
    interface Listener extends Execution.Listener {

        /** The known leader has changed, possibly to none or to this node. */
        void onLeaderChanged(Leader leader);

        /** This node has become a ready leader in {@code term} or, if {@code leads} is false, is not the leader. */
        void onLeader(long term, boolean leads);

        /** The log continues after a snapshot, whose results are final even if it has not been restored yet. */
        void onSnapshot(SnapshotStore.Stored snapshot);

        /** An entry is committed; {@code marker} is its {@link InputBatchCodec#versionMarker}. */
        default void onApplied(long index, @Nullable Input marker) {}

        /** A committed configuration entry lists this node among its old or new members. */
        void onMember(EntryId entry);

        /** The log's first entry with inputs, which defines the group id, has been committed. */
        void onGroupId(long groupId);
    }

    private final Execution execution;
    private final SnapshotStore store;
    private final Snapshots snapshots;
    private final StartupRestore startup;
    private final Members members;
    private final Listener events;
    private final Fatal fatal;
    /** Whether an entry has been applied or a snapshot restored since startup. */
    private boolean hasApplied;

    private boolean isAbandoned;

    /** The snapshots that an installation replaces. Ratis deletes them under the lock that votes and heartbeats need. */
    private volatile DeferredDeletion replaced = DeferredDeletion.of(List.of());

    private final DataApi data;

    GroupStateMachine(
            Execution execution,
            SnapshotStore store,
            Snapshots snapshots,
            StartupRestore startup,
            Members members,
            Listener events,
            LogWorkerThread logThread,
            Fatal fatal) {
        this.execution = execution;
        this.store = store;
        this.snapshots = snapshots;
        this.startup = startup;
        this.members = members;
        this.events = events;
        this.fatal = fatal;
        this.data = new DataApi() {
            @Override
            public CompletableFuture<Void> flush(long writtenIndex) {
                logThread.onWriting();
                FlushHook.onFlushing(getServer().join());
                execution.flushes().await(writtenIndex);
                return CompletableFuture.completedFuture(null);
            }
        };
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage) throws IOException {
        super.initialize(server, groupId, storage);
        getLifeCycle().startAndTransition(() -> {
            store.init(storage);
            execution.start(events);
            SnapshotStore.Stored newest =
                    startup.prepare(storage.getStorageDir().getCurrentDir().toPath(), server.getProperties());
            if (newest != null) {
                continueAfter(newest);
            }
        });
    }

    /** A snapshot is about to be installed. The leader sends the following entries without waiting for it to load. */
    @Override
    public void pause() {
        try {
            store.forceTransfers();
            replaced.close();
            replaced = DeferredDeletion.of(store.files());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot store the received snapshot: " + e.getMessage(), e);
        }
        startup.supersede();
        execution.suspend();
        if (getLifeCycleState() != LifeCycle.State.PAUSED) { // already paused if an earlier installation failed
            getLifeCycle().transition(LifeCycle.State.PAUSING);
            getLifeCycle().transition(LifeCycle.State.PAUSED);
        }
    }

    /** Loads the snapshot that Ratis installed while this machine was paused. */
    @Override
    public void reinitialize() throws IOException {
        try {
            loadInstalled();
        } catch (IOException | RuntimeException e) {
            if (!tryAbandon()) {
                throw e;
            }
        }
    }

    /**
     * Returns whether the division is closing, in which case a failure must not be thrown: Ratis's apply thread would
     * spin for ever, and the shutdown would wait for it. The remaining entries are ignored instead.
     */
    private boolean tryAbandon() {
        RaftServer server = getServer().getNow(null);
        isAbandoned = server != null && server.getLifeCycleState().isClosingOrClosed();
        return isAbandoned;
    }

    private void loadInstalled() throws IOException {
        getLifeCycle().startAndTransition(() -> {
            replaced.close();
            startup.awaitSuperseded();
            SnapshotStore.Stored installed = store.onInstalled();
            requireSameLog(installed);
            try {
                execution.restore(installed.file(), store.identity(), installed.entry());
            } catch (IOException e) {
                if (e.getCause() instanceof MachineLostException) {
                    fatal.onFatal("no instance could restore the received snapshot: " + e.getMessage(), e);
                }
                throw e;
            }
            continueAfter(installed);
            execution.open();
            startup.onInstalled();
        });
    }

    /**
     * Stops the node if its log conflicts with the installed snapshot. Ratis keeps a log that extends past the snapshot
     * even if it holds a deposed leader's uncommitted entries. A restart discards that log.
     */
    private void requireSameLog(SnapshotStore.Stored installed) throws IOException {
        long own = execution.feed().termAt(installed.index());
        if (own != UncommittedTail.NO_TERM && own != installed.term()) {
            IOException failure =
                    new IOException("this node's log conflicts with the snapshot that it received; restart the node to"
                            + " discard the log: index=" + installed.index() + ", term=" + own + ", snapshot's term="
                            + installed.term());
            fatal.onFatal(String.valueOf(failure.getMessage()), failure);
            throw failure;
        }
    }

    private void continueAfter(SnapshotStore.Stored stored) {
        hasApplied = true;
        events.onSnapshot(stored);
        setLastAppliedTermIndex(TermIndex.valueOf(stored.term(), stored.index()));
    }

    /** An append on the leader. Called in log order, under the log lock. */
    @Override
    public TransactionContext preAppendTransaction(TransactionContext transaction) throws IOException {
        RaftServer.Division division = division();
        byte[] bytes = LogData.of(transaction.getStateMachineLogEntry());
        onAppended(division.getInfo().getCurrentTerm(), division.getRaftLog().getNextIndex(), bytes);
        return transaction;
    }

    /**
     * An append on a follower. Called in log order, under the log lock. Ratis also calls this on commit for entries
     * that were in the log at startup; skipping their decoding speeds up the replay of a long log.
     */
    @Override
    public TransactionContext startTransaction(LogEntryProto entry, RaftPeerRole role) {
        if (!execution.feed().holds(new EntryId(entry.getTerm(), entry.getIndex()))) {
            onAppended(entry.getTerm(), entry.getIndex(), LogData.of(entry.getStateMachineLogEntry()));
        }
        return super.startTransaction(entry, role);
    }

    private void onAppended(long term, long index, byte[] bytes) {
        try {
            if (!execution.feed().isOpen()) { // opening wakes every instance
                execution.open();
            }
            execution.onAppended(InputBatchCodec.decode(term, index, bytes));
        } catch (IOException | RuntimeException e) {
            fatal.onFatal("cannot execute a log entry: index=" + index + ", " + e.getMessage(), e);
        }
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        if (isAbandoned) {
            return CompletableFuture.completedFuture(Message.EMPTY);
        }
        try {
            if (!hasApplied) {
                hasApplied = true;
                events.onGroupId(identity(entry));
            }
            events.onApplied(
                    entry.getIndex(),
                    InputBatchCodec.versionMarker(
                            entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer()));
            execution.onCommitted(new EntryId(entry.getTerm(), entry.getIndex()));
            execution.flushes().onCommitted(entry.getTerm());
            updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
            snapshots.onCommitted(entry.getStateMachineLogEntry().getLogData().size());
        } catch (IOException | RuntimeException e) {
            fatal.onFatal("cannot execute a log entry: index=" + entry.getIndex() + ", " + e.getMessage(), e);
            if (!tryAbandon()) {
                throw new IllegalStateException("stopping the node: index=" + entry.getIndex(), e);
            }
        }
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    /**
     * Derives the group id from the random Ratis client id in the first entry with inputs. The group id is therefore
     * the same on all nodes of a group and differs between groups.
     */
    private static long identity(LogEntryProto first) {
        long identity = Digest64.EMPTY;
        for (byte one : first.getStateMachineLogEntry().getClientId().toByteArray()) {
            identity = Digest64.append(identity, one);
        }
        return identity;
    }

    /** Entries without inputs, such as the first entry of each term, are committed up to this index. */
    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        super.notifyTermIndexUpdated(term, index);
        execution.flushes().onCommitted(term);
        execution.release().drain();
    }

    /** A Raft configuration was committed or arrived with a snapshot. */
    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto members) {
        super.notifyConfigurationChanged(term, index, members);
        if (RatisMembers.hasOrWillHave(members, getId().toString())) {
            events.onMember(new EntryId(term, index));
        }
    }

    /**
     * Called once a quorum has confirmed that this node was the leader after the query arrived. The release thread
     * checks that it is ready.
     */
    @Override
    public CompletableFuture<Message> query(Message request) {
        return execution
                .release()
                .query(request.getContent().toByteArray())
                .thenApply(answer -> Message.valueOf(UnsafeByteOperations.unsafeWrap(answer)));
    }

    /**
     * Ratis calls {@code flush} before each fsync and waits for it, which is how
     * {@link io.dsfm.ratis.node.log.FlushDelay} takes effect.
     */
    @Override
    public DataApi data() {
        return data;
    }

    private RaftServer.Division division() throws IOException {
        return getServer().join().getDivision(getGroupId());
    }

    /** Never called, because Ratis's automatic snapshots are disabled. */
    @Override
    public long takeSnapshot() {
        return store.getLatestSnapshot() == null
                ? -1
                : store.getLatestSnapshot().getIndex();
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return store;
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId newLeader) {
        awaitFirstEntry();
        if (!getId().equals(newLeader)) {
            leads(false);
        }
        events.onLeaderChanged(members.leader(newLeader == null ? null : newLeader.toString()));
    }

    /** Disables the flush delay until the new leader's first entry is committed. */
    private void awaitFirstEntry() {
        try {
            execution.flushes().onLeaderChanged(division().getInfo().getCurrentTerm());
        } catch (IOException e) {
            fatal.onFatal("the Raft division has been closed", e);
        }
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        leads(false);
        events.onLeaderChanged(Leader.getDefaultInstance());
    }

    @Override
    public void notifyLeaderReady() {
        if (leads(true)) { // leadership may already have been lost
            events.onLeaderChanged(members.leader(getId().toString()));
        }
    }

    private boolean leads(boolean isReportedReady) {
        try {
            DivisionInfo info = division().getInfo();
            boolean leads = isReportedReady && info.isLeader();
            events.onLeader(info.getCurrentTerm(), leads);
            return leads;
        } catch (IOException e) {
            fatal.onFatal("the Raft division has been closed", e);
            return false;
        }
    }

    @Override
    public void notifyLogFailed(Throwable cause, LogEntryProto failed) {
        fatal.onFatal("cannot write the log: entry=" + (failed == null ? "none" : failed.getIndex()), cause);
    }

    @Override
    public void close() throws IOException {
        getLifeCycle().checkStateAndClose(() -> {
            try {
                execution.stop();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted while the instances stopped", e);
            }
        });
    }
}
