package io.dsfm.ratis.stored.archiver;

import io.dsfm.ratis.stream.Lease;

/**
 * Decides which of an archive's archivers writes. The lease is a value in the archive's head, which its holder changes
 * with every write. It only avoids duplicate work: two active archivers write chunks that overlap and agree.
 *
 * <pre>
 * from      to       when
 * STARTING  STANDBY  it first tries to write the head
 * STANDBY   ACTIVE   it has written the head
 * ACTIVE    STANDBY  it reads another archiver's unexpired lease
 * </pre>
 *
 * <p>Threading: one thread; any thread may call {@link #state}.
 */
final class ArchiverLease {

    /** A standby takes over when the value has not changed for this long. */
    static final long LEASE_MILLIS = 2_500;

    /** The value after a graceful shutdown. */
    static final String FREE = "";

    enum State {
        /** It has never tried to write the head, and takes the lease from any holder: the newest archiver wins. */
        STARTING,
        /** It does not know that it holds the lease, and yields to another holder. */
        STANDBY,
        /** It has written the head, and has had no reason to yield since. */
        ACTIVE
    }

    /** What an archiver does after it has read the head. */
    enum Action {
        /** The head is its own, so it continues where it was. */
        RENEW,
        /** It continues after whatever others have written. */
        TAKE_OVER,
        /** It writes nothing. */
        STAND_BY
    }

    private final String prefix;
    private final Lease expiry = new Lease(LEASE_MILLIS);
    private volatile State state = State.STARTING;
    private String seen = FREE;
    private long revision;

    /** {@code id} is unique among all archivers, and has no whitespace. */
    ArchiverLease(String id) {
        prefix = id + ":";
    }

    State state() {
        return state;
    }

    /** Decides by the value that the head has now. */
    Action onRead(String stored, long nowMillis) {
        if (state == State.STARTING || !stored.equals(seen)) {
            seen = stored;
            expiry.onRenewed(nowMillis);
        }
        if (isOwn(stored)) {
            return Action.RENEW;
        }
        if (state == State.STARTING || expiry.isFree(stored, nowMillis)) {
            return Action.TAKE_OVER;
        }
        state = State.STANDBY;
        return Action.STAND_BY;
    }

    /** Returns a new value to write. The attempt ends {@link State#STARTING}, since a write that fails may take effect. */
    String nextValue() {
        if (state == State.STARTING) {
            state = State.STANDBY;
        }
        revision++;
        return prefix + revision;
    }

    /** The head with the latest value is stored. */
    void onWritten() {
        state = State.ACTIVE;
    }

    boolean isOwn(String stored) {
        return stored.startsWith(prefix);
    }
}
