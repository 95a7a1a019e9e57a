package io.dsfm.system.fix;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.LoggerFactory;
import quickfix.ApplicationAdapter;
import quickfix.ConfigError;
import quickfix.DefaultMessageFactory;
import quickfix.MemoryStoreFactory;
import quickfix.Message;
import quickfix.SLF4JLogFactory;
import quickfix.Session;
import quickfix.SessionID;
import quickfix.SessionSettings;
import quickfix.SocketInitiator;

/**
 * A real QuickFIX/J initiator that reconnects by itself, and checks every message against the standard FIX 4.4 dictionary.
 *
 * <p>Threading: the test's thread and QuickFIX/J's share this object's monitor.
 */
final class FixTrader extends ApplicationAdapter implements AutoCloseable {

    private static final Set<Integer> HEADER = Set.of(35, 97, 115);

    static {
        for (String name : List.of("quickfix", "quickfixj")) {
            ((Logger) LoggerFactory.getLogger(name)).setLevel(Level.OFF); // every message, and every reconnect
        }
    }

    final String name;

    private final SocketInitiator initiator;
    private final Session session;
    private final List<Fields> sent = new ArrayList<>();
    private final List<Fields> received = new ArrayList<>();
    /** The ClOrdIDs that no report has named yet. */
    private final Set<String> unanswered = new HashSet<>();
    /** The Rejects that this trader has sent, because the gateway's message was invalid. */
    private final List<Fields> complaints = new ArrayList<>();

    /** ExecIDs, and the ClOrdIDs of cancel rejects. */
    private final Set<String> seen = new HashSet<>();

    private int recoveries;
    private boolean dropsRepeats;
    private boolean mustReset;
    private boolean isResetSent;
    private int nextToTake;
    private boolean isLoggedOn;

    FixTrader(String name, int port, String... moreSettings) throws ConfigError {
        this.name = name;
        String text = """
                [DEFAULT]
                ConnectionType=initiator
                SocketConnectHost=127.0.0.1
                SocketConnectPort=%d
                NonStopSession=Y
                ReconnectInterval=1
                HeartBtInt=30
                LogonTag=554=%s
                [SESSION]
                BeginString=FIX.4.4
                SenderCompID=%s
                TargetCompID=VENUE
                %s
                """.formatted(port, FixVenue.password(name), name, String.join("\n", moreSettings));
        SessionSettings settings = new SessionSettings(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
        initiator = new SocketInitiator(
                this, new MemoryStoreFactory(), settings, new SLF4JLogFactory(settings), new DefaultMessageFactory());
        initiator.start();
        session = initiator.getManagedSessions().get(0);
    }

    /** While the trader is disconnected, the message waits for the gateway's ResendRequest. */
    void send(String text) {
        Fields fields = Fields.of(text);
        synchronized (this) {
            sent.add(fields);
            unanswered.add(fields.get(11));
        }
        session.send(messageOf(fields));
    }

    /**
     * Does what a trader does when the gateway has lost its sequence numbers: it resets them, takes the reports that it has
     * missed, and sends its unanswered requests again.
     */
    void recover() throws InterruptedException {
        String marker = "recovery" + ++recoveries;
        synchronized (this) {
            await(() -> isLoggedOn && !mustReset, "a logon");
            unanswered.add(marker);
        }
        session.send(messageOf(Fields.of("35=H 55=S1 54=1 11=" + marker)));
        List<Fields> again;
        synchronized (this) {
            await(() -> !unanswered.contains(marker), marker);
            received.removeIf(report -> report.get(11).equals(marker));
            again = sent.stream()
                    .filter(request -> unanswered.contains(request.get(11)))
                    .toList();
        }
        for (Fields request : again) {
            Message message = messageOf(request);
            message.getHeader().setBoolean(97, true);
            session.send(message);
        }
    }

    /** The next Logon has ResetSeqNumFlag. From then on, a report is dropped if it is repeated with PossResend. */
    synchronized void resetAtNextLogon() {
        mustReset = true;
        dropsRepeats = true;
    }

    private static Message messageOf(Fields fields) {
        Message message = new Message();
        if (Set.of("D", "F", "G").contains(fields.get(35))) {
            message.setUtcTimeStamp(60, LocalDateTime.now(ZoneOffset.UTC), true);
        }
        fields.byTag()
                .forEach((tag, value) -> (HEADER.contains(tag) ? message.getHeader() : message).setString(tag, value));
        return message;
    }

    /** Takes the next message, which must have these fields. */
    synchronized Fields expect(String fields) throws InterruptedException {
        await(() -> nextToTake < received.size(), fields);
        Fields next = received.get(nextToTake++);
        assertThat(next.byTag())
                .as("%s got %s", name, next)
                .containsAllEntriesOf(Fields.of(fields).byTag());
        return next;
    }

    /** Sends a request, and takes the next message. */
    Fields ask(String request, String answer) throws InterruptedException {
        send(request);
        return expect(answer);
    }

    synchronized FixTrader awaitLogon() throws InterruptedException {
        await(() -> isLoggedOn, "a logon");
        return this;
    }

    synchronized void awaitUnanswered(int atMost) throws InterruptedException {
        await(() -> unanswered.size() <= atMost, "answers");
    }

    private void await(BooleanSupplier condition, String what) throws InterruptedException {
        long deadline = System.nanoTime() + FixVenue.TIMEOUT.toNanos();
        while (!condition.getAsBoolean() && complaints.isEmpty()) {
            long leftNanos = deadline - System.nanoTime();
            if (leftNanos <= 0) {
                throw new AssertionError(name + " waited in vain for " + what + "; unanswered: " + unanswered);
            }
            TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
        }
        assertThat(complaints)
                .as("%s has rejected the gateway's messages", name)
                .isEmpty();
    }

    synchronized List<Fields> sent() {
        return List.copyOf(sent);
    }

    synchronized List<Fields> received() {
        return List.copyOf(received);
    }

    @Override
    public synchronized void onLogon(SessionID id) {
        isLoggedOn = true;
        mustReset &= !isResetSent;
        notifyAll();
    }

    @Override
    public synchronized void onLogout(SessionID id) {
        isLoggedOn = false;
    }

    @Override
    public synchronized void toAdmin(Message message, SessionID id) {
        Fields fields = Fields.of(message.toString());
        if (fields.has("35=A")) {
            isResetSent = mustReset;
            if (mustReset) {
                message.setBoolean(141, true);
            }
        }
        if (fields.has("35=3")) {
            complaints.add(fields);
            notifyAll();
        }
    }

    @Override
    public void fromAdmin(Message message, SessionID id) {
        if (Fields.of(message.toString()).has("35=3")) {
            fromApp(message, id);
        }
    }

    @Override
    public synchronized void fromApp(Message message, SessionID id) {
        Fields fields = Fields.of(message.toString());
        boolean isNew = seen.add(fields.has("35=8") ? fields.get(17) : fields.get(35) + fields.get(11));
        if (!isNew && fields.has("97=Y") && dropsRepeats) {
            return;
        }
        received.add(fields);
        unanswered.remove(fields.get(11));
        notifyAll();
    }

    @Override
    public void close() {
        initiator.stop(true);
    }
}
