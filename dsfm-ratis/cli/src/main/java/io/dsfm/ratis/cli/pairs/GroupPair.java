package io.dsfm.ratis.cli.pairs;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.proto.Calls.Continue;
import io.dsfm.ratis.proto.Calls.Pair;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Two groups that call each other, or one that calls itself.
 *
 * @param far null if its address is unknown, or it did not answer
 */
record GroupPair(Side near, String peer, @Nullable Side far) {

    List<Direction> directions() {
        Direction outward = new Direction(near, peer, far);
        return far == null || outward.isToItself()
                ? List.of(outward)
                : List.of(outward, new Direction(far, near.name(), near));
    }

    boolean isRunning() {
        return directions().stream().allMatch(direction -> direction.state() == Direction.State.RUNNING);
    }

    /**
     * Returns why the pair cannot be continued yet, or an empty string.
     *
     * <p>A side accepts a new history id only after it has stopped by itself. It stops only for the group that its own files
     * name, so a copy that was restored for a drill cannot take the real group's place.
     */
    String obstacle() {
        if (far == null) {
            return "no answer from " + peer + "; if this command does not know its addresses, add --peer " + peer
                    + " --peer-nodes HOST:PORT";
        }
        for (Direction direction : directions()) {
            if (direction.state() == Direction.State.UNAWARE) {
                return direction.sender().name() + " has not heard from the restored " + direction.peer()
                        + "; check that its nodes run with the new group name and addresses in 'shards' or 'calls'";
            }
            if (direction.sender().history() == 0) {
                return direction.sender().name() + " has no history id yet, because no peer has reached it since its"
                        + " restore; check the addresses in its peers' files";
            }
        }
        return "";
    }

    /**
     * Continues the sides that are stopped. The side that accepts a new id comes last, so that an interruption leaves the
     * list of lost calls as it was.
     */
    void resume() throws Exception {
        List<Direction> stopped = directions().stream()
                .filter(direction -> direction.state() == Direction.State.STOPPED)
                .sorted(Comparator.comparing(Direction::hasOutdatedPeer))
                .toList();
        for (Direction direction : stopped) {
            Continue input = Continue.newBuilder()
                    .setPeer(direction.peer())
                    .setOwnHistory(direction.sender().history())
                    .setPeerHistory(Objects.requireNonNull(direction.receiver()).history())
                    .build();
            Pair after = direction.sender().submit("$Continue", input);
            if (!after.getStopped().isEmpty()) {
                throw CommandException.failed(direction.sender().name() + " is still stopped, so run this command"
                        + " again: peer=" + direction.peer() + ", reason=" + after.getStopped());
            }
        }
    }

    /** Closes the connections to both groups. */
    void disconnect() {
        directions().forEach(direction -> direction.sender().close());
    }
}
