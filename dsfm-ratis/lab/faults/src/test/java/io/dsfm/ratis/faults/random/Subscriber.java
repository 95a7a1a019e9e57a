package io.dsfm.ratis.faults.random;

import io.dsfm.ratis.client.ResultStream;
import io.dsfm.ratis.client.StreamEndedException;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.faults.Threads;
import io.dsfm.ratis.stream.ResultFilter;
import io.dsfm.ratis.stream.StreamResult;
import io.dsfm.ratis.wire.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/**
 * Follows the result stream, and starts again at the oldest result if the stream ends, as after a revocation.
 *
 * <p>Threading: its own thread; any thread may ask for its position.
 */
final class Subscriber implements AutoCloseable {

    private static final Duration POLL = Duration.ofMillis(200);

    private static final Duration SLOW_RESULT = Duration.ofMillis(12);
    private static final int SMALL_WINDOW_BYTES = 1 << 10;

    private final String name;
    private final Results results;
    private volatile boolean isSlow;
    private volatile boolean isClosed;
    private volatile long first = Long.MAX_VALUE;
    private volatile long last;
    private volatile String node = "";
    private volatile String lastFailure = "none";

    Subscriber(
            String name,
            Hosts hosts,
            List<String> nodes,
            ResultFilter filter,
            boolean startsSlowly,
            Results results,
            Consumer<StreamResult> check) {
        this.name = name;
        this.isSlow = startsSlowly;
        this.results = results;
        List<String> order = new ArrayList<>(nodes);
        Threads.start(() -> {
            while (!isClosed) {
                StreamOptions options = StreamOptions.builder(Clients.addressesOf(order))
                        .from(StreamOptions.OLDEST)
                        .filter(filter)
                        .build();
                if (startsSlowly) {
                    options = options.withWindowBytes(SMALL_WINDOW_BYTES);
                }
                follow(ResultStream.open(options, noting(hosts.transport(Clients.ENDPOINT))), filter.isAll(), check);
                Collections.rotate(
                        order, -1); // the first node may be cut off, and have only results that lead to a gap
                Threads.pause(POLL);
            }
        });
    }

    static Subscriber ofAll(String name, Hosts hosts, List<String> nodes, boolean startsSlowly, Results results) {
        return new Subscriber(
                name,
                hosts,
                nodes,
                ResultFilter.ALL,
                startsSlowly,
                results,
                result -> results.onStreamed(result, name));
    }

    /** Notes the node of each connection, because a stream does not say which one it reads from. */
    private Transport noting(Transport transport) {
        return (Transport) Proxies.of(List.of(Transport.class), (method, arguments) -> {
            if (method.getName().equals("address")) {
                node = (String) arguments[0];
            }
            return method.invoke(transport, arguments);
        });
    }

    private void follow(ResultStream stream, boolean isComplete, Consumer<StreamResult> check) {
        long before = 0;
        try (stream) {
            while (!isClosed) {
                StreamResult result = stream.take(POLL);
                if (result == null) {
                    lastFailure = stream.lastFailure();
                    continue;
                }
                boolean hasGap = isComplete && before > 0 && result.sequence() > before + 1;
                if (hasGap || result.sequence() <= before) {
                    results.onBroken(name + " went from sequence " + before + " to " + result.sequence());
                } else if (!isComplete && before > 0) {
                    results.events.onPrivateStream(before, result.sequence());
                }
                check.accept(result);
                before = result.sequence();
                first = Math.min(first, before);
                last = before;
                if (isSlow) {
                    Patience.pace(SLOW_RESULT);
                }
            }
        } catch (StreamEndedException e) {
            lastFailure = e.getMessage();
        } catch (InterruptedException | RuntimeException e) {
            results.onBroken(name + " failed: " + e);
        }
    }

    /** Reads at full speed from now on, but keeps its window. */
    void hurry() {
        isSlow = false;
    }

    long first() {
        return first;
    }

    long last() {
        return last;
    }

    @Override
    public void close() {
        isClosed = true;
    }

    @Override
    public String toString() {
        return name + " waits at node " + node + " after sequence " + last + "; last failure: " + lastFailure;
    }
}
