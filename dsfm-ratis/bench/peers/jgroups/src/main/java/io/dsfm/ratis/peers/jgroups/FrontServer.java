package io.dsfm.ratis.peers.jgroups;

import io.dsfm.ratis.thread.Daemons;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.CompletableFuture;

/** Accepts requests from clients outside the cluster while its node is the leader. */
final class FrontServer implements AutoCloseable {

    interface Service {
        /** The leader's index, or -1. */
        int leader();

        boolean leads();

        CompletableFuture<byte[]> apply(byte[] request) throws Exception;
    }

    private final ServerSocket socket;
    private final Service service;

    FrontServer(InetAddress host, int port, Service service) throws IOException {
        this.service = service;
        this.socket = new ServerSocket(port, 10, host);
        Daemons.start("front server", this::accept);
    }

    private void accept() {
        try {
            while (true) {
                Frames frames = new Frames(socket.accept());
                frames.start(new Connection(frames));
            }
        } catch (IOException e) {
            if (!socket.isClosed()) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private final class Connection implements Frames.Receiver {
        private final Frames frames;

        Connection(Frames frames) {
            this.frames = frames;
        }

        @Override
        public void receive(Frames.Frame frame) {
            if (!service.leads() || frame.body().length == 0) {
                frames.send(frame.number(), Frames.NOT_LEADER, (byte) service.leader());
                return;
            }
            try {
                service.apply(frame.body()).whenComplete((output, failure) -> {
                    if (failure == null) {
                        frames.send(frame.number(), Frames.OUTPUT, output);
                    } else {
                        frames.send(frame.number(), Frames.UNKNOWN_OUTCOME);
                    }
                });
            } catch (Exception e) {
                frames.send(frame.number(), Frames.UNKNOWN_OUTCOME);
            }
        }

        @Override
        public void closed() {}
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
