package io.dsfm.ratis.stream;

/**
 * Internal: the lease of exporters, workers and archivers. The holder keeps changing a stored value, and a standby takes
 * over when it has seen no change for the length of the lease, so no clocks are compared.
 *
 * <p>Threading: one thread.
 */
public final class Lease {

    private final long lengthMillis;
    private long renewedMillis;

    /** Creates a lease of this length. */
    public Lease(long lengthMillis) {
        this.lengthMillis = lengthMillis;
    }

    /** Records that the stored value has changed, or was first read after an error. */
    public void onRenewed(long nowMillis) {
        renewedMillis = nowMillis;
    }

    /** Returns the time since the last renewal. */
    public long ageMillis(long nowMillis) {
        return nowMillis - renewedMillis;
    }

    /** Whether a standby may take over from the stored owner, which is empty after a graceful shutdown. */
    public boolean isFree(String owner, long nowMillis) {
        return owner.isEmpty() || ageMillis(nowMillis) >= lengthMillis;
    }
}
