package io.dsfm.export;

import static java.util.Objects.requireNonNull;

import io.dsfm.ratis.client.ResultStream;
import io.dsfm.ratis.client.StreamEndedException;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.stream.StreamResult;
import io.dsfm.ratis.wire.SocketTransport;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The {@link Feed} of a real group. */
final class GroupFeed implements Feed {

    private final StreamOptions options;
    private final StatusPoller poller;
    private @Nullable ResultStream stream;

    GroupFeed(StreamOptions options, StatusPoller poller) {
        this.options = options;
        this.poller = poller;
    }

    @Override
    public GroupView view() {
        return poller.view();
    }

    @Override
    public void refreshView() {
        poller.refresh();
    }

    @Override
    public String lastFailure() {
        return poller.lastFailure();
    }

    @Override
    public boolean isTokenRefused() {
        return poller.isTokenRefused();
    }

    @Override
    public void subscribe(@Nullable Position position) {
        StreamOptions.Builder builder = StreamOptions.builder(options.addresses())
                .group(options.group())
                .groupId(position == null || position.groupId().isEmpty() ? options.groupId() : position.groupId())
                .source(options.source())
                .windowBytes(options.windowBytes())
                .tls(options.tls())
                .token(options.token());
        long start = options.from() == StreamOptions.NEXT ? 1 : options.from();
        builder.from(position == null ? start : position.sequence() + 1);
        Long digest =
                position == null || position.chainDigest() == Position.UNKNOWN_DIGEST ? null : position.chainDigest();
        stream = ResultStream.open(builder.build(), SocketTransport.INSTANCE, digest, () -> {});
    }

    @Override
    public @Nullable StreamResult take(long timeoutMillis) throws Ended, InterruptedException {
        try {
            return requireNonNull(stream).take(Duration.ofMillis(timeoutMillis));
        } catch (StreamEndedException e) {
            throw new Ended(e.reason(), e.oldestSequence(), e.missing() != null, String.valueOf(e.getMessage()));
        }
    }

    @Override
    public String groupId() {
        return requireNonNull(stream).groupId();
    }

    @Override
    public void unsubscribe() {
        if (stream != null) {
            stream.close();
            stream = null;
        }
    }

    @Override
    public void sleep(long millis) throws InterruptedException {
        Thread.sleep(millis);
    }

    @Override
    public long millis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public long epochMillis() {
        return System.currentTimeMillis();
    }
}
