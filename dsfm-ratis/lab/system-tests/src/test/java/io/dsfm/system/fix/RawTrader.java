package io.dsfm.system.fix;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Set;
import quickfix.Message;

/** A trader on a plain socket. It sends no heartbeats, confirms nothing, and can drop its connection. */
final class RawTrader implements AutoCloseable {

    private static final Set<Integer> HEADER = Set.of(34, 35, 43, 49, 50, 122);

    private final String name;
    private final int port;

    private Socket socket;
    private InputStream in;
    private int nextSequence;

    RawTrader(String name, int port) throws IOException {
        this.name = name;
        this.port = port;
        connect();
    }

    private void connect() throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout((int) FixVenue.TIMEOUT.toMillis());
        in = new BufferedInputStream(socket.getInputStream());
        nextSequence = 1;
    }

    /**
     * Logs on with a reset of the sequence numbers. Like any FIX engine, it connects again if it gets no answer: QuickFIX/J
     * refuses a new connection until it has handled the end of the session's previous one.
     */
    RawTrader logOn(int heartbeatSeconds) throws IOException {
        String logon = "35=A 98=0 141=Y 108=" + heartbeatSeconds + " 554=" + FixVenue.password(name);
        long deadlineNanos = System.nanoTime() + FixVenue.TIMEOUT.toNanos();
        send(logon);
        while (isAtEnd() && System.nanoTime() - deadlineNanos < 0) {
            close();
            connect();
            send(logon);
        }
        expect("35=A");
        return this;
    }

    private boolean isAtEnd() throws IOException {
        in.mark(1);
        boolean isAtEnd = in.read() < 0;
        in.reset();
        return isAtEnd;
    }

    void send(String text) throws IOException {
        write(encode(text).toString());
    }

    /** Repeats SenderCompID in the header. */
    void sendWithSecondSender(String text, String sender) throws IOException {
        Message message = encode(text);
        message.getHeader().setString(49, name + "\001" + "49=" + sender);
        write(message.toString());
    }

    /** Adds a repeating group, whose fields must keep their order. */
    void sendWithGroup(String text, int countTag, String countAndFields) throws IOException {
        Message message = encode(text);
        message.setString(countTag, countAndFields.replace(' ', '\001'));
        write(message.toString());
    }

    private Message encode(String text) {
        Message message = new Message();
        LocalDateTime now = LocalDateTime.now(ZoneOffset.UTC);
        message.getHeader().setString(8, "FIX.4.4");
        message.getHeader().setString(49, name);
        message.getHeader().setString(56, "VENUE");
        message.getHeader().setInt(34, nextSequence++);
        message.getHeader().setUtcTimeStamp(52, now);
        if (text.startsWith("35=D")) {
            message.setUtcTimeStamp(60, now);
        }
        Fields.of(text)
                .byTag()
                .forEach((tag, value) -> (HEADER.contains(tag) ? message.getHeader() : message).setString(tag, value));
        return message;
    }

    void write(String bytes) throws IOException {
        socket.getOutputStream().write(bytes.getBytes(ISO_8859_1));
    }

    /** Takes the next message other than a Heartbeat or a TestRequest, unless the fields ask for one. */
    Fields expect(String fields) throws IOException {
        Fields next = read();
        while (!next.has(fields) && (next.has("35=0") || next.has("35=1"))) {
            next = read();
        }
        assertThat(next.byTag())
                .as("%s got %s", name, next)
                .containsAllEntriesOf(Fields.of(fields).byTag());
        return next;
    }

    private Fields read() throws IOException {
        StringBuilder message = new StringBuilder();
        while (message.length() < 8 || !message.substring(message.length() - 8).matches("\00110=\\d{3}\001")) {
            int next = in.read();
            assertThat(next).as("the gateway has closed the connection").isNotNegative();
            message.append((char) next);
        }
        return Fields.of(message.toString());
    }

    /** Returns whatever arrives until the gateway closes the connection. */
    String readToEnd() throws IOException {
        return new String(in.readAllBytes(), ISO_8859_1);
    }

    /** Resets the sequence numbers on the open connection, and returns the gateway's Logon. */
    Fields resetAgain() throws IOException {
        nextSequence = 1;
        send("35=A 98=0 141=Y 108=30 554=" + FixVenue.password(name));
        Fields next = read();
        while (!next.has("35=A")) {
            next = read();
        }
        return next;
    }

    /** Ends the connection without a Logout, and waits until the gateway has noticed. */
    void drop() throws IOException {
        socket.shutdownOutput();
        readToEnd();
        close();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
