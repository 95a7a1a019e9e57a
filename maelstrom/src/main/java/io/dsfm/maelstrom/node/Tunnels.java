package io.dsfm.maelstrom.node;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.wire.LocalTransport;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tunnels connections from this node's DSFM client to the client ports of other nodes through Maelstrom's network. For
 * each peer, an in-process entrance listens at the peer's address. The peer opens a matching exit connection to its own
 * client port.
 *
 * <p>Threading: any thread. One event loop does all the work.
 *
 * <p>Invariants: at most {@link #MAX_EXITS} incoming connections are open; beyond that, the oldest is closed. Late
 * chunks do not reopen a closed stream.
 */
final class Tunnels implements AutoCloseable {

    /** The {@link PeerRpc} method name of tunnel messages. */
    static final String METHOD = "client";

    private static final int MAX_EXITS = 64;
    private static final int MAX_CLOSED = 4_096;
    private static final int STREAMS_PER_MILLI_BITS = 20;
    private static final int CONNECT_MILLIS = 1_000;
    private static final long CLOSE_MILLIS = 500;
    private static final byte[] ACCEPTED = {1};
    private static final byte[] NO_SUCH_STREAM = {0};

    private final LocalTransport transport;
    private final SocketAddress port;
    private final EventLoopGroup eventLoops;
    private final EventLoop eventLoop;
    private final PeerRpc rpc;
    private final List<Channel> listening = new ArrayList<>();
    private final Map<Long, TunnelEnd> entrances = new HashMap<>();
    private final Map<ExitKey, TunnelEnd> exits = new LinkedHashMap<>();
    private final Set<ExitKey> closed = new LinkedHashSet<>();

    /** The peers to which the link is closed. */
    private final Set<String> unreachable = new HashSet<>();

    private long lastStream;

    private record ExitKey(String peer, long stream) {}

    /**
     * Creates the tunnels of one process.
     *
     * @param port this node's client address in {@code transport}
     * @param run higher than the run number of any earlier process of this node
     */
    Tunnels(LocalTransport transport, HostPort port, long run, PeerRpc rpc) {
        this.transport = transport;
        this.port = transport.address(port.host(), port.port());
        this.lastStream = run << STREAMS_PER_MILLI_BITS;
        this.eventLoops = transport.eventLoops(1, "tunnels");
        this.eventLoop = eventLoops.next();
        this.rpc = rpc;
    }
    /**
     * Sends a chunk. The future completes with whether the peer knows the stream, and fails if there is no response.
     */
    CompletableFuture<Boolean> send(String peer, Chunk chunk, Duration timeout) {
        return rpc.ask(peer, METHOD, chunk.encode(), timeout)
                .thenApply(answer -> answer.length == 1 && answer[0] == ACCEPTED[0]);
    }

    /** Listens in-process at the given address, and tunnels each connection to the peer. */
    void open(String peer, HostPort address) {
        listening.add(transport
                .listening(eventLoops)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (unreachable.contains(peer)) {
                            channel.close();
                            return;
                        }
                        long stream = ++lastStream;
                        TunnelEnd end = new TunnelEnd(Tunnels.this, peer, stream, true, () -> entrances.remove(stream));
                        entrances.put(stream, end);
                        channel.pipeline().addLast(end);
                    }
                })
                .bind(transport.address(address.host(), address.port()))
                .syncUninterruptibly()
                .channel());
    }

    /** Closes the connections to and from a peer and refuses new ones to it, or accepts them again. */
    void setClosed(String peer, boolean isClosed) {
        execute(() -> {
            if (!isClosed) {
                unreachable.remove(peer);
            } else if (unreachable.add(peer)) {
                Stream.concat(entrances.values().stream(), exits.values().stream())
                        .filter(end -> end.peer().equals(peer))
                        .toList()
                        .forEach(TunnelEnd::close);
            }
        });
    }

    CompletableFuture<byte[]> onChunk(String from, byte[] data) {
        Chunk chunk = Chunk.decode(data);
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        execute(() -> {
            TunnelEnd end = chunk.isFromEntrance() ? exit(from, chunk) : entrances.get(chunk.stream());
            answer.complete(end == null ? NO_SUCH_STREAM : ACCEPTED);
            if (end != null) {
                end.onChunk(chunk);
            }
        });
        return answer;
    }

    private @Nullable TunnelEnd exit(String from, Chunk chunk) {
        ExitKey key = new ExitKey(from, chunk.stream());
        TunnelEnd known = exits.get(key);
        if (known != null || closed.contains(key)) {
            return known;
        }
        TunnelEnd end = new TunnelEnd(this, from, chunk.stream(), false, () -> {
            exits.remove(key);
            closed.add(key);
            if (closed.size() > MAX_CLOSED) {
                closed.remove(closed.iterator().next());
            }
        });
        exits.put(key, end);
        if (exits.size() > MAX_EXITS) {
            exits.values().iterator().next().close();
        }
        transport
                .connecting(eventLoop, CONNECT_MILLIS)
                .handler(end)
                .connect(port)
                .addListener(connected -> {
                    if (!connected.isSuccess()) {
                        end.close();
                    }
                });
        return end;
    }

    /** Runs a task on the event loop, unless closed. */
    void execute(Runnable task) {
        try {
            eventLoop.execute(task);
        } catch (RejectedExecutionException e) {
            // closed, so the other end will time out
        }
    }

    @Override
    public void close() {
        listening.forEach(Channel::close);
        eventLoops.shutdownGracefully(0, CLOSE_MILLIS, TimeUnit.MILLISECONDS).awaitUninterruptibly(CLOSE_MILLIS);
    }
}
