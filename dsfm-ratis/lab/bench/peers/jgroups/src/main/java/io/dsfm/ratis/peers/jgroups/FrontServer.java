package io.dsfm.ratis.peers.jgroups;

import io.dsfm.ratis.support.thread.Daemons;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.jgroups.Address;
import org.jgroups.raft.RaftHandle;
import org.jgroups.util.NameCache;

/** Accepts requests from clients outside the cluster while its node is the leader. */
final class FrontServer implements AutoCloseable {

    private final ServerSocket socket;
    private final RaftHandle raft;

    FrontServer(InetAddress host, int port, RaftHandle raft) throws IOException {
        this.raft = raft;
        this.socket = new ServerSocket(port, 10, host);
        Daemons.start("front server", this::accept);
    }

    private void accept() {
        try {
            while (true) {
                Frames frames = new Frames(socket.accept());
                frames.start(frame -> receive(frames, frame));
            }
        } catch (IOException e) {
            if (!socket.isClosed()) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private void receive(Frames frames, Frames.Frame frame) {
        if (!raft.isLeader() || frame.body().length == 0) {
            Address leader = raft.leader();
            String name = leader == null ? null : NameCache.get(leader);
            frames.send(frame.number(), Frames.NOT_LEADER, name == null ? -1 : Byte.parseByte(name.substring(1)));
            return;
        }
        try {
            raft.setAsync(frame.body(), 0, frame.body().length).whenComplete((output, failure) -> {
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
    public void close() throws IOException {
        socket.close();
    }
}
