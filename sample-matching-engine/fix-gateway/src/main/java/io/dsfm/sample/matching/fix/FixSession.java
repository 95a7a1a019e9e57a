package io.dsfm.sample.matching.fix;

import io.dsfm.sample.matching.fix.SessionStore.Received;
import io.dsfm.sample.matching.orderentry.AccountView;
import io.dsfm.sample.matching.orderentry.Grant;
import io.dsfm.sample.matching.orderentry.Outcome;
import io.dsfm.sample.matching.orderentry.Request;
import io.dsfm.sample.matching.orderentry.Step;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import quickfix.Message;
import quickfix.RejectLogon;
import quickfix.Session;
import quickfix.field.BusinessRejectReason;
import quickfix.field.BusinessRejectRefID;
import quickfix.field.MsgType;
import quickfix.field.RefMsgType;
import quickfix.field.RefSeqNum;
import quickfix.field.Text;

/**
 * One trader's FIX session. It turns what happens on the connection into steps for the group, in order.
 *
 * <p>Threading: QuickFIX/J's threads call the methods whose names start with "on", which pass their work to the loop. All
 * others run on the loop's thread.
 */
final class FixSession {

    private static final int MAX_BACKLOG = 100_000;
    /** Four seconds, which is longer than QuickFIX/J waits for a Logout. */
    private static final int MAX_OVERDUE_TICKS = 16;

    final Settings.Account account;
    final SessionStore store;
    final ReportSender reports;

    private final Loop loop;
    private final StepQueue steps;
    private final AtomicInteger unansweredRequests = new AtomicInteger();

    /** False while the gateway may not act for the trader. */
    private boolean isAttached;

    private boolean isConnected;
    /** The first Logon of this turn. Earlier requests may have been queued in a gateway that has died. */
    private volatile @Nullable Received firstLogon;
    /** Whether the store knows which reports an earlier gateway may have sent. */
    private boolean knowsSeenReports;

    private long recordedConfirmedEnd;
    private boolean isRecordingConfirmation;
    private long dayEndNanos;
    private int overdueTicks;

    /* The steps that the group has refused for lack of permission, which may return. */
    private boolean owesDisconnect;
    private boolean owesDay;
    private boolean owesLogon;

    FixSession(Settings.Account account, SessionStore store, GroupLink link, Grant grant, Loop loop) {
        this.account = account;
        this.store = store;
        this.loop = loop;
        steps = new StepQueue(link, grant, account.caller(), loop);
        reports = new ReportSender(account, store, link, loop);
    }

    /** The group has executed the Attach. */
    void attach(AccountView view) {
        store.adopt(view);
        reports.onEnd(view.reportsEnd());
        recordedConfirmedEnd = view.confirmedEnd();
        isAttached = true;
        long nowMillis = System.currentTimeMillis();
        setDay(nowMillis, dayEndAt(nowMillis));
        if (isConnected) {
            logOn();
        }
    }

    /** Refuses a Logon that continues sequence numbers which the gateway does not have. */
    void onLogonRequest(int sequence, boolean resets) throws RejectLogon {
        if (store.needsReset() && !resets) {
            if (sequence != 1) {
                throw new RejectLogon("the gateway has changed, so log on with ResetSeqNumFlag=Y; no report is lost");
            }
            store.reset(); // refused Logons have used up numbers
        }
        if (firstLogon == null) {
            firstLogon = new Received(store.resetMillis(), sequence);
        }
    }

    void onLogon() {
        loop.execute(this::logOn);
    }

    private void logOn() {
        isConnected = true;
        reports.setOpen(knowsSeenReports);
        submit(new Step.Logon(account.cancelOnDisconnect()), outcome -> {
            owesLogon = !outcome.isDone();
            if (outcome.isDone() && !knowsSeenReports) {
                // A fenced gateway may have gone on sending reports until the trader left it.
                store.assumeSeen(outcome.value());
                knowsSeenReports = true;
            }
            reports.onEnd(outcome.value());
            reports.setOpen(isConnected && knowsSeenReports);
        });
    }

    void onDisconnect() {
        loop.execute(() -> {
            isConnected = false;

            reports.setOpen(false);
            if (account.cancelOnDisconnect()) {
                steps.withdraw();
            }
            submitDisconnect();
        });
    }

    private void submitDisconnect() {
        submit(new Step.Disconnect(), outcome -> owesDisconnect = isAttached && !outcome.isDone());
    }

    void onRequest(Request request, int sequence) {
        if (unansweredRequests.get() + reports.backlog() >= MAX_BACKLOG) {
            // QuickFIX/J answers with a BusinessMessageReject: application not available.
            throw new IllegalStateException("too many requests and reports are waiting: caller=" + account.caller());
        }
        unansweredRequests.incrementAndGet();
        Received received = store.onRequest(sequence);
        loop.execute(() -> execute(request, received));
    }

