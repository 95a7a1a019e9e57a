package io.dsfm.sample.matching.fix;

import java.io.IOException;
import java.time.Duration;
import java.util.Calendar;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import quickfix.InvalidMessage;
import quickfix.Message;
import quickfix.MessageStore;
import quickfix.MessageUtils;
import quickfix.Session;
import quickfix.SystemTime;
import quickfix.field.MsgType;
import quickfix.field.PossResend;

/**
 * Sends one trader's reports, and is QuickFIX/J's message store for that session. QuickFIX/J stores a message and advances
 * a sequence number in separate calls. Here, one journal entry does both.
 *
 * <p>Threading: one thread sends reports, and QuickFIX/J's threads call the store.
 */
final class FixSession implements MessageStore {

    /** A TestReqID with this prefix asks the trader to confirm the reports below the number that follows. */
    private static final String CONFIRM = "reports-";

    private static final int MAX_BACKLOG = 100_000;
    /** Sessions take turns, so a burst for one trader does not stall the others. */
    private static final int REPORTS_PER_TURN = 100;
    /** A gap fill can swallow a TestRequest or its answer. */
    private static final long ASK_AGAIN_NANOS = Duration.ofSeconds(1).toNanos();

    private final Settings.Account account;
    private final String caller;
    private final Journal journal;

    /** Ahead of the journal until this session's next entry. If it is lost, the trader resends or fills the gap. */
    private volatile int nextTarget;
    /** The number of the report that is being sent. */
    private long sending;

    /** On this connection. */
    private int resentReports;

    private long askedEnd;
    private long askedNanos;

    FixSession(Settings.Account account, Journal journal) {
        this.account = account;
        this.journal = journal;
        caller = account.caller();
        if (journal.read(state -> !state.traders.containsKey(caller))) {
            reset();
        }
        nextTarget = journal.read(state -> state.outbox(caller).nextTargetSequence);
    }

    void onLogon() {
        resentReports = 0;
        append(target -> new Entry.LoggedOn(caller, target, account.cancelOnDisconnect()));
    }

    void onDisconnect() {
        append(target -> new Entry.Disconnected(caller, target));
    }

    /** QuickFIX/J counts a message only after its callback, which would be too late. */
    void onRequest(Request request) {
        if (journal.read(state -> state.trader(caller).backlog()) >= MAX_BACKLOG) {
            // QuickFIX/J answers with a BusinessMessageReject: application not available.
            throw new IllegalStateException("too many requests and reports are waiting: caller=" + caller);
        }
        append(target -> new Entry.Received(caller, target + 1, request));
    }

    void onHeartbeat(String testRequestId) {
        if (testRequestId.matches(CONFIRM + "\\d{1,18}")) {
            long reportsEnd = Long.parseLong(testRequestId.substring(CONFIRM.length()));
            append(target -> new Entry.Confirmed(caller, target + 1, reportsEnd));
        }
    }

    /** One thread of QuickFIX/J serves all traders, and a short ResendRequest can cost it thousands of reports. */
    boolean hasResentTooMuch() {
        return resentReports > 2 * Outbox.RESENDABLE;
    }

    /** Keeps a reset from coming between reading the sequence number and storing it. */
    private void append(IntFunction<Entry> withNextTarget) {
        synchronized (journal) {
            journal.append(withNextTarget.apply(nextTarget));
        }
    }

    /** Returns what to send now, if anything. Runs under the journal's monitor, and the result runs outside it. */
    Optional<Runnable> due(State state) {
        Outbox outbox = state.outbox(caller);
        if (!outbox.isConnected) {
            return Optional.empty();
        }
        List<String> reports = outbox.sendable(REPORTS_PER_TURN);
        long first = outbox.nextToSend();
        long seenEnd = outbox.seenEnd;
        boolean mayAsk = outbox.nextToConfirm >= askedEnd || System.nanoTime() - askedNanos > ASK_AGAIN_NANOS;
        if (reports.isEmpty() && !(mayAsk && outbox.nextToConfirm < first)) {
            return Optional.empty();
        }
        return Optional.of(() -> send(reports, first, seenEnd, mayAsk));
    }

    private void send(List<String> reports, long first, long seenEnd, boolean asks) {
        Session session = Session.lookupSession(account.session());
        if (session == null) {
            return; // the gateway is stopping
        }
        sending = first;
        for (String text : reports) {
            Message report = parse(text);
            if (sending < seenEnd) {
                report.getHeader().setBoolean(PossResend.FIELD, true);
            }
            if (!session.send(report)) {
                return;
            }
            sending++;
        }
        if (asks) {
            askedEnd = sending;
            askedNanos = System.nanoTime();
            session.generateTestRequest(CONFIRM + sending);
        }
    }

    private static Message parse(String report) {
        try {
            return new Message(report, false);
        } catch (InvalidMessage e) {
            throw new IllegalStateException("the gateway has built an invalid report", e);
        }
    }

    /** QuickFIX/J sends the message only if this returns. */
    @Override
    public boolean set(int sequence, String message) throws IOException {
        String type = MessageUtils.getStringField(message, MsgType.FIELD);
        boolean isReport = type.equals(MsgType.EXECUTION_REPORT) || type.equals(MsgType.ORDER_CANCEL_REJECT);
        synchronized (journal) {
            Outbox outbox = journal.read(state -> state.outbox(caller));
            boolean isStale = isReport && (!outbox.isConnected || outbox.nextToSend() != sending);
            if (isStale || sequence != outbox.nextSenderSequence) {
                throw new IOException("not sent, because the session has just been disconnected or reset");
            }
            journal.append(isReport ? new Entry.ReportSent(caller, message) : new Entry.OtherSent(caller, nextTarget));
        }
        return true;
    }

    @Override
    public void get(int first, int last, Collection<String> messages) {
        if (first <= last) {
            journal.read(state -> messages.addAll(state.outbox(caller)
                    .resendable
                    .subMap(first, true, last, true)
                    .values()));
            resentReports += messages.size();
        }
    }

    @Override
    public int getNextSenderMsgSeqNum() {
        return journal.read(state -> state.outbox(caller).nextSenderSequence);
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
    public int getNextTargetMsgSeqNum() {
        return nextTarget;
    }

    @Override
    public void incrNextTargetMsgSeqNum() {
        synchronized (journal) {
            setNextTargetMsgSeqNum(nextTarget + 1);
        }
    }

    @Override
    public void setNextTargetMsgSeqNum(int next) {
        nextTarget = next;
    }

    @Override
    @SuppressWarnings("JavaUtilDate") // QuickFIX/J's interface
    public Date getCreationTime() {
        return new Date(journal.<Long>read(state -> state.outbox(caller).resetMillis));
    }

    @Override
    public Calendar getCreationTimeCalendar() {
        return SystemTime.getUtcCalendar(getCreationTime());
    }

    @Override
    public void reset() {
        synchronized (journal) {
            journal.append(new Entry.Reset(caller, System.currentTimeMillis()));
            nextTarget = 1;
        }
    }

    @Override
    public void refresh() {
        // no other process writes the journal
    }
}
