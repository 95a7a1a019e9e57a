package io.dsfm.ratis.cli.pairs;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.proto.Calls.Pair;
import io.dsfm.statemachine.TextFormat;
import org.jspecify.annotations.Nullable;

/**
 * One group's side of a pair, and the calls that it makes.
 *
 * @param receiver null if its address is unknown, or it did not answer
 */
record Direction(Side sender, String peer, @Nullable Side receiver) {

    /** What the sender does with the pair. */
    enum State {
        /** Calls are delivered, if the peer lets them. */
        RUNNING,
        /** The peer has a history id that the sender has neither accepted nor seen. */
        UNAWARE,
        /** It waits for {@code --continue}. */
        STOPPED
    }

    Pair pair() {
        return sender.pair(peer);
    }

    State state() {
        if (!pair().getStopped().isEmpty()) {
            return State.STOPPED;
        }
        return hasOutdatedPeer() ? State.UNAWARE : State.RUNNING;
    }

    boolean hasOutdatedPeer() {
        long accepted = pair().getPeerHistory();
        return receiver != null && !isToItself() && accepted != 0 && accepted != receiver.history();
    }

    boolean isToItself() {
        return peer.equals(sender.name());
    }

    /** The format of the called methods, which only a group's own shards are sure to share. */
    TextFormat format() throws ConfigException, CommandException {
        return (receiver == null ? sender : receiver).formats().active();
    }
}
