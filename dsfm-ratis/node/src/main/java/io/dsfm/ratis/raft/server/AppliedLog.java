package io.dsfm.ratis.raft.server;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * The log as Ratis's apply thread sees it: an entry with inputs looks like a metadata entry. Ratis then only reports its term and
 * index, and the state machine {@link #take takes} the entry from here. Otherwise Ratis would build and cache a client's
 * reply for each entry on every node, which costs more than applying the entry.
 *
 * <p>Threading: only the apply thread reads entries.
 */
final class AppliedLog {
    private final LogEntryProto.Builder standIn =
            LogEntryProto.newBuilder().setMetadataEntry(MetadataProto.getDefaultInstance());
    private @Nullable LogEntryProto hidden;

    RaftLog viewOf(RaftLog log) {
        InvocationHandler handler = (view, method, arguments) ->
                method.getName().equals("get") ? hide(log.get((Long) arguments[0])) : forward(log, method, arguments);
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
