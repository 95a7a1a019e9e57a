package io.dsfm.ratis.cli.pairs;

import io.dsfm.ratis.proto.Calls.Pair;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Consecutive calls of one stream about which sender and receiver disagree. The two sides' counters tell, whatever their logs
 * still hold.
 *
 * @param first inclusive
 * @param last inclusive
 * @param isOld whether a pair has been continued since the stream was current. No counter is ever lowered, so calls that a
 *     sender has lost remain a permanent gap
 */
record Gap(Kind kind, long stream, long first, long last, boolean isOld) {

    /** The disagreements. */
    enum Kind {
        /** The receiver has executed the calls, and the sender no longer knows that it made them. */
        LOST_BY_SENDER,
        /** The sender has acted on the calls' outcomes, and the receiver no longer has their effects. */
        LOST_BY_RECEIVER,
        /** The sender will deliver the calls, and the receiver has executed them already. */
        REPEATED
    }

    /** Compares the sender's pair with the receiver's. */
    static List<Gap> between(Pair sender, long senderHistory, Pair receiver) {
        Map<Long, Pair.Sent> sent = new LinkedHashMap<>();
        sender.getSentList().forEach(counters -> sent.put(counters.getStream(), counters));
        Map<Long, Long> received = new HashMap<>();
        for (Pair.Received counters : receiver.getReceivedList()) {
            received.put(counters.getStream(), counters.getReceivedThrough());
            sent.putIfAbsent(counters.getStream(), Pair.Sent.getDefaultInstance());
        }
        long accepted = receiver.getPeerHistory();
        List<Gap> gaps = new ArrayList<>();
        sent.forEach((stream, counters) -> {
            long executed = received.getOrDefault(stream, 0L);
            long made = counters.getSentThrough();
            long settled = counters.getSettledThrough();
            boolean isOld = accepted != 0 && stream != accepted && stream != senderHistory;
            gaps.add(new Gap(Kind.LOST_BY_RECEIVER, stream, executed + 1, settled, isOld));
            gaps.add(new Gap(Kind.REPEATED, stream, settled + 1, Math.min(made, executed), false));
            gaps.add(new Gap(Kind.LOST_BY_SENDER, stream, made + 1, executed, isOld));
        });
        gaps.removeIf(gap -> gap.size() <= 0);
        return gaps;
    }

    long size() {
        return last - first + 1;
    }
}
