package io.dsfm.ratis.peers.jgroups;

import io.dsfm.ratis.support.thread.Daemons;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jgroups.util.Util;

/**
 * A TCP connection that carries frames of a request number, a kind and a body. It has a reader and a writer thread.
 */
final class Frames {

    static final byte REQUEST = 0;
    static final byte OUTPUT = 1;
    static final byte UNKNOWN_OUTCOME = 2;
    /** The reply to a request that was not applied. Its body is the leader's index, or -1. */
    static final byte NOT_LEADER = 3;

    record Frame(long number, byte kind, byte[] body) {}

    interface Receiver {
        void receive(Frame frame);

        default void closed() {}
    }

    private final Socket socket;
    private final BlockingQueue<Frame> waiting = new LinkedBlockingQueue<>();

    Frames(Socket socket) throws IOException {
        this.socket = socket;
        socket.setTcpNoDelay(true);
    }

    void start(Receiver receiver) {
        Daemons.start("frame reader", () -> read(receiver));
        Daemons.start("frame writer", this::write);
    }

    void send(long number, byte kind, byte... body) {
        waiting.add(new Frame(number, kind, body));
    }

    void close() {
        Util.close(socket);
    }

    private void read(Receiver receiver) {
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()))) {
            while (true) {
                long number = in.readLong();
                byte kind = in.readByte();
                byte[] body = new byte[in.readUnsignedByte()];
                in.readFully(body);
                receiver.receive(new Frame(number, kind, body));
            }
        } catch (IOException e) {
            close();
            send(0, REQUEST); // Wakes the writer, which then fails on the closed socket.
            receiver.closed();
        }
    }

    private void write() {
        try (DataOutputStream out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()))) {
            while (true) {
                Frame frame = waiting.take();
                out.writeLong(frame.number());
                out.writeByte(frame.kind());
                out.writeByte(frame.body().length);
                out.write(frame.body());
                if (waiting.isEmpty()) {
                    out.flush();
                }
            }
        } catch (IOException | InterruptedException e) {
            close();
        }
    }
}
