package io.dsfm.ratis.raft.server;

import io.dsfm.ratis.raft.log.SegmentLog;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.jspecify.annotations.Nullable;

/**
 * The log as Ratis's apply thread sees it: an entry with inputs looks like a metadata entry. Ratis then only reports its term and
 * index, and the state machine {@link #take takes} the entry from here. Otherwise Ratis would build and cache a client's
 * reply for each entry on every node, which costs more than applying the entry.
 *
 * <p>A skimmed entry is not even read once the restored state contains it. Otherwise a node could lead only after it had read all of its
 * log since the last portable snapshot.
 *
 * <p>Ratis stores each configuration entry that it applies. From the read until {@link #onApplied}, no snapshot is installed,
 * because that stores a later configuration in the same file.
 *
 * <p>Threading: only the apply thread reads entries.
 */
final class AppliedLog {
    private final LogEntryProto.Builder standIn =
            LogEntryProto.newBuilder().setMetadataEntry(MetadataProto.getDefaultInstance());
    private final LongPredicate isRestored;
    private final Semaphore configurationWrite;
    private final BooleanSupplier isReloading;
    private boolean hasPermit;
    private @Nullable LogEntryProto hidden;
    private int unreadBytes;

    /** {@code isRestored} may wait for the restore. */
    AppliedLog(LongPredicate isRestored, Semaphore configurationWrite, BooleanSupplier isReloading) {
        this.isRestored = isRestored;
        this.configurationWrite = configurationWrite;
        this.isReloading = isReloading;
    }

    RaftLog viewOf(RaftLog log) {
        InvocationHandler handler = (view, method, arguments) ->
                method.getName().equals("get") ? get(log, (Long) arguments[0]) : forward(log, method, arguments);
        return (RaftLog)
                Proxy.newProxyInstance(RaftLog.class.getClassLoader(), new Class<?>[] {RaftLog.class}, handler);
    }

    /** Returns the entry that Ratis is applying, or null if it has no inputs. */
    @Nullable
    LogEntryProto take() {
        LogEntryProto entry = hidden;
        hidden = null;
        return entry;
    }

    /** Returns the size of the entry that Ratis is applying if that was not read, and otherwise 0. */
    int takeUnreadBytes() {
        int bytes = unreadBytes;
        unreadBytes = 0;
        return bytes;
    }

    /** Ratis has applied the entry that it read last. */
    void onApplied() {
        if (hasPermit) {
            hasPermit = false;
            configurationWrite.release();
        }
    }

    private @Nullable LogEntryProto get(RaftLog log, long index) throws RaftLogIOException {
        int bytes = log instanceof SegmentLog own ? own.skimmedBytes(index) : 0;
        TermIndex unread = bytes > 0 && isRestored.test(index) ? log.getTermIndex(index) : null;
        if (unread == null) {
            LogEntryProto entry = log.get(index);
            boolean isConfiguration = entry != null && entry.hasConfigurationEntry();
            return isConfiguration && !tryExcludeInstallation() ? null : hide(entry);
        }
        unreadBytes = bytes;
        return standIn.setTerm(unread.getTerm()).setIndex(index).build();
    }

    /** Returns false if a snapshot has just superseded the entry. */
    private boolean tryExcludeInstallation() {
        configurationWrite.acquireUninterruptibly();
        hasPermit = true;
        if (isReloading.getAsBoolean()) {
            onApplied();
            return false;
        }
        return true;
    }

    private @Nullable LogEntryProto hide(@Nullable LogEntryProto entry) {
        if (entry == null || !entry.hasStateMachineLogEntry()) {
            return entry;
        }
        hidden = entry;
        return standIn.setTerm(entry.getTerm()).setIndex(entry.getIndex()).build();
    }

    private static @Nullable Object forward(RaftLog log, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(log, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
