package io.dsfm.sample.matching.fix;

import java.io.Serializable;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import quickfix.Message;

/**
 * The durable state of one FIX session: its sequence numbers, and the reports on their way to the trader.
 *
 * <p>A report is <em>unsent</em> until it gets a sequence number, which happens only while the trader is connected. It is
 * then <em>unconfirmed</em> until the trader answers a later TestRequest. A reset of the sequence numbers makes the
 * unconfirmed reports unsent again, so it loses none. Reports are numbered from 0, across resets.
 */
final class Outbox implements Serializable {

    private static final long serialVersionUID = 1;

    /** Bounds what is buffered for a trader that does not read. */
    private static final int MAX_UNCONFIRMED = 5_000;
    /** The reports that a ResendRequest can get, which include all unconfirmed ones. */
    static final int RESENDABLE = 2 * MAX_UNCONFIRMED;

    boolean isConnected;
    /** When the sequence numbers were last reset. */
    long resetMillis;

    int nextSenderSequence = 1;
    int nextTargetSequence = 1;
    /** The number of the first report that the trader has not confirmed. */
    long nextToConfirm;
    /** The trader may have seen the reports below this number. */
    long seenEnd;

    /** By sequence number, as they were sent. */
    final NavigableMap<Integer, String> resendable = new TreeMap<>();

    private final Deque<String> unsent = new ArrayDeque<>();
    private final Deque<String> unconfirmed = new ArrayDeque<>();

    void add(Message report) {
        unsent.add(report.toString());
    }

    int unsentReports() {
        return unsent.size();
    }

    long nextToSend() {
        return nextToConfirm + unconfirmed.size();
    }

    List<String> sendable(int maxReports) {
        int room = Math.min(maxReports, MAX_UNCONFIRMED - unconfirmed.size());
        return unsent.stream().limit(room).toList();
    }

    /** The trader need not resend the messages below this sequence number. */
    void expect(int targetSequence) {
        nextTargetSequence = Math.max(nextTargetSequence, targetSequence);
    }

    void onReportSent(String message) {
        unconfirmed.add(unsent.remove());
        seenEnd = Math.max(seenEnd, nextToSend());
        resendable.put(nextSenderSequence++, message);
        if (resendable.size() > RESENDABLE) {
            resendable.pollFirstEntry();
        }
    }

    void confirm(long reportsEnd) {
        while (nextToConfirm < reportsEnd && !unconfirmed.isEmpty()) {
            unconfirmed.remove();
            nextToConfirm++;
        }
    }

    void reset(long nowMillis) {
        while (!unconfirmed.isEmpty()) {
            unsent.addFirst(unconfirmed.removeLast());
        }
        resendable.clear();
        nextSenderSequence = 1;
        nextTargetSequence = 1;
        resetMillis = nowMillis;
    }
}
