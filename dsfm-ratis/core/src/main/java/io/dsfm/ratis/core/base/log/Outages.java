package io.dsfm.ratis.core.base.log;

import io.dsfm.statemachine.Digest64;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The recent periods of log time in which the group served no clients. They do not count towards the age of sessions,
 * stored replies and protected idempotency keys. Part of the replicated state, and immutable.
 *
 * <p>Invariants: the outages are in order, and do not overlap.
 */
public final class Outages {

    /** The state of a log without an {@link Input.Downtime}. */
    public static final Outages UNRECORDED = new Outages(List.of());

    static final int OUTAGES_MAX = 64;

    private record Outage(long endNanos, long lengthNanos) {}

    private final List<Outage> outages;

    private Outages(List<Outage> outages) {
        this.outages = List.copyOf(outages);
    }

    /** Whether the log has had an {@link Input.Downtime}, even of length 0. */
    public boolean isRecorded() {
        return !outages.isEmpty();
    }

    /**
     * Returns a copy with an outage that ends now.
     *
     * @param neededNanos the highest age that will be asked for; older outages are dropped
     */
    public Outages add(long nowNanos, long lengthNanos, long neededNanos) {
        long previousEndNanos = isRecorded() ? outages.get(outages.size() - 1).endNanos : 0;
        List<Outage> next = new ArrayList<>(outages);
        next.add(new Outage(nowNanos, Math.min(lengthNanos, nowNanos - previousEndNanos)));
        long spanNanos = new Outages(next).extend(nowNanos, neededNanos);
        next.removeIf(outage -> nowNanos - outage.endNanos > spanNanos);
        if (next.size() > OUTAGES_MAX) {
            mergeShortest(next);
        }
        return new Outages(next);
    }

    /** Postpones the shortest outage until the next one. That can only delay an expiry, and at most by its length. */
    private static void mergeShortest(List<Outage> all) {
        int shortest = 0;
        for (int i = 1; i < all.size() - 1; i++) {
            if (all.get(i).lengthNanos < all.get(shortest).lengthNanos) {
                shortest = i;
            }
        }
        Outage postponed = all.remove(shortest);
        Outage following = all.get(shortest);
        all.set(shortest, new Outage(following.endNanos, following.lengthNanos + postponed.lengthNanos));
    }

    /** Returns how far back log time must reach from now to include {@code uptimeNanos} of uptime. */
    public long extend(long nowNanos, long uptimeNanos) {
        long spanNanos = uptimeNanos;
        for (int i = outages.size() - 1; i >= 0 && nowNanos - outages.get(i).endNanos <= spanNanos; i--) {
            spanNanos += Math.min(outages.get(i).lengthNanos, Long.MAX_VALUE - spanNanos);
        }
        return spanNanos;
    }

    public long digest() {
        long digest = Digest64.EMPTY;
        for (Outage outage : outages) {
            digest = Digest64.append(Digest64.append(digest, outage.endNanos), outage.lengthNanos);
        }
        return digest;
    }

    public void writeTo(DataOutputStream out) throws IOException {
        out.writeInt(outages.size());
        for (Outage outage : outages) {
            out.writeLong(outage.endNanos);
            out.writeLong(outage.lengthNanos);
        }
    }

    public static Outages readFrom(DataInputStream in) throws IOException {
        int count = in.readInt();
        if (count < 1 || count > OUTAGES_MAX) {
            throw new IOException("corrupt list of outages: count=" + count + ", accepted: 1 to " + OUTAGES_MAX);
        }
        List<Outage> outages = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            outages.add(new Outage(in.readLong(), in.readLong()));
        }
        return new Outages(outages);
    }
}
