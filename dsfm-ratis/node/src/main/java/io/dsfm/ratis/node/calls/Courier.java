package io.dsfm.ratis.node.calls;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.dsfm.ratis.node.calls.Routes.Failure;
import io.dsfm.ratis.proto.Calls;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Decides when to read the outbox, and hands each pair to its {@link Delivery}. It lives as long as its node's role and the
 * service's version stay the same.
 *
 * <pre>
 * WATCHING  -- it leads, the service has used calls, and every member supports them -->  FOUNDING
 * WATCHING  -- it follows and the group is founded, or the service library is too old -->  ENDED
 * FOUNDING  -- $Found is committed -->  DELIVERING
 * FOUNDING  -- $Found has failed -->  WATCHING
 * </pre>
 *
 * <p>A leader submits {@code $Found} even if the group is founded. A restored service takes its new history id before its first
 * input, so an earlier read could name the old one.
 *
 * <p>The outbox is read only after a result was released, one read at a time, so an idle group reads nothing. Reads keep a
 * distance that grows while they find no calls. That batches calls, and keeps the cost for other inputs low.
 *
 * <p>Threading: one thread.
 */
final class Courier {

    static final long PAUSE_NANOS_MIN = MILLISECONDS.toNanos(5);
    static final long PAUSE_NANOS_MAX = MILLISECONDS.toNanos(40);
    /** The pause while a leader's service has never used calls. */
    static final long WATCH_NANOS = MILLISECONDS.toNanos(200);
    /** The pause on a follower, after a failed read, and between the reads that list all pairs. */
    static final long SLOW_NANOS = SECONDS.toNanos(1);

    private static final Logger LOG = LoggerFactory.getLogger(Courier.class);
    /** A single read may fail for a harmless reason, such as a change of the version. */
    private static final int FAILED_READS_TO_WARN = 3;

    /** What a courier needs to know about its node. */
    interface Node {

        /** The group's name today. */
        String group();

        /** A shard is founded by its opener, with the map. */
        boolean isShard();

        /** The sequence of the last final result, which any later read reflects. */
        long sequence();

        /** Returns why the protocol's inputs may not be written yet, or null. */
        @Nullable
        String whyUnsupported();

        /** The committed state has a founded name, so the log has had the protocol's inputs. */
        void onFounded();
    }

    private enum State {
        WATCHING,
        FOUNDING,
        DELIVERING,
        ENDED
    }

    private final boolean leads;
    private final Node node;
    private final Routes routes;
    private final LongSupplier nanoClock;
    private final Map<String, Delivery> deliveries = new TreeMap<>();
    private final RateLimitedWarning warning = new RateLimitedWarning();

    private State state = State.WATCHING;
    /** The last read while watching. */
    private Calls.Pairs watched = Calls.Pairs.getDefaultInstance();

    private String problem = "";
    private boolean isReading;
    /** The reads that have failed since the last successful one. */
    private long failedReads;
    /** The last sequence that a read has reflected, or that the read in flight will. */
    private long readSequence;
    /** The same for the reads that list all pairs. */
    private long listedSequence;

    private long readNanos;
    private long listedNanos;
    private long pauseNanos;

    Courier(boolean leads, Node node, Routes routes, LongSupplier nanoClock) {
        this.leads = leads;
        this.node = node;
        this.routes = routes;
        this.nanoClock = nanoClock;
        readNanos = nanoClock.getAsLong();
        listedNanos = readNanos - SLOW_NANOS;
    }

    /** Starts what is due. Returns how long this may wait, unless an answer arrives or {@link #awaitedSequence} is passed. */
    long doWork() {
        long nowNanos = nanoClock.getAsLong();
        long waitNanos = Long.MAX_VALUE;
        boolean hasUnreadCalls = false;
        for (Delivery delivery : deliveries.values()) {
            waitNanos = Math.min(waitNanos, delivery.doWork(nowNanos));
            hasUnreadCalls |= delivery.hasUnreadCalls();
        }
        if (isReading || state == State.FOUNDING || state == State.ENDED) {
            return waitNanos;
        }
        long readWaitNanos = untilRead(nowNanos, hasUnreadCalls);
        if (readWaitNanos > 0) {
            return Math.min(waitNanos, readWaitNanos);
        }
        read(nowNanos);
        return waitNanos;
    }

    /** Returns the sequence beyond which a result calls for {@link #doWork}; {@link Long#MAX_VALUE} if none does. */
    long awaitedSequence() {
        return isReading || state == State.FOUNDING || state == State.ENDED ? Long.MAX_VALUE : readSequence;
    }

    /** The pairs by name; none on a follower. */
    List<PairStatus> pairs() {
        if (state == State.DELIVERING) {
            return deliveries.values().stream().map(Delivery::status).toList();
        }
        return watched.getPairsList().stream().map(this::statusWhileWatching).toList();
    }

