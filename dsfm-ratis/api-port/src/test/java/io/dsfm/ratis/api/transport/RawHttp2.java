package io.dsfm.ratis.api.transport;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.dsfm.ratis.api.transport.echo.Note;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** An HTTP/2 client that sends exactly the frames that a test asks for. It never extends the server's window. */
final class RawHttp2 implements AutoCloseable {

    static final String GRPC = "application/grpc";
    static final String JSON = "application/json";

    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RST_STREAM = 3;
    private static final int SETTINGS = 4;
    private static final int PING = 6;
    private static final int GOAWAY = 7;
    private static final int END_OR_ACK = 1;
    private static final int END_HEADERS = 4;
    private static final int FRAME_BYTES = 16 << 10;

    private final Socket socket;
    private final DataInputStream in;
    private final DefaultHttp2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder();
    private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder();
    private final Map<Integer, Map<String, String>> headers = new HashMap<>();
    private final Map<Integer, ByteArrayOutputStream> bodies = new HashMap<>();
    private final Map<Integer, Integer> resets = new HashMap<>();
    private final Set<Integer> ended = new HashSet<>();
    private int nextId = 1;
    private int pongs;
    private boolean isGoingAway;

    RawHttp2(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(EchoPort.WAIT_SECONDS * 1_000);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII));
        write(SETTINGS, 0, 0, new byte[0]);
        ping();
    }

    static byte[] framed(Note note) {
        return framed(0, note.toByteArray());
    }

    static byte[] framed(int flag, byte[] message) {
        return ByteBuffer.allocate(5 + message.length)
                .put((byte) flag)
                .putInt(message.length)
                .put(message)
                .array();
    }

    /** Opens a stream; {@code more} alternates header names and values. */
    int open(String contentType, String... more) throws IOException {
        Http2Headers head = new DefaultHttp2Headers()
                .method("POST")
                .scheme("http")
                .authority("localhost")
                .path("/" + EchoPort.NAME)
                .set("te", "trailers")
                .set("content-type", contentType);
        for (int i = 0; i < more.length; i += 2) {
            head.set(more[i], more[i + 1]);
        }
        int id = nextId;
        nextId += 2;
        ByteBuf block = Unpooled.buffer();
        try {
            encoder.encodeHeaders(id, head, block);
        } catch (Http2Exception e) {
            throw new IllegalArgumentException(e);
        }
        write(HEADERS, END_HEADERS, id, ByteBufUtil.getBytes(block));
        return id;
    }

    int send(int id, byte[] data, boolean isEnd) throws IOException {
        int start = 0;
        do {
            int end = Math.min(data.length, start + FRAME_BYTES);
            write(DATA, isEnd && end == data.length ? END_OR_ACK : 0, id, Arrays.copyOfRange(data, start, end));
            start = end;
        } while (start < data.length);
        return id;
    }

    void cancel(int id) throws IOException {
        write(RST_STREAM, 0, id, new byte[] {0, 0, 0, 8});
    }

    /** Returns once the server has processed all earlier frames. */
    void ping() throws IOException {
        write(PING, 0, 0, new byte[8]);
        for (int before = pongs; pongs == before; ) {
            readFrame();
        }
    }

    Reply read(int id) throws IOException {
        while (!ended.contains(id)) {
            readFrame();
        }
        Map<String, String> head = headers.get(id);
        return new Reply(
                Integer.parseInt(head.get(":status")),
                head,
                bodies.getOrDefault(id, new ByteArrayOutputStream()).toByteArray());
    }

    /** Waits for the stream's reset, and returns its error code. */
    int readReset(int id) throws IOException {
        while (!resets.containsKey(id)) {
            readFrame();
        }
        return resets.get(id);
    }

    void readGoAway() throws IOException {
        while (!isGoingAway) {
            readFrame();
        }
    }

    private void readFrame() throws IOException {
        int lengthAndType = in.readInt();
        boolean isEndOrAck = (in.readByte() & END_OR_ACK) != 0;
        int id = in.readInt();
        byte[] payload = in.readNBytes(lengthAndType >>> 8);
        int type = lengthAndType & 0xff;
        if (type == DATA) {
            bodies.computeIfAbsent(id, key -> new ByteArrayOutputStream()).writeBytes(payload);
        } else if (type == HEADERS) {
            readHeaders(id, payload);
        } else if (type == RST_STREAM) {
            resets.putIfAbsent(id, ByteBuffer.wrap(payload).getInt());
        } else if (type == PING && isEndOrAck) {
            pongs++;
        } else if ((type == PING || type == SETTINGS) && !isEndOrAck) {
            write(type, END_OR_ACK, 0, type == PING ? payload : new byte[0]);
        }
        isGoingAway |= type == GOAWAY;
        if (isEndOrAck && (type == DATA || type == HEADERS)) {
            ended.add(id);
        }
    }

    private void readHeaders(int id, byte[] block) throws IOException {
        Map<String, String> head = headers.computeIfAbsent(id, key -> new HashMap<>());
        try {
            decoder.decodeHeaders(id, Unpooled.wrappedBuffer(block))
                    .forEach(header -> head.put(
                            header.getKey().toString(), header.getValue().toString()));
        } catch (Http2Exception e) {
            throw new IOException(e);
        }
    }

    private void write(int type, int flags, int id, byte[] payload) throws IOException {
        socket.getOutputStream()
                .write(ByteBuffer.allocate(9 + payload.length)
                        .putInt(payload.length << 8 | type)
                        .put((byte) flags)
                        .putInt(id)
                        .put(payload)
                        .array());
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
