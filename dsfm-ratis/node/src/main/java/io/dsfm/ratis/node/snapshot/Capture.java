package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.core.base.replica.StatePoint;
import io.dsfm.ratis.core.fault.recovery.Headway;
import io.dsfm.ratis.node.group.state.Confirmation;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.snapshot.JobSteps.Origin;
import io.dsfm.ratis.node.snapshot.JobSteps.Standing;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Finds an entry for a portable snapshot that the voters have not passed and that the log reaches, and captures the state there.
 *
 * <p>Threading: the thread of a {@link JobSteps job}.
 */
final class Capture {
    /** How long too few voters may be able to vote, for example during a restart. */
    private static final long MAJORITY_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** A log that gets no entry for this long may not reach the appointment. */
    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** After this many appointments, a majority will do. Until then, the snapshot is a chance to compare all voters. */
    private static final int ATTEMPTS_FOR_ALL = 4;

    private static final int ATTEMPTS_MAX = 32;

    /** Bounds the guess, since the first round trip includes the wait for a silent voter. */
    private static final long FIRST_LEAD_MAX = 32;

    /** An appointment at this index costs no digest, and only shows who is willing. */
    private static final long NEVER = Long.MAX_VALUE - 1;

    /** Runs on the writer's thread. */
    interface Task<T> {
        T run(Replica replica, Origin origin) throws IOException;
    }

    /** Too few instances could confirm a state, whichever of them wrote it. */
    static final class NoMajorityException extends IOException {
        private static final long serialVersionUID = 1;

        NoMajorityException() {
            super("no majority of the voters' instances can confirm the state; start any missing voter");
        }
    }

    private final Execution execution;
    private final JobSteps steps;
    private final Instance writer;
    private final Confirmation confirmation;
    private volatile boolean hasBegun;

    Capture(Execution execution, JobSteps steps, Instance writer, Confirmation confirmation) {
        this.execution = execution;
        this.steps = steps;
        this.writer = writer;
        this.confirmation = confirmation;
    }

    <T> T run(Task<T> task) throws IOException {
        steps.report(() -> "agreeing with the voters on the snapshot's last entry");
        try {
            // A first guess from one round trip, because a late appointment can waste a slow digest.
            long before = lastIndex();
            appoint(NEVER);
            long lead = Math.min(FIRST_LEAD_MAX, 2 * Math.max(0, lastIndex() - before));
            for (int attempt = 1; attempt <= ATTEMPTS_MAX; attempt++) {
                long index = lastIndex() + lead;
                Confirmation.Answer answer = appoint(index);
                try {
                    if (answer.isInTime() && (answer.lateBy() == 0 || attempt > ATTEMPTS_FOR_ALL)) {
                        return captureAt(index, task);
                    }
                } catch (JobSteps.ObsoleteException e) {
                    if (hasBegun) {
                        throw e;
                    }
                }
                long lateBy = Math.max(answer.lateBy(), lastIndex() - index);
                lead = lateBy > 0 && lastIndex() > index - lead ? 2 * (lead + lateBy) : 0;
                steps.sleep();
            }
            steps.hasMissedAppointments = true;
            throw new JobSteps.ObsoleteException(
                    "too few voters could take a digest at the same entry; check their load and the network: attempts="
                            + ATTEMPTS_MAX);
        } finally {
            confirmation.cancel();
        }
    }

    private long lastIndex() throws IOException {
        steps.requireState();
        long index = execution.feed().lastIndex();
        if (index == Long.MAX_VALUE || !writer.isTrusted()) {
            throw new JobSteps.ObsoleteException("the instance was quarantined, or is being restored");
        }
        return index;
    }

    private Confirmation.Answer appoint(long index) throws IOException {
        long startNanos = System.nanoTime();
        Confirmation.Answer answer = confirmation.appoint(index);
        while (!answer.hasMajority()) {
            if (System.nanoTime() - startNanos > MAJORITY_NANOS) {
                throw new NoMajorityException();
            }
            LockSupport.parkNanos(this, RETRY_NANOS);
            steps.sleep();
            steps.requireState();
            if (confirmation.appoint(NEVER).hasMajority()) {
                return new Confirmation.Answer(true, false, 0);
            }
        }
        return answer;
    }

    private <T> T captureAt(long index, Task<T> task) throws IOException {
        Headway log = new Headway();
        BooleanSupplier isLogShort = () -> {
            long lastIndex = execution.feed().lastIndex();
            return lastIndex < index && log.idleNanos(lastIndex, System.nanoTime()) > IDLE_NANOS;
        };
        return steps.start(writer, index, isLogShort, replica -> {
                    if (!writer.hasJustReached(index)) {
                        throw new JobSteps.ObsoleteException("the instance has passed the entry");
                    }
                    hasBegun = true;
                    StatePoint point = StatePoint.of(replica, false);
                    // The comparison uses the digest that the snapshot takes anyway, because a second one could be
                    // slow.
                    var unused = writer.samples.nextDigest().thenAccept(taken -> {
                        if (taken.equals(point)) {
                            confirmation.onCaptured(point);
                        }
                    });
                    return task.run(replica, steps.origin(writer, replica, this::standing));
                })
                .await();
    }

    private Standing standing() {
        return switch (confirmation.verdict()) {
            case PENDING -> Standing.PENDING;
            case CONFIRMED -> Standing.SOUND;
            case UNCONFIRMED -> {
                steps.isUnconfirmed = true;
                yield Standing.VOID;
            }
        };
    }
}
