package io.dsfm.sample.matching.fix;

import io.dsfm.sample.matching.orderentry.EntryInput;
import io.dsfm.sample.matching.orderentry.Grant;
import io.dsfm.sample.matching.orderentry.Outcome;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** This process's right to act as the gateway. The group refuses the inputs of every other one. */
final class Lease {

    /** The group counts a miss after a second. */
    private static final Duration RENEWAL_INTERVAL = Duration.ofMillis(400);

    final Grant grant;

    private final GroupLink link;
    private volatile boolean isReleased;

    private Lease(GroupLink link, Grant grant) {
        this.link = link;
        this.grant = grant;
    }

    /** Returns null if another process holds the lease. Otherwise, a thread renews it from now on. */
    static @Nullable Lease tryClaim(GroupLink link, String holder, boolean isRestart) throws InterruptedException {
        long token = new SecureRandom().nextLong(1, Long.MAX_VALUE);
        Outcome outcome = link.await(link.submit(new EntryInput.Claim(holder, token, isRestart)));
        if (outcome.status() == Outcome.Status.OUT_OF_ORDER) {
            awaitAdmission(link);
        }
        if (!outcome.isDone()) {
            return null;
        }
        Lease lease = new Lease(link, new Grant(outcome.value(), token));
        FixGateway.startThread("lease", lease::keepRenewing);
        return lease;
    }

    /** A group that refuses inputs refuses the holder's renewals too, so the holder gets time for one afterwards. */
    private static void awaitAdmission(GroupLink link) throws InterruptedException {
        EntryInput withoutEffect = new EntryInput.Release(new Grant(0, 0));
        do {
            link.pause(RENEWAL_INTERVAL);
        } while (!link.await(link.submit(withoutEffect)).isDone());
        link.pause(RENEWAL_INTERVAL.multipliedBy(2));
    }

    private void keepRenewing() throws InterruptedException {
        try {
            for (link.pause(RENEWAL_INTERVAL); !isReleased; link.pause(RENEWAL_INTERVAL)) {
                renew().join();
            }
        } catch (LeaseLostException e) {
            // the main thread has seen it too
        }
    }

    /** No renewal may follow the release, which the group would answer as if another process had taken over. */
    private synchronized CompletableFuture<Outcome> renew() {
        return isReleased
                ? CompletableFuture.completedFuture(Outcome.of(Outcome.Status.DONE))
                : link.submit(new EntryInput.Renew(grant));
    }

    /** Lets a standby take over at once. */
    synchronized CompletableFuture<Outcome> release() {
        isReleased = true;
        return link.submit(new EntryInput.Release(grant));
    }
}
