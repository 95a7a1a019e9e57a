package io.dsfm.ratis.node.request;

import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.RequestKey;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.node.release.Execution;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tells new requests from retries without appending them. Only an instance's thread may read the sessions and keys, so
 * the first transmission of a request starts a lookup, and the client's next transmission finds the verdict.
 *
 * <p>Threading: any thread. The lock is never held during a lookup.
 */
final class RetryLookup {

    private static final int REQUESTS_MAX = 8_192;
    /** How often all verdicts are dropped, so that those of clients that never resend do not use up the room. */
    private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(5);

    record Request(
            long clientId,
            long sessionId,
            Owner sender,
            long number,
            @Nullable RequestKey key) {}

    enum Verdict {
        /** The lookup has not finished. */
        PENDING,
        /** The state machine would execute the request. */
        NEW,
        /** The request would get a stored result, or the news that its session has ended. */
        NOT_NEW
    }

    private final Execution execution;
    private final Map<Request, Verdict> verdicts = new HashMap<>();
    private List<Request> waiting = new ArrayList<>();
    private long clearedNanos = System.nanoTime();

    RetryLookup(Execution execution) {
        this.execution = execution;
    }

    /** Returns {@link Verdict#NEW} only once per lookup, because an earlier transmission may be executed afterwards. */
    synchronized Verdict take(Request request) {
        long nowNanos = System.nanoTime();
        if (nowNanos - clearedNanos >= KEPT_NANOS) {
            clearedNanos = nowNanos;
            verdicts.clear();
            waiting.clear(); // also recovers from a task that the instance has rejected or dropped
        }
        Verdict verdict = verdicts.get(request);
        if (verdict == Verdict.NEW) {
            verdicts.remove(request);
        } else if (verdict == null && verdicts.size() < REQUESTS_MAX) {
            verdicts.put(request, Verdict.PENDING);
            waiting.add(request);
            if (waiting.size() == 1) {
                CompletableFuture<?> unused = execution.mostAdvanced().execute(this::lookUp);
            }
        }
        return verdict == null ? Verdict.PENDING : verdict;
    }

    private int lookUp(Replica replica) {
        List<Request> requests = takeWaiting();
        for (Request request : requests) {
            boolean isNew = replica.isUnused(request.clientId, request.sessionId, request.sender, request.number)
                    && (request.key == null || replica.indexOf(request.key) == 0);
            store(request, isNew ? Verdict.NEW : Verdict.NOT_NEW);
        }
        return requests.size();
    }

    private synchronized List<Request> takeWaiting() {
        List<Request> taken = waiting;
        waiting = new ArrayList<>();
        return taken;
    }

    private synchronized void store(Request request, Verdict verdict) {
        verdicts.replace(request, verdict);
    }
}
