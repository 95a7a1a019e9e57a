package io.dsfm.ratis.node.group.join;

import io.dsfm.ratis.config.Bootstrap;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.SupersededData;
import io.dsfm.ratis.core.base.member.JoinState;
import io.dsfm.ratis.peer.Claim;
import io.dsfm.ratis.support.thread.Fatal;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Watches for other groups of the same name that list this node as a member.
 *
 * <ul>
 *   <li>If this node bootstrapped its group by mistake ({@link FoundingRecord#yieldsTo}), it marks its data and stops. A
 *       rival without a leader has that effect only if {@link #mayHaveMissed} holds.
 *   <li>If only the other group has a leader, this node's data is probably stale, and it serves no reads or streams.
 *   <li>In any case, its status warns of the other group.
 * </ul>
 *
 * <p>Threading: {@link #onFounded} and {@link #tick} on the tick thread; the rest on any thread, without blocking.
 */
public final class Rivals implements Claim.Exchange {

    private static final Logger LOG = LoggerFactory.getLogger(Rivals.class);
    /** A rejected node keeps reconnecting, so one that is silent for this long is gone. */
    private static final long EXPIRY_NANOS = Duration.ofSeconds(5).toNanos();

    private static final int CALLERS_MAX = 64;

    private record Caller(String node, long identity, Claim claim, long atNanos) {}

    private final Path directory;
    private final Executor writer;
    private final boolean isAutomatic;
    private final Predicate<String> isMember;
    private final BooleanSupplier hasLeader;
    private final Fatal fatal;
    private final RateLimitedWarning warning = new RateLimitedWarning();
    private final Map<String, Caller> callers = new ConcurrentHashMap<>();
    private final Set<String> met = ConcurrentHashMap.newKeySet();

    private volatile FoundingRecord founding;
    private volatile FoundingRecord stored;
    private volatile boolean isWriting;
    private boolean isSuperseded;
    private volatile List<String> warnings = List.of();
    private volatile @Nullable String refusal;

    /** {@code isMember} and {@code hasLeader} describe this node's own group. {@code writer} runs the writes of the record. */
    public Rivals(
            NodeConfig config,
            Path directory,
            Executor writer,
            Predicate<String> isMember,
            BooleanSupplier hasLeader,
            Fatal fatal) {
        this.directory = directory;
        this.writer = writer;
        this.isAutomatic = config.bootstrap() == Bootstrap.AUTO;
        this.isMember = isMember;
        this.hasLeader = hasLeader;
        this.fatal = fatal;
        this.stored = FoundingRecord.read(directory);
        this.founding = stored;
    }

    /** Records that this node has taken part in bootstrapping its group. */
    public void onFounded(long epochMillis) {
        founding = new FoundingRecord(Math.max(1, epochMillis), Set.of());
    }

    /** Records a successful handshake with a node. */
    public void onMet(String node) {
        met.add(node);
    }

    @Override
    public Claim claimOn(String node) {
        return new Claim(isMember.test(node) ? founding.sinceMillis(node) : Claim.NOT_LISTED, hasLeader.getAsBoolean());
    }

    @Override
    public void onClaim(String node, long identity, Claim claim) {
        if (claim.sinceMillis() != Claim.NOT_LISTED && (callers.size() < CALLERS_MAX || callers.containsKey(node))) {
            callers.put(node, new Caller(node, identity, claim, System.nanoTime()));
        }
    }

    /** Acts on the recent claims. {@code identity} is this node's group id. */
    public void tick(long identity, long nowNanos) {
        founding = founding.with(met);
        persist();
        if (isSuperseded || identity == JoinState.NO_IDENTITY || callers.isEmpty()) {
            return;
        }
        callers.values()
                .removeIf(caller -> caller.identity() == identity || nowNanos - caller.atNanos() > EXPIRY_NANOS);
        List<Caller> rivals = List.copyOf(callers.values());
        warnings = rivals.stream().map(rival -> describe(rival, identity)).toList();
        String outranked = null;
        for (Caller rival : rivals) {
            if (founding.yieldsTo(rival.node(), rival.claim())
                    && (rival.claim().hasLeader() || mayHaveMissed(rival.node()))) {
                stop(describe(rival, identity));
                return;
            }
            if (rival.claim().hasLeader() && !hasLeader.getAsBoolean()) {
                outranked = describe(rival, identity);
            }
        }
        refusal = outranked;
    }

    /**
     * Whether lost disks can explain that this group was bootstrapped without a node. If several nodes agree that it is
     * no member, it is more likely left over from an earlier group, and must not take this one down.
     */
    private boolean mayHaveMissed(String node) {
        return isAutomatic && (isMember.test(node) || founding.met().isEmpty());
    }

    private void stop(String evidence) {
        isSuperseded = true;
        refusal = evidence;
        DamagedDataException failure = SupersededData.mark(directory, evidence);
        fatal.onFatal(String.valueOf(failure.getMessage()), failure);
    }

    private static String describe(Caller rival, long identity) {
        HexFormat hex = HexFormat.of();
        return "group id mismatch: " + rival.node() + " has group id " + hex.toHexDigits(rival.identity())
                + " and lists this node as a member, but this node has group id " + hex.toHexDigits(identity);
    }

    private void persist() {
        FoundingRecord current = founding;
        if (!isWriting && !current.equals(stored)) {
            isWriting = true;
            writer.execute(() -> write(current));
        }
    }

    private void write(FoundingRecord current) {
        try {
            current.write(directory);
            stored = current;
        } catch (IOException e) {
            warning.log(
                    LOG, Level.WARN, "persist", "could not record the nodes that this node has met, will retry: " + e);
        } finally {
            isWriting = false;
        }
    }

    /** Describes the nodes of other groups that claim this node. */
    public List<String> warnings() {
        return warnings;
    }

    /** Returns why this node must not serve its data, or null if it may. */
    public @Nullable String refusal() {
        return refusal;
    }
}