    private void execute(Request request, Received received) {
        checkDay();
        submitOwedSteps();
        boolean isWithdrawn = account.cancelOnDisconnect() && (!isConnected || precedesFirstLogon(received));
        submit(new Step.Execute(request, received.resetMillis(), received.sequence(), isWithdrawn), outcome -> {
            if (!outcome.isDone()) {
                rejectAsNotPermitted(request, received);
            }
            store.onAnswered(received);
            unansweredRequests.decrementAndGet();
        });
    }

    private boolean precedesFirstLogon(Received received) {
        Received logon = firstLogon;
        return logon != null && logon.resetMillis() == received.resetMillis() && received.sequence() < logon.sequence();
    }

    /** Without the group, the gateway knows no order's state, so only a new order gets an ExecutionReport. */
    private void rejectAsNotPermitted(Request request, Received received) {
        Message reject;
        if (request.kind() == Request.Kind.NEW) {
            reject = ReportSender.messageOf(request.rejection(UUID.randomUUID().toString(), "not permitted"));
        } else {
            reject = new Message();
            reject.getHeader().setString(MsgType.FIELD, MsgType.BUSINESS_MESSAGE_REJECT);
            reject.setInt(RefSeqNum.FIELD, received.sequence());
            reject.setString(RefMsgType.FIELD, RequestParser.messageTypeOf(request.kind()));
            reject.setString(BusinessRejectRefID.FIELD, request.clOrdId());
            reject.setInt(BusinessRejectReason.FIELD, BusinessRejectReason.NOT_AUTHORIZED);
            reject.setString(Text.FIELD, "not permitted");
        }
        Session session = Session.lookupSession(account.session());
        if (session != null) {
            store.prepare(SessionStore.UNNUMBERED);
            session.send(reject);
        }
    }

    /** Does what is due by time, and tries again whatever has failed. */
    void tick() {
        submitOwedSteps();
        checkDay();
        endOverdueConnection();
        recordConfirmation();
        steps.resume();
        reports.send();
    }

    private void submitOwedSteps() {
        if (!isAttached || !steps.isEmpty()) {
            return;
        }
        if (owesDisconnect) {
            submitDisconnect();
        }
        if (owesDay) {
            setDay(System.currentTimeMillis(), dayEndNanos);
        }
        if (owesLogon && isConnected) {
            logOn();
        }
    }

    /** Returns whether the group has executed everything. */
    boolean tryDrain() {
        recordConfirmation();
        steps.resume();
        return steps.isEmpty();
    }

    private void recordConfirmation() {
        long confirmedEnd = store.confirmedEnd();
        if (confirmedEnd > recordedConfirmedEnd && !isRecordingConfirmation) {
            isRecordingConfirmation = true;
            recordedConfirmedEnd = confirmedEnd;
            submit(new Step.Confirm(confirmedEnd), outcome -> isRecordingConfirmation = false);
        }
    }

    private void checkDay() {
        long nowMillis = System.currentTimeMillis();
        if (dayEndNanos != Step.Day.ENDLESS && TimeUnit.MILLISECONDS.toNanos(nowMillis) >= dayEndNanos) {
            long endNanos = dayEndAt(nowMillis);
            if (endNanos != dayEndNanos) {
                setDay(nowMillis, endNanos);
            }
        }
    }

    /** The next day starts only once QuickFIX/J has reset the session for it. */
    private long dayEndAt(long nowMillis) {
        return isOfToday(nowMillis) ? account.day().endNanos(nowMillis) : Step.Day.CLOSED;
    }

    private boolean isOfToday(long nowMillis) {
        return account.day().isSameDay(store.resetMillis(), nowMillis);
    }

    /** If the next day starts immediately, QuickFIX/J would repeat its Logout for as long as the trader ignores it. */
    private void endOverdueConnection() {
        boolean isOverdue = isConnected && dayEndNanos == Step.Day.CLOSED && !isOfToday(System.currentTimeMillis());
        overdueTicks = isOverdue ? overdueTicks + 1 : 0;
        Session session = Session.lookupSession(account.session());
        if (overdueTicks > MAX_OVERDUE_TICKS && session != null) {
            try {
                session.disconnect("the trading day has ended", false);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private void setDay(long nowMillis, long endNanos) {
        dayEndNanos = endNanos;
        submit(
                new Step.Day(TimeUnit.MILLISECONDS.toNanos(nowMillis), endNanos),
                outcome -> owesDay = !outcome.isDone());
    }

    private void submit(Step step, Consumer<Outcome> onEnd) {
        if (isAttached) {
            steps.add(step, onEnd);
        } else {
            onEnd.accept(Outcome.of(Outcome.Status.NOT_PERMITTED));
        }
    }
}
