package io.dsfm.sample.matching.fix;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Locale;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.mina.core.buffer.IoBuffer;
import org.apache.mina.core.filterchain.IoFilterAdapter;
import org.apache.mina.core.filterchain.IoFilterChain;
import org.apache.mina.core.session.IdleStatus;
import org.apache.mina.core.session.IoSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import quickfix.InvalidMessage;
import quickfix.MessageSessionUtils;
import quickfix.MessageUtils;
import quickfix.Responder;
import quickfix.Session;
import quickfix.SessionID;
import quickfix.field.Password;
import quickfix.mina.SessionConnector;
import quickfix.mina.message.FIXProtocolCodecFactory;

/**
 * Authenticates a connection before QuickFIX/J sees it. The usual check in {@code fromAdmin} comes too late: by then, a
 * Logon with a wrong password has already reset the session, and it goes on to use up sequence numbers.
 *
 * <p>Threading: one instance per connection, on its I/O thread.
 */
final class LogonFilter extends IoFilterAdapter {

    private static final Logger LOG = LoggerFactory.getLogger(LogonFilter.class);

    private static final int LOGON_TIMEOUT_SECONDS = 10;
    /** QuickFIX/J would buffer a message of any length. */
    private static final int MAX_MESSAGE_BYTES = 128 << 10;

    private final Function<SessionID, Settings.@Nullable Account> accounts;
    private final BooleanSupplier isOpen;

    private int bytesSinceMessage;

    LogonFilter(Function<SessionID, Settings.@Nullable Account> accounts, BooleanSupplier isOpen) {
        this.accounts = accounts;
        this.isOpen = isOpen;
    }

    void install(IoFilterChain chain) {
        chain.getSession().getConfig().setReaderIdleTime(LOGON_TIMEOUT_SECONDS);
        chain.addBefore(FIXProtocolCodecFactory.FILTER_NAME, "size", new IoFilterAdapter() {
            @Override
            public void messageReceived(NextFilter next, IoSession connection, Object bytes) {
                bytesSinceMessage += ((IoBuffer) bytes).remaining();
                if (bytesSinceMessage > MAX_MESSAGE_BYTES) {
                    refuse(connection, "a message is too long");
                } else {
                    next.messageReceived(connection, bytes);
                }
            }
        });
        chain.addLast("logon", this);
    }

    @Override
    public void sessionIdle(NextFilter next, IoSession connection, IdleStatus status) {
        if (!isBound(connection)) {
            refuse(connection, "no Logon");
        }
    }

    @Override
    public void messageReceived(NextFilter next, IoSession connection, Object decoded) throws NoSuchAlgorithmException {
        bytesSinceMessage = 0;
        String message = (String) decoded;
        String password = MessageUtils.getStringField(message, Password.FIELD);
        String masked = password == null ? message : masked(message, password);
        if (isBound(connection)) {
            next.messageReceived(connection, masked);
        } else if (connection.isClosing() || password == null || !isAuthentic(masked, password)) {
            refuse(
                    connection,
                    "unknown session or wrong password: session=" + MessageUtils.getReverseSessionID(masked));
        } else if (!isOpen.getAsBoolean()) {
            refuse(connection, "the gateway is starting or stopping");
        } else {
            next.messageReceived(connection, masked);
        }
    }

    /** QuickFIX/J would take the end of a connection that it has closed itself for the end of the trader's next one. */
    @Override
    public void sessionClosed(NextFilter next, IoSession connection) {
        if (connection.getAttribute(SessionConnector.QF_SESSION) instanceof Session session) {
            Responder current = session.getResponder();
            String address = Objects.toString(connection.getRemoteAddress(), null);
            if (current == null || !Objects.equals(address, current.getRemoteAddress())) {
                connection.removeAttribute(SessionConnector.QF_SESSION);
            }
        }
        next.sessionClosed(connection);
    }

    /** Until QuickFIX/J has bound a connection to one session, any message could be the Logon of another. */
    private static boolean isBound(IoSession connection) {
        return connection.containsAttribute(SessionConnector.QF_SESSION);
    }

    /** Passwords are long and random, so a slow, salted hash would add nothing. */
    private boolean isAuthentic(String logon, String password) throws NoSuchAlgorithmException {
        SessionID id = MessageUtils.getReverseSessionID(logon);
        Settings.Account account = accounts.apply(id);
        byte[] hash = MessageDigest.getInstance("SHA-256").digest(password.getBytes(ISO_8859_1));
        if (account == null || !MessageDigest.isEqual(hash, account.passwordSha256())) {
            return false;
        }
        Session session = Session.lookupSession(account.session());
        if (session == null) {
            return false; // the gateway is stopping
        }
        try {
            // If a CompID is repeated, QuickFIX/J picks the session by the last one.
            return id.equals(MessageUtils.getReverseSessionID(MessageSessionUtils.parse(session, logon)));
        } catch (InvalidMessage e) {
            return false;
        }
    }

    /** QuickFIX/J logs whole messages, for example after a gap. */
    private static String masked(String message, String password) {
        String field = "\001" + Password.FIELD + "=";
        String masked = message.replace(field + password, field + "*".repeat(password.length()));
        String withoutChecksum = masked.substring(0, masked.length() - "000\001".length());
        return withoutChecksum + String.format(Locale.ROOT, "%03d\001", MessageUtils.checksum(masked));
    }

    private static void refuse(IoSession connection, String why) {
        LOG.warn(
                "closed a connection: {}, address={}",
                why.replaceAll("\\p{Cntrl}", "?"),
                connection.getRemoteAddress());
        connection.closeNow();
    }
}
