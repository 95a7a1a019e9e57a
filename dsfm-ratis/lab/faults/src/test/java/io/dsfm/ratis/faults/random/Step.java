package io.dsfm.ratis.faults.random;

import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One event of a schedule.
 *
 * @param number identifies the step in a reduced schedule
 * @param lastsMillis how long a fault lasts; one that outlasts the schedule may become permanent
 * @param dice seeds the choices that depend on the group's state, such as the follower or the file
 */
record Step(
        int number,
        long atMillis,
        Action action,
        Target target,
        long lastsMillis,
        long dice,
        @Nullable Bug bug) {

    enum Family {
        VARIANT,
        MACHINE,
        DISK,
        OPERATOR,
        /** Nothing is broken, but something is slow, large, far away or nearly full. */
        CONDITION;

        List<Action> actions() {
            return Stream.of(Action.values())
                    .filter(action -> action.family == this)
                    .toList();
        }
    }

    enum Action {
        BUG(Family.VARIANT),
        KILL(Family.MACHINE),
        POWER_CUT(Family.MACHINE),
        /** The node's network and disk freeze. Its threads and timers keep running, since it shares the JVM. */
        PAUSE(Family.MACHINE),
        PARTITION(Family.MACHINE),
        ONE_WAY_PARTITION(Family.MACHINE),
        /** A graceful shutdown, and a start. */
        RESTART(Family.MACHINE),
        RESTART_ALL(Family.MACHINE),
        HUNG_DISK(Family.DISK),
        FULL_DISK(Family.DISK),
        FAILED_FSYNC(Family.DISK),
        /** The next read fails, and the data stays intact. */
        FAILED_READ(Family.DISK),
        FLIPPED_BIT(Family.DISK),
        /** The node is killed, and starts again without any data. */
        LOST_DISK(Family.DISK),
        SNAPSHOT(Family.OPERATOR),
        TRANSFER(Family.OPERATOR),
        MEMBER_CHANGE(Family.OPERATOR),
        DEPLOY(Family.OPERATOR),
        ROLLBACK(Family.OPERATOR),
        BACKUP(Family.OPERATOR),
        SKIP(Family.OPERATOR),
        SETTLE(Family.OPERATOR),

        OVERLOAD(2, 10, "times the capacity"),
        BULK_CLIENT(20, 500, "inputs in flight"),
        SLOW_SNAPSHOTS(1_000, 3_000, "ms for each snapshot and restore"),
        /** One node's heap fills up. */
        LEAK(50, 200, "inputs until the heap is full"),
        SLOW_FSYNC(50, 1_000, "ms for each fsync"),
        FSYNC_SPIKES(200, 1_000, "ms for some fsyncs"),
        LITTLE_SPACE(20, 1_000, "MiB free"),
        LONG_LINKS(2, 40, "ms each way");

        final Family family;
        private final int least;
        private final int most;
        private final String unit;

        Action(Family family) {
            this(family, 0, 0, "");
        }

        /** A condition, with the range of its {@linkplain Step#amount amount}. */
        Action(int least, int most, String unit) {
            this(Family.CONDITION, least, most, unit);
        }

        Action(Family family, int least, int most, String unit) {
            this.family = family;
            this.least = least;
            this.most = most;
            this.unit = unit;
        }

        /** Whether it destroys data that the node has fsynced. */
        boolean isDamage() {
            return this == FLIPPED_BIT || this == LOST_DISK;
        }
    }

    enum Target {
        LEADER,
        FOLLOWER,
        ALL
    }

    /** The time of the steps that begin as soon as the group serves again after the schedule. Such a fault is permanent. */
    static final long ON_RECOVERY = Long.MAX_VALUE;

    /** The time of a condition. */
    static final long FROM_START = -1;

    static String name(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** How severe a condition is. The distribution is log-uniform, so mild ones are as likely as harsh ones. */
    int amount() {
        double exponent = new SplittableRandom(dice).nextDouble();
        return (int) Math.round(action.least * Math.pow((double) action.most / action.least, exponent));
    }

    /** A third of the faults meet a group that has no input in flight. */
    boolean strikesWhileIdle() {
        return dice % 3 == 0;
    }

    boolean isInSchedule() {
        return atMillis != FROM_START && atMillis != ON_RECOVERY;
    }

    String kind() {
        return bug == null ? name(action) : bug.kind();
    }

    @Override
    public String toString() {
        String what = bug == null ? name(action) + " " + name(target) : bug.toString();
        if (atMillis == FROM_START) {
            return "#" + number + " from the start: " + what + ", " + amount() + " " + action.unit;
        }
        if (atMillis == ON_RECOVERY) {
            return "#" + number + " on recovery: " + what + (action.family == Family.OPERATOR ? "" : ", permanently");
        }
        return "#" + number + " at " + atMillis + " ms: " + what
                + (lastsMillis > 0 ? " for " + lastsMillis + " ms" : "");
    }
}
