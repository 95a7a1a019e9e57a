package io.dsfm.ratis.node.query;

import io.dsfm.ratis.application.version.OutputText;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.statemachine.Digest64;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Refuses queries like those that were aborted, abandoned or fatal, on this node or another. Each attempt would stop results
 * until its deadline, and might cost a rebuild, a spinning thread or another node. A ban ends with the application's version, or some
 * minutes after the query's thread has.
 *
 * <p>Threading: any thread.
 */
public final class QueryBans {

    /** This many different abandoned queries ban their whole type, so that varying an argument does not evade a ban. */
    static final int PER_TYPE_MAX = 3;

    static final long BAN_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** A node that has just started has no links yet, so it repeats the ban of a fatal query for this long. */
    static final long ANNOUNCE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Map<Ban, Long> renewedNanos = new ConcurrentHashMap<>();
    /** The queries that this node has abandoned, and whether each still occupies a thread. */
    private final Map<Ban, BooleanSupplier> own = new ConcurrentHashMap<>();

    /** The last query during which a host process was lost. */
    private final AtomicLong lastLost = new AtomicLong();

    private final LongSupplier nanoClock;

    /** The digests of a query and of its type. Both include the variant and its version. */
    public record Ban(long query, long type) {}

    QueryBans(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    void onAbandoned(Instance instance, byte[] query, BooleanSupplier isRunning) {
        onAbandoned(of(instance, query), isRunning);
    }

    void onAbandoned(Ban ban, BooleanSupplier isRunning) {
        renew(ban);
        own.put(ban, isRunning);
    }

    /** Bans a query that has lost a host process twice in a row. Once, the process may just have been killed. */
    void onLost(Instance instance, byte[] query) {
        long digest = digestOf(instance, query);
        long lostBefore = lastLost.getAndSet(digest);
        if (lostBefore == digest) {
            onAbandoned(instance, query, () -> false);
        }
    }

    /** Forgets a loss during a query that has been answered since. */
    void onAnswered(long queryDigest) {
        if (lastLost.get() == queryDigest) {
            lastLost.set(0);
        }
    }

    /** Bans a query in which this node's previous process has crashed. Its type is no longer known. */
    public void onCrashed(long queryDigest) {
        Ban ban = new Ban(queryDigest, 0);
        long untilNanos = nanoClock.getAsLong() + ANNOUNCE_NANOS;
        renew(ban);
        own.put(ban, () -> nanoClock.getAsLong() - untilNanos < 0);
    }

    /** Starts or extends a ban. */
    public void renew(Ban ban) {
        renewedNanos.put(ban, nanoClock.getAsLong());
    }

    /** Renews this node's own bans whose thread was alive at the last call, and returns them for the other nodes. */
    public List<Ban> renewOwn() {
        List<Ban> bans = List.copyOf(own.keySet());
        for (Ban ban : bans) {
            renew(ban);
            own.computeIfPresent(ban, (same, isRunning) -> isRunning.getAsBoolean() ? isRunning : null);
        }
        return bans;
    }

    /**
     * Returns why the query is refused, or null. The reads of calls and shards are never refused. They run no application
     * code, and a ban after a stalled disk would stop all calls.
     */
    @Nullable
    String refusal(Instance instance, byte[] query) {
        if (renewedNanos.isEmpty() || Queries.isProtocolRead(query)) {
            return null;
        }
        long nowNanos = nanoClock.getAsLong();
        renewedNanos.values().removeIf(nanos -> nowNanos - nanos > BAN_NANOS);
        Ban asked = of(instance, query);
        if (renewedNanos.keySet().stream().anyMatch(ban -> ban.query == asked.query)) {
            return "the query is refused, because it has exceeded a limit or crashed a node before";
        }
        long similar = renewedNanos.keySet().stream()
                .filter(ban -> ban.type == asked.type)
                .count();
        return similar < PER_TYPE_MAX
                ? null
                : "the query is refused, because " + similar
                        + " of its type have exceeded a limit or crashed a node: type=" + type(instance, query);
    }

    /** Returns the ban of a query in the version that the instance runs now. */
    public static Ban of(Instance instance, byte[] query) {
        byte[] type = type(instance, query).getBytes(StandardCharsets.UTF_8);
        return new Ban(digestOf(instance, query), digestOf(instance, type));
    }

    static long digestOf(Instance instance, byte[] bytes) {
        byte[] variant = instance.provider().variant().getBytes(StandardCharsets.UTF_8);
        long version = Digest64.append(Digest64.mix(instance.progress().version()), variant, 0, variant.length);
        return Digest64.append(version, bytes, 0, bytes.length);
    }

    private static String type(Instance instance, byte[] query) {
        return OutputText.inputType(ByteBuffer.wrap(query).asReadOnlyBuffer(), OutputText.format(instance.provider()));
    }
}
