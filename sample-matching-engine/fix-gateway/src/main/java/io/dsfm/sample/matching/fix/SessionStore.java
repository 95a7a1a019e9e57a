package io.dsfm.sample.matching.fix;

import io.dsfm.sample.matching.fix.SessionFiles.Stored;
import io.dsfm.sample.matching.orderentry.AccountView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Calendar;
import java.util.Collection;
import java.util.Date;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import quickfix.MessageStore;
import quickfix.MessageUtils;
import quickfix.SessionID;
import quickfix.SystemTime;
import quickfix.field.MsgType;

/**
 * QuickFIX/J's message store for one session. It also knows which of the group's reports have been sent.
 *
 * <p>A report is <em>unconfirmed</em> until the trader answers a later TestRequest. A reset of the sequence numbers makes the
 * unconfirmed reports unsent again, so it loses none.
 *
 * <p>Threading: thread-safe. While it holds its monitor, it calls only its files.
 *
 * <p>Failure: the process halts if a file cannot be written.
 */
final class SessionStore implements MessageStore {

    /** A ResendRequest gets at most this many messages, apart from unconfirmed reports. */
    static final int RESENDABLE = 10_000;

    /** The number of a message that is not one of the group's reports. */
    static final long UNNUMBERED = -1;

    /** In messages. Even a short ResendRequest may have to open an older file. */
    private static final int MIN_COST_OF_RESEND = 20;

    private static final Set<String> REPORTS = Set.of(MsgType.EXECUTION_REPORT, MsgType.ORDER_CANCEL_REJECT);
    private static final Set<String> REJECTS = Set.of(MsgType.REJECT, MsgType.BUSINESS_MESSAGE_REJECT);
    private static final Set<String> WITHOUT_LOGON = Set.of(MsgType.LOGON, MsgType.LOGOUT);

    /** A request's place in the session. */
    record Received(long resetMillis, int sequence) {}

    private interface Change {
        void run() throws IOException;
    }

    private final Path directory;
    private final SessionFiles files;
    /** The file's MsgSeqNum to expect stays at the first of these, so that the trader resends it after a crash. */
    private final Deque<Received> unanswered = new ArrayDeque<>();

    /** Marks the files as current, once the group has said since when this directory serves the trader. */
    private String currentMark = SessionFiles.NO_MARK;

    private int nextTarget;
    private boolean needsReset;
    /** After a reset, the Logon must be the first message. */
    private boolean awaitsLogon;

    private boolean isClosed;

    private long confirmedEnd;
    private long nextReport;
    /** The trader may have seen the reports below this number. */
    private long seenEnd;
    /** The number of the report that the loop is passing to QuickFIX/J. */
    private long sending = UNNUMBERED;

    private int resentMessages;

    SessionStore(Path directory, SessionID session) throws IOException {
        this.directory = directory;
        files = new SessionFiles(directory, session);
        nextTarget = files.numbers.getNextTargetMsgSeqNum();
    }

    /** Continues the session if no other gateway has served the trader since these files were written. */
    synchronized void adopt(AccountView account) {
        currentMark = Long.toString(account.holderSinceNanos());
        confirmedEnd = account.confirmedEnd();
        change(() -> {
            int last = getNextSenderMsgSeqNum() - 1;
            long sentEnd = files.read(last, last).stream()
                    .mapToLong(Stored::nextReport)
                    .sum();
            String mark = files.mark();
            nextReport = confirmedEnd;
            if (mark.equals(currentMark) && sentEnd <= account.reportsEnd() && !files.haveLostNumbers()) {
                nextReport = Math.max(confirmedEnd, sentEnd);
                if (account.resetMillis() == resetMillis()) {
                    setNextTargetMsgSeqNum((int) Math.max(nextTarget, account.lastSequence() + 1));
                }
            } else if (mark.equals(SessionFiles.NO_MARK) && !account.hasLoggedOn()) {
                files.setMark(currentMark);
            } else {
                invalidate();
            }
        });
    }

    /** Continues the session of a DSFM 1.2 gateway. */
    synchronized void seed(int nextSender, int expectedTarget, Map<Integer, String> resendable, long sentEnd) {
        change(() -> {
            files.reset();
            for (Map.Entry<Integer, String> sent : resendable.entrySet()) {
                files.write(sent.getKey(), new Stored(sentEnd, sent.getValue()));
            }
            files.numbers.setNextSenderMsgSeqNum(nextSender);
            setNextTargetMsgSeqNum(expectedTarget);
            files.setMark(currentMark);
        });
        nextReport = Math.max(confirmedEnd, sentEnd);
        needsReset = false;
    }

    /** The trader cannot log on until it resets its sequence numbers. */
    private void invalidate() {
        change(() -> {
            files.setMark(SessionFiles.LOST);
            files.reset();
        });
        nextTarget = 1;
        needsReset = true;
    }

    synchronized boolean needsReset() {
        return needsReset;
    }

    /** Call this before QuickFIX/J counts the message. */
    synchronized Received onRequest(int sequence) {
        Received received = new Received(resetMillis(), sequence);
        unanswered.add(received);
        return received;
    }

    synchronized void onAnswered(Received received) {
        if (received.equals(unanswered.peek())) {
            unanswered.remove();
            setNextTargetMsgSeqNum(nextTarget);
        }
    }

    synchronized long nextReport() {
        return nextReport;
    }

    synchronized long confirmedEnd() {
        return confirmedEnd;
    }

