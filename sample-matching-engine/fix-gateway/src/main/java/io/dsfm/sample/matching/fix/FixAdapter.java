package io.dsfm.sample.matching.fix;

import java.time.LocalDateTime;
import java.time.ZoneOffset;
import quickfix.ApplicationAdapter;
import quickfix.FieldNotFound;
import quickfix.IncorrectTagValue;
import quickfix.Message;
import quickfix.RejectLogon;
import quickfix.Session;
import quickfix.SessionID;
import quickfix.UnsupportedMessageType;
import quickfix.field.HeartBtInt;
import quickfix.field.MsgSeqNum;
import quickfix.field.MsgType;
import quickfix.field.OrigSendingTime;
import quickfix.field.ResetSeqNumFlag;
import quickfix.field.TestReqID;

/** Passes QuickFIX/J's callbacks to the sessions. None of them waits for the group or for a trader. */
final class FixAdapter extends ApplicationAdapter {

    private final Sessions sessions;
    private final RequestParser parser;

    FixAdapter(Sessions sessions, RequestParser parser) {
        this.sessions = sessions;
        this.parser = parser;
    }

    @Override
    public void onLogon(SessionID id) {
        session(id).onLogon();
        if (!Session.lookupSession(id).hasResponder()) {
            onLogout(id); // the call from another thread has overtaken this one
        }
    }

    @Override
    public void onLogout(SessionID id) {
        session(id).onDisconnect();
    }

    @Override
    public void fromAdmin(Message message, SessionID id) throws FieldNotFound, RejectLogon {
        String type = message.getHeader().getString(MsgType.FIELD);
        if (type.equals(MsgType.LOGON) && message.getInt(HeartBtInt.FIELD) == 0) {
            throw new RejectLogon("HeartBtInt must be positive, so that a dead connection is detected");
        }
        if (type.equals(MsgType.LOGON)) {
            boolean resets = message.isSetField(ResetSeqNumFlag.FIELD) && message.getBoolean(ResetSeqNumFlag.FIELD);
            session(id).onLogonRequest(sequenceOf(message), resets);
        }
        // One thread of QuickFIX/J serves all traders, and a short ResendRequest can cost it thousands of reports.
        if (type.equals(MsgType.RESEND_REQUEST) && session(id).store.resentMessages() > 2 * SessionStore.RESENDABLE) {
            throw new RejectLogon("too many ResendRequests on one connection"); // QuickFIX/J logs the trader out
        }
        if (type.equals(MsgType.HEARTBEAT) && message.isSetField(TestReqID.FIELD)) {
            session(id).reports.onHeartbeat(message.getString(TestReqID.FIELD));
        }
    }

    @Override
    public void fromApp(Message message, SessionID id) throws FieldNotFound, IncorrectTagValue, UnsupportedMessageType {
        // Rejecting a reject could loop forever.
        if (!message.getHeader().getString(MsgType.FIELD).equals(MsgType.BUSINESS_MESSAGE_REJECT)) {
            requireToday(message.getHeader(), session(id).account.day());
            session(id).onRequest(parser.parse(message), sequenceOf(message));
        }
    }

    /** A trader that continues yesterday's sequence numbers resends yesterday's orders, whose ClOrdIDs are free again. */
    private static void requireToday(Message.Header header, TradingDay day) throws FieldNotFound, IncorrectTagValue {
        if (header.isSetField(OrigSendingTime.FIELD)) {
            LocalDateTime sent = header.getUtcTimeStamp(OrigSendingTime.FIELD);
            if (!day.isSameDay(sent.toInstant(ZoneOffset.UTC).toEpochMilli(), System.currentTimeMillis())) {
                throw new IncorrectTagValue(OrigSendingTime.FIELD);
            }
        }
    }

    private static int sequenceOf(Message message) throws FieldNotFound {
        return message.getHeader().getInt(MsgSeqNum.FIELD);
    }

    private FixSession session(SessionID id) {
        return sessions.of(id);
    }
}
