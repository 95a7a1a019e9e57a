package io.dsfm.ratis.faults.random;

import java.util.List;
import java.util.Locale;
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
        OPERATOR;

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
        SETTLE(Family.OPERATOR);

        final Family family;

        Action(Family family) {
            this.family = family;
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

    /** The time of the step that strikes as soon as the group serves again after the schedule, and is permanent. */
    static final long ON_RECOVERY = Long.MAX_VALUE;

    static String name(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    String kind() {
        return bug == null ? name(action) : bug.kind();
    }

    @Override
    public String toString() {
        String what = bug == null ? name(action) + " " + name(target) : bug.toString();
        if (atMillis == ON_RECOVERY) {
            return "#" + number + " on recovery: " + what + ", permanently";
        }
        return "#" + number + " at " + atMillis + " ms: " + what
                + (lastsMillis > 0 ? " for " + lastsMillis + " ms" : "");
    }
}
