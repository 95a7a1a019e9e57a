package io.dsfm.ratis.faults;

import io.dsfm.ratis.core.LimitVote.Standing;
import io.dsfm.ratis.core.LimitVote.Vote;
import io.dsfm.ratis.node.group.coordination.LimitProtocol;
import io.dsfm.ratis.peer.MemoryLinks.Message;
import io.dsfm.ratis.peer.PeerMessage;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads the reports that nodes send about slow calls, and checks that no node forgets or changes its vote. The results alone
 * would rarely show that: a second decision also needs every node that knows the first to stay away.
 *
 * <p>Threading: {@link #onMessage} runs under the lock of the links. Any thread may call the rest.
 */
final class Reports {

    // A report begins with the codes of a standing and a vote, which are in the order of their constants.
    private static final List<Standing> STANDINGS = List.of(Standing.values());
    private static final List<Vote> VOTES = List.of(Vote.values());

    /** A node may report these without its vote, which no longer matters. */
    private static final Set<Standing> SETTLED = Set.of(Standing.KEPT, Standing.SKIPPED, Standing.WITHOUT_ENTRY);

    /** Only the reports to one receiver are in order. */
    private record Series(String from, String to, ByteBuffer question) {}

    private final Map<Series, Vote> votes = new HashMap<>();
    private volatile boolean isAnyOver;
    private volatile @Nullable String violation;

    /** Returns {@link Kind#OTHER} unless the message is a report. */
    static Kind kindOf(Message message) {
        if (message.answer() == null
                || message.type() != PeerMessage.PROGRESS
                || !LimitProtocol.isRequest(message.body())) {
            return Kind.OTHER;
        }
        if (standing(message) == Standing.SKIPPED || vote(message) == Vote.FAIL) {
            return Kind.REPORT_FAIL;
        }
        return standing(message) == Standing.KEPT || vote(message) == Vote.KEEP ? Kind.REPORT_KEEP : Kind.REPORT;
    }

    private static Standing standing(Message report) {
        return STANDINGS.get(report.answer()[0]);
    }

    private static Vote vote(Message report) {
        return VOTES.get(report.answer()[1]);
    }

    void onMessage(Message message) {
        if (!kindOf(message).isReport()) {
            return;
        }
        if (standing(message) == Standing.OVER) {
            isAnyOver = true;
        }
        Vote vote = vote(message);
        if (vote == Vote.NONE && SETTLED.contains(standing(message))) {
            return;
        }
        Vote before = votes.put(new Series(message.from(), message.to(), ByteBuffer.wrap(message.body())), vote);
        if (before != null && before != Vote.NONE && before != vote) {
            violation = "a node has changed its vote: node=" + message.from() + ", before=" + before + ", now=" + vote;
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
