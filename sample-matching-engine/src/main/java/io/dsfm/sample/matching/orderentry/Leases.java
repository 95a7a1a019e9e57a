package io.dsfm.sample.matching.orderentry;

import io.dsfm.sample.matching.orderentry.Outcome.Status;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;

/**
 * Decides which process may act as a gateway. Each claim brings a new token, and inputs with an older one are refused.
 *
 * <p>A lease expires after several timers in a row have found it not renewed. An outage of the group thus counts as one miss,
 * however long it lasts, and does not cost a healthy gateway its lease.
 */
final class Leases {

    private static final long FIRST_MISS_NANOS = 1_000_000_000;
    private static final long NEXT_MISS_NANOS = 500_000_000;
    private static final int MISSES_TO_EXPIRE = 5;

    private static final String NUMBER_ROW = "gateway/";
    private static final String LEASE_ROW = "lease/";
    private static final String COUNT_ROW = "gateways";

    /** A released lease has the token 0. */
    private record Lease(String holder, long token, int misses) {
        boolean isAlive() {
            return token != 0 && misses < MISSES_TO_EXPIRE;
        }
    }

    private final Rows rows;
    private final long nowNanos;
    private final Outputs outputs;

    Leases(Rows rows, InputContext context, Outputs outputs) {
        this.rows = rows;
        this.nowNanos = context.timestampNanos();
        this.outputs = outputs;
    }

    /** The books use no id this low. */
    static boolean isOwnTimer(long timerId) {
        return timerId <= timerOf(Integer.MAX_VALUE);
    }

    /** Returns 0 if the caller has never claimed a lease. */
    static long numberOf(Rows rows, String caller) {
        return rows.number(NUMBER_ROW + caller, 0);
    }

    private static long timerOf(long gateway) {
        return Long.MIN_VALUE + gateway;
    }

    Outcome claim(String caller, EntryInput.Claim claim) {
        long gateway = numberOf(rows, caller);
        if (gateway == 0) {
            gateway = rows.number(COUNT_ROW, 0) + 1;
            rows.put(COUNT_ROW, new Encoder().number(gateway));
            rows.put(NUMBER_ROW + caller, new Encoder().number(gateway));
        }
        Lease lease = get(gateway);
        if (lease.isAlive() && !(claim.isRestart() && lease.holder.equals(claim.holder()))) {
            return Outcome.of(Status.HELD);
        }
        start(gateway, new Lease(claim.holder(), claim.token(), 0));
        return new Outcome(Status.DONE, gateway);
    }

    /** An expired lease can be renewed until another process has taken over. */
    boolean tryRenew(Grant grant) {
        Lease lease = get(grant.gateway());
        if (!isHeld(lease, grant)) {
            return false;
        }
        start(grant.gateway(), new Lease(lease.holder, lease.token, 0));
        return true;
    }

    /** A trader's input shows that its gateway is alive. Under load, the gateway's own renewals wait behind such inputs. */
    boolean tryUse(Grant grant) {
        Lease lease = get(grant.gateway());
        return lease.misses == 0 ? isHeld(lease, grant) : tryRenew(grant);
    }

    boolean isAlive(Grant grant) {
        Lease lease = get(grant.gateway());
        return isHeld(lease, grant) && lease.isAlive();
    }

    String holderOf(Grant grant) {
        return get(grant.gateway()).holder;
    }

    void release(Grant grant) {
        if (isHeld(get(grant.gateway()), grant)) {
            put(grant.gateway(), new Lease("", 0, 0));
            outputs.cancelTimer(timerOf(grant.gateway()));
        }
    }

    void onTimer(long timerId) {
        long gateway = timerId - Long.MIN_VALUE;
        Lease lease = get(gateway);
        if (lease.isAlive()) {
            put(gateway, new Lease(lease.holder, lease.token, lease.misses + 1));
            if (lease.misses + 1 < MISSES_TO_EXPIRE) {
                outputs.scheduleTimer(timerId, nowNanos + NEXT_MISS_NANOS);
            }
        }
    }

    private static boolean isHeld(Lease lease, Grant grant) {
        return lease.token != 0 && lease.token == grant.token();
    }

    private void start(long gateway, Lease lease) {
        put(gateway, lease);
        outputs.scheduleTimer(timerOf(gateway), nowNanos + FIRST_MISS_NANOS);
    }

    private Lease get(long gateway) {
        Decoder row = rows.get(LEASE_ROW + gateway);
        return row == null ? new Lease("", 0, 0) : new Lease(row.text(), row.number(), row.code());
    }

    private void put(long gateway, Lease lease) {
        rows.put(
                LEASE_ROW + gateway,
                new Encoder().text(lease.holder).number(lease.token).code(lease.misses));
    }
}