    synchronized void confirm(long reportsEnd) {
        confirmedEnd = Math.max(confirmedEnd, Math.min(reportsEnd, nextReport));
    }

    synchronized void assumeSeen(long reportsEnd) {
        seenEnd = Math.max(seenEnd, reportsEnd);
    }

    /** Announces the report that is sent next, and returns whether the trader may have seen it. */
    synchronized boolean prepare(long report) {
        sending = report;
        return report != UNNUMBERED && report < seenEnd;
    }

    synchronized boolean awaitsLogon() {
        return awaitsLogon;
    }

    /** On this connection. */
    synchronized int resentMessages() {
        return resentMessages;
    }

    /** Also takes the sequence number, so that no reset comes between. QuickFIX/J sends the message only if this returns. */
    @Override
    public synchronized boolean set(int sequence, String message) throws IOException {
        String type = MessageUtils.getStringField(message, MsgType.FIELD);
        boolean isNumbered = REPORTS.contains(type) && sending != UNNUMBERED;
        boolean isStale = sequence != getNextSenderMsgSeqNum() || isNumbered && sending != nextReport;
        if (isClosed || isStale || awaitsLogon && !WITHOUT_LOGON.contains(type)) {
            throw new IOException("not sent, because the session has just been reset or closed");
        }
        if (type.equals(MsgType.LOGON)) {
            awaitsLogon = false;
            resentMessages = 0;
        }
        nextReport += isNumbered ? 1 : 0;
        assumeSeen(nextReport);
        change(() -> {
            files.write(sequence, new Stored(nextReport, message));
            files.numbers.incrNextSenderMsgSeqNum();
        });
        return true;
    }

    /** Returns reports and rejects. QuickFIX/J covers the other messages with a gap fill. */
    @Override
    public synchronized void get(int first, int last, Collection<String> messages) {
        Deque<String> found = new ArrayDeque<>();
        int end = Math.min(last, getNextSenderMsgSeqNum() - 1);
        boolean needsMore = true;
        while (needsMore && end >= Math.max(first, 1) && !isClosed) {
            int start = Math.max(Math.max(first, 1), end - RESENDABLE + 1);
            List<Stored> part = files.read(start, end);
            if (part.size() <= end - start) {
                nextReport = confirmedEnd; // the gap fill may hide a report
            }
            for (int i = part.size() - 1; i >= 0 && needsMore; i--) {
                Stored stored = part.get(i);
                String type = MessageUtils.getStringField(stored.message(), MsgType.FIELD);
                needsMore = found.size() < RESENDABLE || stored.nextReport() > confirmedEnd;
                if (needsMore && (REPORTS.contains(type) || REJECTS.contains(type))) {
                    found.addFirst(stored.message());
                }
            }
            end = start - 1;
        }
        messages.addAll(found);
        resentMessages += Math.max(found.size(), MIN_COST_OF_RESEND);
    }

    @Override
    public synchronized int getNextSenderMsgSeqNum() {
        try {
            return files.numbers.getNextSenderMsgSeqNum();
        } catch (IOException e) {
            throw failed(e);
        }
    }

    @Override
    public void incrNextSenderMsgSeqNum() {
        // set() has done it
    }

    @Override
    public void setNextSenderMsgSeqNum(int next) throws IOException {
        throw new IOException("the sequence number can only be reset: next=" + next);
    }

    @Override
    public synchronized int getNextTargetMsgSeqNum() {
        return nextTarget;
    }

    @Override
    public synchronized void incrNextTargetMsgSeqNum() {
        setNextTargetMsgSeqNum(nextTarget + 1);
    }

    @Override
    public synchronized void setNextTargetMsgSeqNum(int next) {
        nextTarget = next;
        int toResend = unanswered.isEmpty() ? next : unanswered.element().sequence();
        change(() -> {
            if (toResend != files.numbers.getNextTargetMsgSeqNum()) {
                files.numbers.setNextTargetMsgSeqNum(toResend);
            }
        });
    }

    @Override
    @SuppressWarnings("JavaUtilDate") // QuickFIX/J's interface
    public Date getCreationTime() {
        return new Date(resetMillis());
    }

    @Override
    public Calendar getCreationTimeCalendar() {
        return SystemTime.getUtcCalendar(resetMillis());
    }

    synchronized long resetMillis() {
        try {
            return files.numbers.getCreationTimeCalendar().getTimeInMillis();
        } catch (IOException e) {
            throw failed(e);
        }
    }

    @Override
    public synchronized void reset() {
        change(() -> {
            files.reset();
            if (!currentMark.equals(SessionFiles.NO_MARK)) {
                files.setMark(currentMark);
            }
        });
        unanswered.clear();
        nextTarget = 1;
        nextReport = confirmedEnd;
        needsReset = false;
        awaitsLogon = true;
    }

    @Override
    public void refresh() {
        // no other process writes the files
    }

    /** Not {@code Closeable}, or QuickFIX/J would close the store while requests are still being answered. */
    synchronized void release(boolean isStillValid) {
        if (!isStillValid) {
            invalidate();
        }
        change(files::close);
        isClosed = true;
    }

    private void change(Change change) {
        try {
            if (!isClosed) {
                change.run();
            }
        } catch (IOException e) {
            throw failed(e);
        }
    }

    private Error failed(IOException cause) {
        return Exit.FAILED.halt("cannot write a session's files: directory=" + directory + ", cause=" + cause);
    }
}
