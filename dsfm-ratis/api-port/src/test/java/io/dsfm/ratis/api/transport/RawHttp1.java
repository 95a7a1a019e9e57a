package io.dsfm.ratis.api.transport;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.HashMap;
import java.util.Map;

/** An HTTP/1.1 client that sends exactly the bytes that a test gives it. */
final class RawHttp1 implements AutoCloseable {

    static final String POST = "POST /" + EchoPort.NAME + " HTTP/1.1\r\nHost: localhost\r\n";
    static final String JSON = "Content-Type: application/json\r\n";

    final Socket socket;
    private final InputStream in;

    RawHttp1(int port) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    RawHttp1(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(EchoPort.WAIT_SECONDS * 1_000);
        socket.setTcpNoDelay(true);
        in = new BufferedInputStream(socket.getInputStream());
    }

    /** Returns a whole request that echoes an ASCII text. */
    static String say(String text) {
        String body = "{\"text\": \"" + text + "\"}";
        return POST + JSON + "Content-Length: " + body.length() + "\r\n\r\n" + body;
    }

    RawHttp1 send(String text) throws IOException {
        return send(text.getBytes(UTF_8));
    }

    RawHttp1 send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
        return this;
    }

    Reply post(String headers, byte[] body) throws IOException {
        return send(POST + headers + "Content-Length: " + body.length + "\r\n\r\n")
                .send(body)
                .read();
    }

    Reply read() throws IOException {
        Reply head = readHead();
        int length = Integer.parseInt(head.headers().getOrDefault("content-length", "0"));
        return new Reply(head.status(), head.headers(), in.readNBytes(length));
    }

    Reply readHead() throws IOException {
        int status = Integer.parseInt(line().split(" ", -1)[1]);
        Map<String, String> headers = new HashMap<>();
        for (String line = line(); !line.isEmpty(); line = line()) {
            String[] parts = line.split(": ", 2);
            headers.put(parts[0], parts[1]);
        }
        return new Reply(status, headers, new byte[0]);
    }

    /** Waits for the next byte or the end of the stream. */
    boolean isEnded() throws IOException {
        return in.read() < 0;
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException(line.toString());
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
