package io.dsfm.sample.matching.fix;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.IndeterminateException;
import io.dsfm.ratis.client.NotPermittedException;
import io.dsfm.ratis.client.RefusedException;
import io.dsfm.ratis.client.ResultStream;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.stream.ResultFilter;
import io.dsfm.ratis.stream.StreamResult;
import io.dsfm.ratis.wire.SocketTransport;
import io.dsfm.sample.matching.domain.EventType;
import io.dsfm.sample.matching.orderentry.AccountView;
import io.dsfm.sample.matching.orderentry.EntryInput;
import io.dsfm.sample.matching.orderentry.OrderEntryMachine;
import io.dsfm.sample.matching.orderentry.Outcome;
import io.dsfm.sample.matching.orderentry.Outcome.Status;
import io.dsfm.statemachine.Audience;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gateway's one client of the group. It turns every failure of an input into an {@link Outcome}.
 *
 * <p>Threading: thread-safe. Futures complete on the client's thread, which must not be blocked.
 */
final class GroupLink {

    private static final Logger LOG = LoggerFactory.getLogger(GroupLink.class);

    /** An input waits out any outage. */
    private static final Duration NO_DEADLINE = Duration.ofDays(365);

    private static final Duration QUERY_DEADLINE = Duration.ofSeconds(10);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(250);
    private static final int WINDOW = 4_096;

    private final Settings settings;
    private final GroupClient client;
    private final CompletableFuture<String> lost = new CompletableFuture<>();

    private volatile long lastSequence;
    private volatile boolean isFenced;

    GroupLink(Settings settings) {
        this.settings = settings;
        client = GroupClient.connect(ClientOptions.builder(settings.nodes)
                .window(WINDOW)
                .deadline(NO_DEADLINE)
                .tls(settings.tls)
                .build());
    }

    /** Submits in the gateway's own name. */
    CompletableFuture<Outcome> submit(EntryInput input) {
        return submit(input, SubmitOptions.DEFAULT).thenApply(outcome -> {
            if (outcome.status() == Status.NOT_PERMITTED) {
                throw Exit.MISCONFIGURED.halt("cannot use the group: the gateway needs a name with the right 'submit'");
            }
            return outcome;
        });
    }

    /** A refusal that may pass gives {@link Status#OUT_OF_ORDER}, because the remedy is the same. */
    CompletableFuture<Outcome> submit(String caller, EntryInput.ForTrader input) {
        return submit(input, SubmitOptions.DEFAULT.onBehalfOf(caller));
    }

    private CompletableFuture<Outcome> submit(EntryInput input, SubmitOptions options) {
        return client.submit(input.encode(), options).handle((result, failure) -> {
            if (failure != null) {
                return Outcome.of(statusOf(causeOf(failure)));
            }
            lastSequence = Math.max(lastSequence, result.sequence());
            Outcome outcome = Outcome.decode(requireOrderEntry(result.reply()));
            if (outcome.status() == Status.FENCED) {
                isFenced = true;
                lose("another gateway has taken over");
            }
            return outcome;
        });
    }

    private Status statusOf(Throwable failure) {
        if (failure instanceof NotPermittedException) {
            return Status.NOT_PERMITTED;
        }
        if (failure instanceof RefusedException refused && !isLost()) {
            LOG.debug("an input was refused: {}", refused.getMessage());
            return Status.OUT_OF_ORDER;
        }
        if (failure instanceof IndeterminateException && !isLost()) {
            return Status.UNKNOWN;
        }
        lose("the session with the group has ended: " + failure.getMessage());
        return Status.FENCED;
    }

    /** The sequence of the latest result that this process has got. */
    long lastSequence() {
        return lastSequence;
    }

    /** The view is null if the group has not answered in time, or if the query is not permitted. */
    record Fetched(@Nullable AccountView view, boolean isPermitted) {}

    CompletableFuture<Fetched> account(String caller, long firstReport) {
        return client.queryOnBehalfOf(caller, AccountView.query(firstReport), QUERY_DEADLINE)
                .handle((answer, failure) -> failure == null
                        ? new Fetched(AccountView.decode(requireOrderEntry(answer)), true)
                        : new Fetched(null, !(causeOf(failure) instanceof NotPermittedException)));
    }

    /** Asks in the gateway's own name, however long the group takes. */
    ByteBuffer ask(byte[] query) throws InterruptedException {
        while (true) {
            try {
                return requireOrderEntry(client.query(query, QUERY_DEADLINE).join());
            } catch (CompletionException e) {
                if (causeOf(e) instanceof NotPermittedException denied) {
                    throw Exit.MISCONFIGURED.halt("cannot use the group: " + denied.getMessage());
                }
                LOG.warn("waiting for the group: {}", causeOf(e).getMessage());
                pause(RETRY_PAUSE);
            }
        }
    }

    /** Opens the stream of these events for all traders that the gateway may act for. */
    ResultStream openStream(long firstSequence, EventType... types) {
        return ResultStream.open(streamOptions(firstSequence, types));
    }

    /** Like {@link #openStream}, but the stream ends as contradicted unless the group has the history up to that position. */
    ResultStream resumeStream(PositionFile.Position position, EventType... types) {
        StreamOptions options = streamOptions(position.nextSequence(), types);
        return ResultStream.open(options, SocketTransport.INSTANCE, position.chainDigest(), () -> {});
    }

    private StreamOptions streamOptions(long firstSequence, EventType... types) {
        Set<Integer> codes = Stream.of(types).map(EventType::code).collect(Collectors.toSet());
        return StreamOptions.builder(settings.nodes)
                .from(firstSequence)
                .filter(ResultFilter.DELEGATED.withEventTypes(codes))
                .source(StreamOptions.Source.LEADER)
                .tls(settings.tls)
                .build();
    }

    /** Returns the caller that an event about an order is for, or an empty string. */
    static String ownerOf(StreamResult.Event event) {
        Audience audience = event.audience();
        return audience == null || audience.recipients().isEmpty()
                ? ""
                : audience.recipients().get(0).caller();
    }

    /** Ends this turn as the gateway. The first reason counts. */
    void lose(String why) {
        lost.complete(why);
    }

    /** Whether the lease was lost to another process. */
    boolean isFenced() {
        return isFenced;
    }

    boolean isLost() {
        return lost.isDone();
    }

    /** Waits for the time to pass. Like {@link #await}, it throws as soon as the lease is lost. */
    void pause(Duration time) throws InterruptedException {
        try {
            throw new LeaseLostException(lost.get(time.toMillis(), TimeUnit.MILLISECONDS));
        } catch (TimeoutException e) {
            // the lease has lasted
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    /** @throws LeaseLostException if that happens first */
    <T> T await(CompletableFuture<T> future) {
        if (!future.isDone()) {
            CompletableFuture.anyOf(future, lost).join();
        }
        if (isLost()) {
            throw new LeaseLostException(lost.join());
        }
        return future.join();
    }

    void close() {
        lose("the gateway is stopping");
        client.close();
    }

    private static ByteBuffer requireOrderEntry(byte[] reply) {
        ByteBuffer bytes = ByteBuffer.wrap(reply);
        if (!EntryInput.isOrderEntry(bytes)) {
            throw Exit.MISCONFIGURED.halt("the group must run version " + OrderEntryMachine.VERSION
                    + " or later of the matching engine; upgrade its nodes, and run 'dsfm activate "
                    + OrderEntryMachine.VERSION + "'");
        }
        return bytes;
    }

    private static Throwable causeOf(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }
}
