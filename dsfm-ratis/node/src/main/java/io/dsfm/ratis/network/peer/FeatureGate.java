package io.dsfm.ratis.network.peer;

import io.dsfm.ratis.peer.FeatureLevel;
import io.dsfm.ratis.peer.FeatureRequirement;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Keeps this node from exchanging messages with a peer whose {@link FeatureLevel} is too low for the group's data. Such a
 * peer cannot join, vote, lead, or receive entries or a snapshot.
 *
 * <p>Earlier versions accept any feature level, so this node guards both connections to a peer:
 *
 * <pre>
 * inbound    the peer's hello declares its feature level
 * outbound   the peer's welcome declares it. The welcome of an earlier version is empty, so the link stays down until
 *            the same process has sent a hello
 * </pre>
 *
 * <p>A peer that has missed a membership change may never send this node a hello. After {@link #PATIENCE_NANOS} it is
 * admitted, unless it could diverge or must be too old: otherwise a rolling upgrade could leave it without a leader.
 *
 * <p>The requirement can rise while a connection is open, so each message is checked too. For a peer of the latest
 * feature level, that costs one lookup.
 *
 * <p>Threading: any thread; takes no lock.
 */
final class FeatureGate {

    /** How long a link waits for the peer's hello. A running peer reconnects every 200 ms. */
    static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /**
     * A peer's last word on its feature level.
     *
     * @param isCurrent whether the hello's connection is still open. If not, the peer may have been downgraded since
     */
    private record Declaration(FeatureLevel level, BooleanSupplier isCurrent) {}

    private final Supplier<FeatureRequirement> requirement;
    private final LongSupplier nanoClock;
    private final Map<String, Declaration> declarations = new ConcurrentHashMap<>();
    /** For each link that is waiting for a hello, when it began to wait. */
    private final Map<String, Long> waitingSinceNanos = new ConcurrentHashMap<>();

    FeatureGate(Supplier<FeatureRequirement> requirement, LongSupplier nanoClock) {
        this.requirement = requirement;
        this.nanoClock = nanoClock;
    }

    /** The body of this node's welcome, which earlier versions ignore. */
    static byte[] welcome() {
        return new byte[] {(byte) FeatureLevel.LATEST.number()};
    }

    /** The feature level in a peer's welcome, or the lowest if it declares none. */
    static FeatureLevel levelOf(byte[] welcome) {
        return welcome.length == 0 ? FeatureLevel.LEGACY : FeatureLevel.of(Byte.toUnsignedInt(welcome[0]));
    }

    /** Records the hello of a peer that is compatible in all other respects. */
    void onHello(String node, FeatureLevel level, BooleanSupplier isConnectionOpen) {
        declarations.put(node, new Declaration(level, isConnectionOpen));
        waitingSinceNanos.remove(node);
    }

    /** Throws an exception with the reason, unless the feature level in an inbound connection's hello suffices. */
    void require(String node, FeatureLevel level) throws IOException {
        if (!suffices(level)) {
            throw new IOException(requirement.get().refusal(node, level));
        }
    }

    boolean suffices(FeatureLevel level) {
        return level == FeatureLevel.LATEST || level.isAtLeast(requirement.get().level());
    }

    /** Records a peer's welcome, and returns whether the link may come up. If not, the link must try again later. */
    boolean tryAdmit(String node, byte[] welcome) {
        if (welcome.length > 0) {
            // It holds for this link only. After an empty welcome, the peer is another process.
            declarations.put(node, new Declaration(levelOf(welcome), () -> false));
        } else {
            forgetIfOutdated(node);
        }
        boolean needsHello = !declarations.containsKey(node) && requirement.get() != FeatureRequirement.NONE;
        if (needsHello) {
            waitingSinceNanos.putIfAbsent(node, nanoClock.getAsLong());
        } else {
            waitingSinceNanos.remove(node);
        }
        return permits(node) && (!needsHello || hasWaitedInVain(node));
    }

    /** A feature level that is too low stays, because the refusal itself has closed the hello's connection. */
    private void forgetIfOutdated(String node) {
        Declaration last = declarations.get(node);
        if (last != null && !last.isCurrent().getAsBoolean() && suffices(last.level())) {
            declarations.remove(node, last); // unless a hello has just replaced it
        }
    }

    private boolean hasWaitedInVain(String node) {
        Long sinceNanos = waitingSinceNanos.get(node);
        return sinceNanos != null && nanoClock.getAsLong() - sinceNanos >= PATIENCE_NANOS;
    }

    /** Whether the link to a peer may carry a message now. */
    boolean permits(String node) {
        Declaration last = declarations.get(node);
        return last == null ? requirement.get().admitsUndeclared() : suffices(last.level());
    }

    /** Why a peer is refused; empty if it is not, or if it has not been heard from. */
    String refusal(String node) {
        if (permits(node)) {
            return "";
        }
        Declaration last = declarations.get(node);
        if (last != null) {
            return requirement.get().refusal(node, last.level());
        }
        return hasWaitedInVain(node) ? requirement.get().refusalOfUnknown(node) : "";
    }
}
