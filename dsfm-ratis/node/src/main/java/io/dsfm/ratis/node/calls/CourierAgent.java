package io.dsfm.ratis.node.calls;

import io.dsfm.ratis.config.NamedGroup;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.ShardMap;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.request.GroupFeatures;
import io.dsfm.ratis.proto.Calls;
import io.netty.util.concurrent.Future;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a service's {@link Courier} on the event loop of the node's links. A turn follows each batch of answers, a timer, or a
 * result that the courier waits for. A node that runs no service never takes a turn.
 *
 * <p>Threading: any thread may call the public methods, which take no lock. The rest runs on the event loop.
 */
public final class CourierAgent {

    private static final Logger LOG = LoggerFactory.getLogger(CourierAgent.class);
    /** How old the published status of the pairs may be. */
    private static final long STATUS_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * What a courier lives for.
     *
     * @param ledTerm the term in which this node leads; 0 on a follower
     * @param version the service's version
     * @param choiceIndex the entry of an operator's last choice, after which the service takes a new history id
     */
    public record Duty(long ledTerm, int version, long choiceIndex) {}

    private final NodeConfig config;
    private final GroupLinks links;
    private final LocalReads reads;
    private final Introductions introductions;
    private final Execution execution;
    private final GroupFeatures features;
    private final Supplier<String> groupId;
    private final Supplier<@Nullable Duty> duties;
    private final AtomicBoolean isTurnQueued = new AtomicBoolean();
    private final Runnable turn = this::turn;

    private volatile @Nullable Duty duty;
    private volatile long awaitedSequence = Long.MAX_VALUE;
    private volatile List<PairStatus> pairs = List.of();
    private volatile boolean isClosed;

    private @Nullable Courier courier;
    /** Counts the couriers, so that a late answer cannot reach a former one. */
    private long generation;

    private @Nullable Future<?> timer;
    private long timerNanos;
    private long statusNanos = System.nanoTime();

    /**
     * Creates the agent, which is idle until {@link #onTick}.
     *
     * @param duties returns null while the node runs no service
     */
    public CourierAgent(
            NodeConfig config,
            GroupLinks links,
            Introductions introductions,
            Execution execution,
            GroupFeatures features,
            Supplier<String> groupId,
            Supplier<@Nullable Duty> duties) {
        this.config = config;
        this.links = links;
        this.introductions = introductions;
        this.reads = new LocalReads(execution.queries(), links.loop());
        this.execution = execution;
        this.features = features;
        this.groupId = groupId;
        this.duties = duties;
    }

    /** Call it regularly, and after a change of the leader. */
    public void onTick() {
        Duty now = duties.get();
        if (now == null ? duty != null : !now.equals(duty)) {
            wake();
        } else {
            onReleased();
        }
    }

    /** Results may have been released. */
    public void onReleased() {
        if (sequence() > awaitedSequence) {
            wake();
        }
    }

    /** The pairs by name; none unless this node leads. */
    public List<PairStatus> pairs() {
        return pairs;
    }

    /** Starts nothing any more. */
    public void close() {
        isClosed = true;
        wake();
    }

    private long sequence() {
        return execution.release().released().sequence();
    }

    private void wake() {
        if (!isTurnQueued.get() && isTurnQueued.compareAndSet(false, true)) {
            try {
                links.loop().execute(turn);
            } catch (RejectedExecutionException e) {
                LOG.debug("the courier's event loop has ended", e);
            }
        }
    }

    private void turn() {
        isTurnQueued.set(false);
        Duty now = isClosed ? null : duties.get();
        if (now == null || !now.equals(duty)) {
            replaceCourier(now);
        }
        Courier current = courier;
        if (current != null) {
            guarded(() -> doWork(current));
        }
    }

    private void replaceCourier(@Nullable Duty next) {
        long own = ++generation;
        duty = next;
        pairs = List.of();
        awaitedSequence = Long.MAX_VALUE;
        Routes routes = new LinkRoutes(links, reads, introductions, this::found, callback -> onAnswer(own, callback));
        courier = next == null ? null : new Courier(next.ledTerm() != 0, new OwnNode(), routes, System::nanoTime);
    }

    private void onAnswer(long ofGeneration, Runnable callback) {
        if (ofGeneration == generation) {
            guarded(callback);
            wake();
        }
    }

    /** A courier has no state that matters, so another one takes over at the next tick. */
    private void guarded(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException e) {
            LOG.warn("the delivery of calls failed, and starts again: group={}", config.group(), e);
            replaceCourier(null);
        }
    }

    private void doWork(Courier current) {
        long sequence = sequence();
        long waitNanos = current.doWork();
        long nowNanos = System.nanoTime();
        if (nowNanos - statusNanos >= 0) {
            pairs = current.pairs();
            statusNanos = nowNanos + STATUS_NANOS;
        } else {
            waitNanos = Math.min(waitNanos, statusNanos - nowNanos);
        }
        setTimer(nowNanos, waitNanos);
        // If the sequence has passed it already, the courier is pausing, and the timer is set.
        long awaited = current.awaitedSequence();
        awaitedSequence = sequence > awaited ? Long.MAX_VALUE : awaited;
        onReleased(); // a result since the start of this turn has not woken anyone
    }

    private void setTimer(long nowNanos, long waitNanos) {
        if (waitNanos == Long.MAX_VALUE || timer != null && timerNanos - nowNanos <= waitNanos) {
            return;
        }
        if (timer != null) {
            timer.cancel(false);
        }
        timerNanos = nowNanos + waitNanos;
        timer = links.loop().schedule(this::onTimer, waitNanos, TimeUnit.NANOSECONDS);
    }

    private void onTimer() {
        timer = null;
        wake();
    }

    private Calls.Found found() {
        ShardMap shards = config.network().shards();
        return Calls.Found.newBuilder()
                .setName(firstName())
                .setGroupId(groupId.get())
                .addAllShards(shards == null ? List.of() : shards.names())
                .build();
    }

    /** A group that was restored to before its founding must take the name by which its peers know it. */
    private String firstName() {
        return config.network().calls().stream()
                .filter(entry -> entry.group().equals(config.group()))
                .map(NamedGroup::name)
                .findFirst()
                .orElse(config.group());
    }

    private final class OwnNode implements Courier.Node {

        @Override
        public String group() {
            return config.group();
        }

        @Override
        public boolean isShard() {
            return config.network().shards() != null;
        }

        @Override
        public long sequence() {
            return CourierAgent.this.sequence();
        }

        @Override
        public @Nullable String whyUnsupported() {
            return features.whyNoCalls();
        }

        @Override
        public void onFounded() {
            features.onCallsUsed();
        }
    }
}
