package io.dsfm.sample.matching.fix;

import io.dsfm.sample.matching.orderentry.AccountView;
import io.dsfm.sample.matching.orderentry.FixText;
import java.time.Duration;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import quickfix.Message;
import quickfix.Session;
import quickfix.field.MsgType;
import quickfix.field.PossResend;

/**
 * Sends one trader's reports in order, and asks the trader to confirm them. Most arrive through the result stream. It gets the
 * others with a query.
 *
 * <p>Threading: the loop's thread, except for {@link #backlog} and {@link #onHeartbeat}.
 */
final class ReportSender {

    /** A TestReqID with this prefix asks the trader to confirm the reports below the number that follows. */
    private static final String CONFIRM = "reports-";

    /** Bounds what is buffered for a trader that does not read. */
    private static final int MAX_UNCONFIRMED = 5_000;

    private static final int MAX_KNOWN = 2 * MAX_UNCONFIRMED;
    /** Sessions take turns, so a burst for one trader does not stall the others. */
    private static final int REPORTS_PER_TURN = 100;
    /** A gap fill can swallow a TestRequest or its answer. */
    private static final long ASK_AGAIN_NANOS = Duration.ofSeconds(1).toNanos();

    private final Settings.Account account;
    private final SessionStore store;
    private final GroupLink link;
    private final Loop loop;
    /** Unconfirmed reports by number. */
    private final NavigableMap<Long, String> known = new TreeMap<>();

    /** The group has at least the reports below this number. */
    private volatile long end;

    private boolean mayHaveMore;
    private boolean isFetching;
    private boolean isOpen;
    private long askedEnd;
    private long askedNanos;

    ReportSender(Settings.Account account, SessionStore store, GroupLink link, Loop loop) {
        this.account = account;
        this.store = store;
        this.link = link;
        this.loop = loop;
    }

    static Message messageOf(String report) {
        Message message = new Message();
        FixText.fieldsOf(report).forEach(field -> {
            String[] tagAndValue = field.split("=", 2);
            int tag = Integer.parseInt(tagAndValue[0]);
            (tag == MsgType.FIELD ? message.getHeader() : message).setString(tag, tagAndValue[1]);
        });
        return message;
    }

    /** The number of reports that the group keeps for the trader. */
    long backlog() {
        return end - store.confirmedEnd();
    }

    void onHeartbeat(String testRequestId) {
        if (testRequestId.matches(CONFIRM + "\\d{1,18}")) {
            store.confirm(Long.parseLong(testRequestId.substring(CONFIRM.length())));
            loop.execute(this::send);
        }
    }

    void onReport(long number, String report) {
        onEnd(number + 1);
        if (number < store.confirmedEnd() + MAX_KNOWN) {
            known.put(number, report);
        }
    }

    void onEnd(long reportsEnd) {
        end = Math.max(end, reportsEnd);
    }

    /** The stream may have left out reports. */
    void suspectMore() {
        mayHaveMore = true;
    }

    /** Reports are sent only while the trader is logged on. */
    void setOpen(boolean value) {
        isOpen = value;
        askedEnd = 0;
        send();
    }

    /** Sends what is due. Whatever fails is tried again in the next call. */
    void send() {
        known.headMap(store.confirmedEnd()).clear();
        Session session = Session.lookupSession(account.session());
        if (!isOpen || session == null || !session.isLoggedOn() || store.awaitsLogon()) {
            return;
        }
        int sent = 0;
        while (sent < REPORTS_PER_TURN && trySendNext(session)) {
            sent++;
        }
        if (sent == REPORTS_PER_TURN) {
            loop.execute(this::send);
        }
        askToConfirm(session);
    }

    private boolean trySendNext(Session session) {
        long number = store.nextReport();
        String report = known.get(number);
        if (number - store.confirmedEnd() >= MAX_UNCONFIRMED) {
            return false;
        }
        if (report == null) {
            fetchIfBehind(number);
            return false;
        }
        Message message = messageOf(report);
        if (store.prepare(number)) {
            message.getHeader().setBoolean(PossResend.FIELD, true);
        }
        return session.send(message);
    }

    private void fetchIfBehind(long first) {
        if (isFetching || first >= end && !mayHaveMore) {
            return;
        }
        isFetching = true;
        mayHaveMore = false;
        var unused = link.account(account.caller(), first)
                .whenComplete((fetched, failure) -> loop.execute(() -> onFetched(fetched.view())));
    }

    private void onFetched(@Nullable AccountView view) {
        isFetching = false;
        if (view == null) {
            mayHaveMore = true;
            return;
        }
        view.reports().forEach(this::onReport);
        onEnd(view.reportsEnd());
        if (mayHaveMore || known.containsKey(store.nextReport())) {
            send();
        }
    }

    private void askToConfirm(Session session) {
        long sentEnd = store.nextReport();
        long confirmedEnd = store.confirmedEnd();
        boolean mayAsk = confirmedEnd >= askedEnd || System.nanoTime() - askedNanos > ASK_AGAIN_NANOS;
        if (confirmedEnd < sentEnd && mayAsk) {
            askedEnd = sentEnd;
            askedNanos = System.nanoTime();
            session.generateTestRequest(CONFIRM + sentEnd);
        }
    }
}