    private PairStatus statusWhileWatching(Calls.Pair pair) {
        String own = watched.getName().isEmpty() ? node.group() : watched.getName();
        String peer = pair.getPeer().isEmpty() ? own : pair.getPeer();
        return Delivery.status(pair, peer, peer.equals(own) || routes.hasAddress(peer), problem);
    }

    private long untilRead(long nowNanos, boolean hasUnreadCalls) {
        long sequence = node.sequence();
        long sinceReadNanos = nowNanos - readNanos;
        if (sequence > readSequence || hasUnreadCalls) {
            boolean isHurried = hasUnreadCalls && pauseNanos <= PAUSE_NANOS_MAX;
            return (isHurried ? PAUSE_NANOS_MIN : pauseNanos) - sinceReadNanos;
        }
        return sequence > listedSequence ? listedNanos + SLOW_NANOS - nowNanos : Long.MAX_VALUE;
    }

    private void read(long nowNanos) {
        boolean listsAll = state == State.WATCHING || nowNanos - listedNanos >= SLOW_NANOS;
        Calls.OutboxRequest.Builder request = Calls.OutboxRequest.newBuilder().setAll(listsAll);
        for (Delivery delivery : deliveries.values()) {
            Calls.OutboxRequest.Read read = delivery.nextRead(nowNanos);
            if (read != null) {
                request.addReads(read);
            }
        }
        isReading = true;
        readSequence = node.sequence();
        readNanos = nowNanos;
        if (listsAll) {
            listedSequence = readSequence;
            listedNanos = nowNanos;
        }
        routes.read(request.build(), this::onRead);
    }

    private void onRead(Calls.@Nullable Pairs pairs, @Nullable Failure failure) {
        isReading = false;
        if (pairs == null) {
            onReadFailed(failure);
            return;
        }
        failedReads = 0;
        if (state == State.DELIVERING) {
            deliver(pairs);
        } else {
            watch(pairs);
        }
    }

    private void onReadFailed(Failure failure) {
        failedReads++;
        if (failure.kind() == Failure.Kind.UNIMPLEMENTED) {
            state = State.ENDED;
        } else if (leads && failedReads >= FAILED_READS_TO_WARN) { // a follower's reads hold up no call
            warning.log(
                    LOG,
                    Level.WARN,
                    "read",
                    "cannot read the outbox, so any new calls between groups wait; retrying: group=" + node.group()
                            + ", failedReads=" + failedReads + ", cause=" + failure.message());
        }
        readAllAfter(SLOW_NANOS);
    }

    /** Makes the next read list all pairs, whether or not there is another result by then. */
    private void readAllAfter(long nanos) {
        readSequence = -1;
        readNanos = nanoClock.getAsLong();
        listedNanos = readNanos - SLOW_NANOS;
        pauseNanos = nanos;
    }

    private void watch(Calls.Pairs pairs) {
        boolean isFounded = !pairs.getName().isEmpty();
        if (isFounded) {
            node.onFounded();
        }
        if (!leads) {
            state = isFounded ? State.ENDED : State.WATCHING;
            pauseNanos = SLOW_NANOS;
            return;
        }
        watched = pairs;
        pauseNanos = WATCH_NANOS;
        if (pairs.getHistory() == 0 || node.isShard() && !isFounded) {
            return;
        }
        String unsupported = node.whyUnsupported();
        if (unsupported == null) {
            state = State.FOUNDING;
            routes.found(this::onFound);
        } else {
            problem = unsupported;
            readAllAfter(SLOW_NANOS);
        }
    }

    private void onFound(Calls.@Nullable Description description, @Nullable Failure failure) {
        if (description != null && !description.getFounded().getName().isEmpty()) {
            node.onFounded();
            state = State.DELIVERING;
            readAllAfter(0);
        } else {
            problem = "this group is not founded" + (failure == null ? "" : ": " + failure.message());
            state = State.WATCHING;
            readAllAfter(SLOW_NANOS);
        }
    }

    private void deliver(Calls.Pairs pairs) {
        Sender sender = new Sender(pairs.getName(), node.group(), pairs.getHistory());
        Set<String> listed = new HashSet<>();
        boolean hasCalls = false;
        for (Calls.Pair pair : pairs.getPairsList()) {
            listed.add(pair.getPeer());
            hasCalls |= pair.getItemsCount() > 0;
            deliveries
                    .computeIfAbsent(pair.getPeer(), peer -> new Delivery(peer, sender, routes, nanoClock))
                    .onRead(pair);
        }
        deliveries.forEach((peer, delivery) -> {
            if (!listed.contains(peer)) {
                delivery.onUnlisted();
            }
        });
        pauseNanos = hasCalls ? PAUSE_NANOS_MIN : Math.min(Math.max(PAUSE_NANOS_MIN, 2 * pauseNanos), PAUSE_NANOS_MAX);
    }
}
