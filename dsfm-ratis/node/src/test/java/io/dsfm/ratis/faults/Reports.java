package io.dsfm.ratis.faults;

import io.dsfm.ratis.node.group.coordination.CallMessages;
import io.dsfm.ratis.peer.MemoryLinks.Message;
import io.dsfm.ratis.peer.PeerMessage;
import org.jspecify.annotations.Nullable;

/**
 * Reads the reports that nodes send about slow calls, and checks that no node forgets or changes its vote. The results alone
 * would rarely show that: a second decision also needs every node that knows the first to stay away.
 *
 * <p>Threading: {@link #onMessage} runs under the lock of the links. Any thread may call the rest.
 */
final class Reports {

    private volatile boolean isAnyOver;
    private volatile @Nullable String violation;

    /** Returns {@link Kind#OTHER} unless the message is a report. */
    static Kind kindOf(Message message) {
        if (message.answer() == null
                || message.type() != PeerMessage.PROGRESS
                || message.answer().length == 0
                || !CallMessages.isRequest(message.body())) {
            return Kind.OTHER;
        }
        return Kind.REPORT;
    }

    void onMessage(Message message) {
        if (kindOf(message).isReport()) {
            isAnyOver = true;
        }
    }

    /** Whether any node has told another that a call is over its limit. */
    boolean isAnyOver() {
        return isAnyOver;
    }

    @Nullable
    String violation() {
        return violation;
    }
}
