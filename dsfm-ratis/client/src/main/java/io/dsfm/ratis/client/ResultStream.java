package io.dsfm.ratis.client;

import io.dsfm.ratis.stream.StreamResult;
import io.dsfm.ratis.wire.SocketTransport;
import io.dsfm.ratis.wire.Transport;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * The result stream of a group: every committed result, in sequence order, exactly once, with no gaps other than
 * filtered results. If a node fails or goes silent, the stream resumes on another node. It checks that the new node has
 * the same history, so the stream never contradicts itself.
 *
 * <pre>{@code
 * StreamOptions options = StreamOptions.builder("10.0.0.1:8000").from(1).build();
 * try (ResultStream stream = ResultStream.open(options)) {
 *     while (true) {
 *         StreamResult result = stream.take();
 *         ...
 *     }
 * }
 * }</pre>
 *
 * <p>Threading: one thread takes results; any thread may call the other methods. Results are buffered until taken, and
 * the window applies backpressure to the node.
 *
 * <p>Failure: {@code take} throws {@link StreamEndedException} once all earlier results have been taken.
 */
public final class ResultStream implements AutoCloseable {

    /** Returned by {@link #newestSequence} until a node has answered. */
    public static final long UNKNOWN = -1;

    private static final long CLOSE_MILLIS = 1_000;
    private static final Duration START_TIMEOUT = Duration.ofSeconds(2);

    private final Transport transport;
    private final EventLoopGroup eventLoops;
    private final EventLoop eventLoop;
    private final StreamBuffer buffer;
    private final StreamSubscriber subscriber;

    private ResultStream(
            StreamOptions options, Transport transport, @Nullable Long previousChainDigest, Runnable onAvailable) {
        this.transport = transport;
        eventLoops = transport.eventLoops(1, "dsfm-stream");
        eventLoop = eventLoops.next();
        buffer = new StreamBuffer(options.from(), options.windowBytes());
        subscriber = new StreamSubscriber(transport, eventLoop, options, buffer, previousChainDigest, onAvailable);
    }

    /**
     * Opens a stream. It connects in the background and reconnects as needed.
     *
     * <p>A stream from {@link StreamOptions#NEXT} has the result of every input that is submitted after this method returns.
     * For that, the method waits up to two seconds for a node to choose the first sequence. If none answers in time, the stream
     * starts at the first retained result whose log time is not before this call, by the caller's clock.
     */
    public static ResultStream open(StreamOptions options) {
        return open(options, SocketTransport.INSTANCE);
    }

    /** Like {@link #open(StreamOptions)}, with a custom transport. */
    public static ResultStream open(StreamOptions options, Transport transport) {
        ResultStream stream = new ResultStream(options, transport, null, () -> {});
        stream.eventLoop.execute(stream.subscriber::start);
        if (options.from() == StreamOptions.NEXT) {
            stream.subscriber.awaitStart(stream.eventLoop.inEventLoop() ? Duration.ZERO : START_TIMEOUT);
        }
        return stream;
    }

    /**
     * Like {@link #open(StreamOptions, Transport)}, for a consumer that resumes an earlier stream or must not block.
     * It never waits, so {@link StreamOptions#NEXT} always uses the caller's clock.
     *
     * @param previousChainDigest the chain digest at the sequence before the first, or null. If the group's differs,
     *     the stream ends as {@link StreamEndedException.Reason#CONTRADICTED}
     * @param onAvailable runs on the stream's I/O thread whenever {@code take(Duration.ZERO)} may have something new to
     *     report; it must not block
     */
    public static ResultStream open(
            StreamOptions options, Transport transport, @Nullable Long previousChainDigest, Runnable onAvailable) {
        if (previousChainDigest != null && options.from() < 1) {
            throw new IllegalArgumentException(
                    "a chain digest needs a first sequence: from=" + options.from() + ", accepted: 1 or higher");
        }
        ResultStream stream = new ResultStream(options, transport, previousChainDigest, onAvailable);
        stream.subscriber.skipWait();
        stream.eventLoop.execute(stream.subscriber::start);
        return stream;
    }

    /** Returns the next result, blocking until there is one. */
    public StreamResult take() throws InterruptedException {
        StreamResult result = null;
        while (result == null) {
            result = take(Duration.ofHours(1));
        }
        return result;
    }

    /** Returns the next result, or null on timeout. */
    public @Nullable StreamResult take(Duration timeout) throws InterruptedException {
        StreamResult result = buffer.take(timeout);
        if (buffer.tryClaimCredit()) {
            tryExecute(subscriber::giveCredit);
        }
        return result;
    }

    /**
     * Returns the sequence at which a new stream would resume this one: one above the last result that was taken or is
     * known to be filtered out. Until a node has answered, this may still be {@link StreamOptions#NEXT} or
     * {@link StreamOptions#OLDEST}.
     */
    public long nextSequence() {
        return buffer.nextSequence();
    }

    /**
     * Returns the chain digest just before {@link #nextSequence}. It is null until a result was taken or filtered out.
     * A {@linkplain io.dsfm.ratis.stream.ResultFilter#recipient() recipient} gets a substitute, which resumes only a recipient's stream.
     */
    public @Nullable Long chainDigest() {
        return buffer.chainDigest();
    }

    /** Returns the id of the group that serves this stream, or an empty string while it is not known. */
    public String groupId() {
        return subscriber.groupId();
    }

    /** Returns the node's newest sequence when the subscription began (0 for none), or {@link #UNKNOWN} before that. */
    public long newestSequence() {
        return subscriber.newestSequence();
    }

    /** Returns how long the stream has been disconnected; zero while it is connected. */
    public Duration disconnectedFor() {
        return Duration.ofNanos(subscriber.disconnectedNanos());
    }

    /** Returns why the last connection failed, for error messages. */
    public String lastFailure() {
        return subscriber.lastFailure();
    }

    /** Closes the stream. A thread blocked in {@code take} gets a {@link StreamEndedException}. */
    @Override
    public void close() {
        tryExecute(subscriber::close);
        var terminated = transport.giveBack(eventLoops, CLOSE_MILLIS);
        if (!eventLoop.inEventLoop()) {
            terminated.awaitUninterruptibly(CLOSE_MILLIS);
        }
    }

    /** The bytes received but not yet taken; for tests. */
    long waitingBytes() {
        return buffer.waitingBytes();
    }

    private void tryExecute(Runnable task) {
        try {
            eventLoop.execute(task);
        } catch (RejectedExecutionException e) {
            // the stream is already closed
        }
    }
}
