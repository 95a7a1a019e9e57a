package io.dsfm.ratis.faults;

import io.dsfm.ratis.peer.MemoryLinks;
import io.dsfm.ratis.peer.MemoryLinks.Message;
import io.dsfm.ratis.peer.MemoryLinks.Part;
import io.dsfm.ratis.peer.PeerMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one entry in flight for a while, as slow disks would, by holding back the replies to appends.
 *
 * <p>Threading: {@link #tryHold} runs under the lock of the links.
 */
final class SlowCommit {

    /** Enough for a poll about a call, and less than an election timeout. */
    private static final long HOLD_MILLIS = 150;

    private final MemoryLinks links;
    private final List<Message> held = new ArrayList<>();
    private volatile @Nullable Kind awaited;
    private boolean isHolding;

    SlowCommit(MemoryLinks links) {
        this.links = links;
    }

    /** Delays the commit of the next entry of this kind. */
    void delayNext(Kind entry) {
        awaited = entry;
    }

    /** Returns whether the message is held back. It is then sent again later. */
    boolean tryHold(Message message) {
        if (awaited != null && Kind.of(message) == awaited) {
            awaited = null;
            isHolding = true;
            CompletableFuture.delayedExecutor(HOLD_MILLIS, TimeUnit.MILLISECONDS, Threads::start)
                    .execute(this::sendHeld);
        }
        boolean isHeld = isHolding && message.type() == PeerMessage.APPEND_ENTRIES && message.part() == Part.REPLY;
        if (isHeld) {
            held.add(message);
        }
        return isHeld;
    }

    private void sendHeld() {
        synchronized (links) {
            isHolding = false;
            held.forEach(links::send);
            held.clear();
        }
    }
}
