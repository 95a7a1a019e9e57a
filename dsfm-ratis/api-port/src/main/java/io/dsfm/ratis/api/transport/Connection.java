package io.dsfm.ratis.api.transport;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.dsfm.ratis.api.call.Refusal;
import io.grpc.Status;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The first handler of a connection, below TLS. It does what both HTTP versions need: the connection limit, timers,
 * backpressure, and a lingering close.
 *
 * <p>Closing a socket that has unread input resets it, and the client may then lose the response that explains why. So
 * a close only ends the output, and input is discarded until the client closes too or falls silent.
 *
 * <p>Threading: the channel's event loop.
 */
final class Connection extends ChannelDuplexHandler {

    private static final long TICK_NANOS_MAX = Duration.ofMillis(500).toNanos();
    private static final long SILENCE_NANOS = Duration.ofSeconds(1).toNanos();

    /** An estimate of the objects that a queued write keeps alive. */
    private static final int WRITE_OVERHEAD_BYTES = 256;

    private final Connections connections;
    private final Limits limits;
    private final Channel channel;
    private final long openedNanos = System.nanoTime();

    /** Checks the protocol's timeouts; null until the protocol is known. */
    private @Nullable LongConsumer onTick;

    private boolean isHttp2;
    private boolean hasSlot;
    private boolean hasRead;
    private boolean isInputEnded;
    private boolean isPaused;
    private boolean isLingering;
    private boolean isRegistering;
    private long readNanos = openedNanos - SILENCE_NANOS;
    private long unwritableNanos;
    private long lingerNanos;

    Connection(Connections connections, Channel channel) {
        this.connections = connections;
        this.limits = connections.limits();
        this.channel = channel;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        boolean isKept = connections.add(this);
        hasSlot = isKept && connections.tryTakeSlot();
        long tickNanos = Math.min(TICK_NANOS_MAX, limits.request().toNanos() / 4);
        Future<?> ticks = context.executor().scheduleWithFixedDelay(this::tick, tickNanos, tickNanos, NANOSECONDS);
        channel.closeFuture().addListener(closed -> {
            ticks.cancel(false);
            connections.remove(this, hasSlot);
        });
        if (!isKept) {
            abort();
        }
    }

    void onHttp1(LongConsumer onTick) {
        this.onTick = onTick;
    }

    /** HTTP/2 has its own graceful close, and no use for a half-closed socket. */
    void onHttp2(LongConsumer onTick) {
        this.onTick = onTick;
        isHttp2 = true;
    }

    Limits limits() {
        return limits;
    }

    SocketAddress remote() {
        return channel.remoteAddress();
    }

    boolean hasSlot() {
        return hasSlot;
    }

    /** Refuses a request if this connection is beyond the limit. */
    void requireSlot() throws Refusal {
        hasSlot = hasSlot || (channel.isOpen() && connections.tryTakeSlot());
        if (!hasSlot) {
            throw new Refusal(
                    Status.Code.RESOURCE_EXHAUSTED,
                    "too many connections to this node, retry with backoff: api.max-connections="
                            + limits.connections());
        }
    }

    IncomingBody newBody() {
        return new IncomingBody(connections.incoming());
    }

    /** Counts a response against the limit of unsent bytes until {@code written} completes. */
    void countUnsent(int sizeBytes, Future<?> written) {
        if (!written.isDone()) {
            long bytes = (long) sizeBytes + WRITE_OVERHEAD_BYTES;
            connections.addUnsent(this, bytes);
            written.addListener(done -> connections.addUnsent(this, -bytes));
        }
    }

    /** Stops or resumes reading. Reading also stops while the client does not read. */
    void pauseReading(boolean pause) {
        isPaused = pause;
        channel.config().setAutoRead(mayRead());
    }

    /** Closes the socket without waiting for calls or for the client, but after the handlers on the stack have returned. */
    void abort() {
        channel.eventLoop().execute(() -> {
            ChannelHandlerContext context = channel.pipeline().context(this);
            if (context != null) {
                context.close();
            }
        });
    }

    private boolean mayRead() {
        return !isInputEnded && (isLingering || (!isPaused && channel.isWritable()));
    }

    private void tick() {
        long now = System.nanoTime();
        long requestNanos = limits.request().toNanos();
        if (isLingering) {
            if (now - readNanos >= SILENCE_NANOS || now - lingerNanos >= requestNanos) {
                abort();
            }
        } else if (onTick == null || !hasSlot) {
            if (now - openedNanos >= requestNanos) {
                abort();
            }
        } else if (!channel.isWritable()
                && now - unwritableNanos >= limits.idle().toNanos()) {
            abort();
        } else {
            onTick.accept(now);
        }
    }

    /** Netty's decoders ask for more input even if automatic reading is off.  */
    @Override
    public void read(ChannelHandlerContext context) {
        if (mayRead()) {
            context.read();
        }
    }

    /**
     * Once the input has ended, Netty 4.2.18 removes the socket from epoll whenever no write is pending, and then fails
     * to wait for room for the next one. A new registration can wait once more.
     */
    @Override
    public void flush(ChannelHandlerContext context) {
        if (!isInputEnded || !channel.isActive()) {
            context.flush();
        } else if (!isRegistering) {
            isRegistering = true;
            channel.config().setAutoRead(false).setWriteSpinCount(Integer.MAX_VALUE); // yielding ends the wait too
            context.deregister()
                    .addListener(left -> channel.eventLoop().register(channel).addListener(back -> {
                        isRegistering = false;
                        context.flush();
                    }));
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        hasRead = true;
        readNanos = System.nanoTime();
        if (isLingering) {
            ReferenceCountUtil.release(message);
        } else {
            context.fireChannelRead(message);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        unwritableNanos = System.nanoTime();
        channel.config().setAutoRead(mayRead());
        context.fireChannelWritabilityChanged();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (!(event instanceof ChannelInputShutdownEvent)) {
            context.fireUserEventTriggered(event);
            return;
        }
        isInputEnded = true;
        SslHandler tls = context.pipeline().get(SslHandler.class);
        if (hasRead && tls != null && !tls.handshakeFuture().isDone()) {
            // A request may be waiting behind the handshake's last step, and this event would discard it.
            context.executor().schedule(() -> onInputEnded(context), SILENCE_NANOS, NANOSECONDS);
        } else {
            onInputEnded(context);
        }
    }

    private void onInputEnded(ChannelHandlerContext context) {
        if (isLingering || isHttp2 || onTick == null) {
            context.close();
        } else {
            context.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        }
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        long now = System.nanoTime();
        boolean mayHaveInput = !mayRead() || now - readNanos < SILENCE_NANOS;
        if (isHttp2 || isInputEnded || !mayHaveInput || !channel.isActive()) {
            context.close(promise);
            return;
        }
        channel.closeFuture().addListener(closed -> promise.trySuccess());
        if (!isLingering) {
            isLingering = true;
            lingerNanos = now;
            readNanos = now;
            channel.config().setAutoRead(true);
            ((DuplexChannel) channel).shutdownOutput();
        }
    }
}
