package io.dsfm.ratis.network.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.channel.AbstractChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import io.netty.channel.local.LocalAddress;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One end of a connection whose two ends share an event loop. It passes buffers on without a copy, a system call or a
 * wake-up. Netty's {@code LocalChannel} would do the same, but cannot be registered with a loop that serves sockets.
 *
 * <pre>
 * NEW  -- the client end connects -->  CONNECTED  -- either end closes, or the event loop shuts down -->  CLOSED
 * </pre>
 *
 * <p>Threading: the event loop.
 *
 * <p>Invariants: as with a socket, a write never runs the other end's handlers before it returns, and the other end
 * reads what was sent before a close. While an end has auto-read off or is full, writes wait in the sender's outbound
 * buffer, where the sender's limits count them.
 */
final class PipeChannel extends AbstractChannel {

    /** An end accepts no further buffer once it holds this much, like a socket's receive buffer. */
    static final int CAPACITY_BYTES = 256 << 10;

    private static final ChannelMetadata METADATA = new ChannelMetadata(false);
    /** Appears in log messages. */
    private static final SocketAddress ADDRESS = new LocalAddress("in-process");

    private enum State {
        NEW,
        CONNECTED,
        CLOSED
    }

    private final ChannelConfig config = new DefaultChannelConfig(this);
    private final PipeChannel other;
    private final Queue<ByteBuf> received = new ArrayDeque<>();

    private final Runnable read = this::readReceived;
    private final Runnable close = this::closeImmediately;
    /** What this end has accepted since it last made room. */
    private long receivedBytes;

    private boolean isReadScheduled;
    private volatile State state = State.NEW;

    /** Creates the client end. {@code server} joins the pipeline of the other end once this one connects. */
    PipeChannel(ChannelHandler server) {
        super(null);
        other = new PipeChannel(this);
        other.pipeline().addLast(server);
    }

    private PipeChannel(PipeChannel client) {
        super(null);
        other = client;
    }

    private final class PipeUnsafe extends AbstractUnsafe {
        @Override
        public void connect(SocketAddress remote, @Nullable SocketAddress local, ChannelPromise promise) {
            if (!promise.setUncancellable() || !ensureOpen(promise)) {
                return;
            }
            state = State.CONNECTED;
            other.state = State.CONNECTED;
            // An event loop closes its sockets when it shuts down, but does not know this channel.
            executor().addShutdownHook(close);
            eventLoop().register(other);
            safeSetSuccess(promise);
            pipeline().fireChannelActive();
        }

        void resumeWriting() {
            flush0();
        }
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer flushed) {
        if (!other.config.isAutoRead()) {
            return;
        }
        while (!other.isFull() && flushed.current() instanceof ByteBuf bytes) {
            other.receive(bytes.retain());
            flushed.remove();
        }
    }

    @Override
    protected ByteBuf filterOutboundMessage(Object message) {
        return (ByteBuf) message; // anything else fails its own write
    }

    @Override
    protected void doBeginRead() {
        ((PipeUnsafe) other.unsafe()).resumeWriting();
    }

    private boolean isFull() {
        return receivedBytes >= CAPACITY_BYTES;
    }

    private void receive(ByteBuf bytes) {
        receivedBytes += bytes.readableBytes();
        received.add(bytes);
        if (!isReadScheduled) {
            isReadScheduled = true;
            eventLoop().execute(read);
        }
    }

    private void readReceived() {
        isReadScheduled = false;
        for (ByteBuf bytes = received.poll(); bytes != null; bytes = received.poll()) {
            if (isActive()) {
                pipeline().fireChannelRead(bytes);
            } else {
                bytes.release();
            }
        }
        if (isFull()) {
            // Unlike an ordinary task, a scheduled one runs only after the event loop has served its sockets.
            eventLoop().schedule(this::makeRoom, 0, TimeUnit.NANOSECONDS);
        } else {
            receivedBytes = 0;
        }
        if (isActive()) {
            pipeline().fireChannelReadComplete();
        }
    }

    private void makeRoom() {
        receivedBytes = 0;
        doBeginRead();
    }

    @Override
    protected void doClose() {
        boolean wasConnected = isActive();
        state = State.CLOSED;
        if (wasConnected) {
            executor().removeShutdownHook(close);
            eventLoop().execute(other.close); // behind the other end's pending read
        }
    }

    /** Closes without asking the handlers, like a socket whose peer has gone. */
    private void closeImmediately() {
        unsafe().close(unsafe().voidPromise());
    }

    private SingleThreadEventExecutor executor() {
        return (SingleThreadEventExecutor) eventLoop();
    }

    @Override
    protected void doDisconnect() {
        doClose();
    }

    @Override
    protected void doBind(SocketAddress local) {
        throw new UnsupportedOperationException("an in-process connection has no address to bind");
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new PipeUnsafe();
    }

    @Override
    protected boolean isCompatible(EventLoop eventLoop) {
        return eventLoop instanceof SingleThreadEventExecutor;
    }

    @Override
    protected SocketAddress localAddress0() {
        return ADDRESS;
    }

    @Override
    protected SocketAddress remoteAddress0() {
        return ADDRESS;
    }

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return state != State.CLOSED;
    }

    @Override
    public boolean isActive() {
        return state == State.CONNECTED;
    }

    @Override
    public ChannelMetadata metadata() {
        return METADATA;
    }
}
