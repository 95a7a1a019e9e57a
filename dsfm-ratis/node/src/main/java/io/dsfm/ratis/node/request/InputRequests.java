package io.dsfm.ratis.node.request;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.proto.LoggedInput;
import io.dsfm.ratis.proto.LoggedInputs;
import io.dsfm.ratis.raft.LogReader;
import io.dsfm.ratis.stored.directory.RestoredCalls;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Reads clients' requests from the committed log.
 *
 * <p>Threading: any thread. Reads take turns on a thread that exists only while there are any.
 */
public final class InputRequests {

    private static final int PAGE_BYTES = 256 << 10;
    private static final int WAITING_READS_MAX = 256;

    private final Executor reader = new ThreadPoolExecutor(
            0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(WAITING_READS_MAX), Daemons.named("inputs"));

    private record Id(long clientId, long number) {}

    /** Returns a page of whole entries that starts at {@code from}. Fails if too many reads are waiting. */
    public CompletableFuture<LoggedInputs> read(LogReader log, long from) {
        return CompletableFuture.completedFuture(from).thenApplyAsync(first -> page(log, first), reader);
    }

    /** Like {@link #read}, for the calls from before a restore. */
    public CompletableFuture<LoggedInputs> readRestored(RestoredCalls calls, long offset) {
        return CompletableFuture.completedFuture(offset).thenApplyAsync(first -> page(calls, first), reader);
    }

    private static LoggedInputs page(RestoredCalls calls, long offset) {
        try {
            return calls.read(offset, PAGE_BYTES);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static LoggedInputs page(LogReader log, long from) {
        long committed = log.committedIndex();
        long start = log.startIndex() < 0 ? committed + 1 : log.startIndex();
        LoggedInputs.Builder page = LoggedInputs.newBuilder().setStartIndex(start);
        if (from < start) {
            return page.build(); // purged, as the start index tells the client
        }
        try {
            long bytes = 0;
            for (long index = from; index <= committed && bytes < PAGE_BYTES; index++) {
                InputBatch entry = log.read(index);
                page.setThroughIndex(index).addAllInputs(entry == null ? List.of() : requests(entry));
                bytes += entry == null ? 1 : entry.bytes().length; // entries without inputs must end a page too
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return page.build();
    }

    /**
     * Returns one request for each client and number. Within a session, the first copy decides, unless it came too early.
     * Otherwise, only the sessions of that time could choose among copies that differ.
     */
    static List<LoggedInput> requests(InputBatch entry) {
        Map<Id, LoggedInput> requests = new HashMap<>();
        Map<Id, Input.Submit> inOrder = new HashMap<>();
        for (Input input : entry.inputs()) {
            if (input instanceof Input.OpenSession open) {
                inOrder.keySet().removeIf(id -> id.clientId == open.clientId());
            } else if (input instanceof Input.Submit submit) {
                Id id = new Id(submit.clientId(), submit.requestNumber());
                // If the next request came before this one, it was too early, and its next copy decides.
                inOrder.remove(new Id(id.clientId, id.number + 1));
                LoggedInput copy = LoggedInput.newBuilder()
                        .setIndex(entry.index())
                        .setClientId(id.clientId)
                        .setRequestNumber(id.number)
                        .setCaller(submit.caller())
                        .setKeyHash(
                                submit.key() == null
                                        ? ByteString.EMPTY
                                        : ByteString.copyFrom(submit.key().bytes()))
                        .setKey(submit.keyText())
                        .setInput(ByteString.copyFrom(entry.bytes(), submit.offset(), submit.length()))
                        .build();
                Input.Submit first = inOrder.putIfAbsent(id, submit);
                boolean isRepeat = first != null
                        && first.sessionId() == submit.sessionId()
                        && first.owner().equals(submit.owner());
                if (isRepeat || submit.skip()) {
                    continue;
                }
                LoggedInput earlier = requests.putIfAbsent(id, copy);
                if (earlier != null && !earlier.equals(copy)) {
                    var ambiguous = copy.toBuilder()
                            .clearInput()
                            .clearCaller()
                            .clearKeyHash()
                            .clearKey()
                            .setAmbiguous(true);
                    requests.put(id, ambiguous.build());
                }
            }
        }
        return List.copyOf(requests.values());
    }
}
