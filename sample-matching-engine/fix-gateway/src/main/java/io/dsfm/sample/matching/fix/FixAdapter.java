package io.dsfm.sample.matching.fix;

import static java.util.Objects.requireNonNull;

import java.util.Map;
import quickfix.ApplicationAdapter;
import quickfix.FieldNotFound;
import quickfix.IncorrectTagValue;
import quickfix.Message;
import quickfix.RejectLogon;
import quickfix.Session;
import quickfix.SessionID;
import quickfix.UnsupportedMessageType;
import quickfix.field.HeartBtInt;
import quickfix.field.MsgType;
import quickfix.field.TestReqID;

/** Passes QuickFIX/J's callbacks to the sessions. None of them waits for the group or for a trader. */
final class FixAdapter extends ApplicationAdapter {

    private final Map<SessionID, FixSession> sessions;
    private final RequestParser parser;

    FixAdapter(Map<SessionID, FixSession> sessions, RequestParser parser) {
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
        if (type.equals(MsgType.RESEND_REQUEST) && session(id).hasResentTooMuch()) {
            throw new RejectLogon("too many ResendRequests on one connection"); // QuickFIX/J logs the trader out
        }
        if (type.equals(MsgType.HEARTBEAT) && message.isSetField(TestReqID.FIELD)) {
            session(id).onHeartbeat(message.getString(TestReqID.FIELD));
        }
    }

    @Override
    public void fromApp(Message message, SessionID id) throws FieldNotFound, IncorrectTagValue, UnsupportedMessageType {
        // Rejecting a reject could go on forever.
        if (!message.getHeader().getString(MsgType.FIELD).equals(MsgType.BUSINESS_MESSAGE_REJECT)) {
            session(id).onRequest(parser.parse(message));
        }
    }

    private FixSession session(SessionID id) {
        return requireNonNull(sessions.get(id));
    }
}
