package io.dsfm.sample.matching.fix;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.IndeterminateException;
import io.dsfm.ratis.client.NotPermittedException;
import io.dsfm.ratis.client.RefusedException;
import io.dsfm.ratis.client.ResultStream;
import io.dsfm.ratis.client.StreamEndedException;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.stream.ResultFilter;
import io.dsfm.ratis.stream.StreamResult;
import io.dsfm.ratis.wire.SocketTransport;
import io.dsfm.sample.matching.domain.Answer;
import io.dsfm.sample.matching.domain.Cancel;
import io.dsfm.sample.matching.domain.EventType;
import io.dsfm.sample.matching.domain.Query;
import io.dsfm.sample.matching.fix.State.Position;
import io.dsfm.sample.matching.fix.Trader.Pending;
import io.dsfm.statemachine.Recipient;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gateway's one client and one result stream. Only the stream tells what became of a command, because only the stream
 * can be read again after a crash.
 *
 * <p>Threading: one thread submits, one reads the stream, and one handles failed commands. Nothing runs on DSFM's threads.
 */
final class GroupLink {

    private static final Logger LOG = LoggerFactory.getLogger(GroupLink.class);

    /** A command waits out any outage. */
    private static final Duration NO_DEADLINE = Duration.ofDays(365);

    private static final Duration QUERY_DEADLINE = Duration.ofSeconds(10);
    /** How often the position is stored while no trader has events, to keep it within the stream's retention. */
    private static final Duration IDLE_INTERVAL = Duration.ofSeconds(1);

    private static final int WINDOW = 4_096;
    private static final int EVENTS_PER_ENTRY = 256;
    /** The engine rejects this command, so it only marks a place in the stream. */
    private static final byte[] BARRIER = new Cancel(Order.NO_ID, Cancel.ALL).encode();

    private static final ResultFilter ORDER_EVENTS = ResultFilter.DELEGATED.withEventTypes(Set.of(
            EventType.ACCEPTED.code(),
            EventType.OWN_FILL.code(),
            EventType.REPLACED.code(),
            EventType.CANCELLED.code(),
            EventType.REJECTED.code()));

    private final Settings settings;
    private final Journal journal;
    private final GroupClient client;
    /** The delay paces the retries of a mass cancel. */
    private final Executor failures =
            CompletableFuture.delayedExecutor(1, SECONDS, Executors.newSingleThreadExecutor());

    /** The number of the last command that this process has submitted. */
    private long lastSubmitted;

    GroupLink(Settings settings, Journal journal) {
        this.settings = settings;
        this.journal = journal;
        client = GroupClient.connect(ClientOptions.builder(settings.nodes)
                .groupId(position().groupId())
                .clientId(journal.read(state -> state.clientId))
                .window(WINDOW)
                .deadline(NO_DEADLINE)
                .tls(settings.tls)
                .build());
    }

    /** Returns once the journal has every result of earlier processes, and commands are being submitted. */
    void start() throws InterruptedException {
        settings.accounts.values().forEach(account -> checkTrader(account.caller()));
        long barrier = submitBarrier();
        if (position().nextSequence() == State.NO_SEQUENCE) {
            journal.append(new Entry.Results(List.of(), new Position("", barrier, null)));
        } else if (barrier < position().nextSequence()) {
            throw Exit.INCONSISTENT.halt("the group has lost results that are in the journal: sequence=" + barrier
                    + ", expected: at least " + position().nextSequence());
        }
        ResultStream stream = openStream();
        FixGateway.repeat("results", () -> readResults(stream));
        awaitResult(barrier);
        FixGateway.repeat("commands", this::submitCommands);
    }

    /** Refuses to start if a fill of this trader would go unreported. */
    private void checkTrader(String caller) {
        Answer answer = queryOpenOrders(caller);
        if (answer == null) {
            if (journal.read(state -> state.trader(caller).hasOrders())) {
                throw Exit.MISCONFIGURED.halt("the stream would hide the fills of a trader with open orders: caller="
                        + caller + "; let the gateway act for it with the right 'query', or remove its session");
            }
            LOG.warn("the gateway may not act for a trader, so its orders will be rejected: caller={}", caller);
        } else if (!(answer instanceof Answer.OpenOrders open)) {
            throw Exit.MISCONFIGURED.halt("the group must run version 4 or later of the matching engine");
        } else if (!open.orders().isEmpty()
                && journal.read(state -> state.trader(caller).isNew())) {
            throw Exit.INCONSISTENT.halt("a trader has open orders that are not in the journal: caller=" + caller
                    + "; start the gateway that placed them, or have an operator cancel them");
        }
    }

    /** Returns null if the gateway may not act for the caller. */
    private @Nullable Answer queryOpenOrders(String caller) {
        while (true) {
            try {
                byte[] query = new Query.OpenOrders(Query.OpenOrders.OWN, 0, 0).encode();
                return Answer.decode(ByteBuffer.wrap(
                        client.queryOnBehalfOf(caller, query, QUERY_DEADLINE).join()));
            } catch (CompletionException e) {
                if (e.getCause() instanceof NotPermittedException denied && denied.missing() == Right.DELEGATE) {
                    return null;
                }
                if (!isTemporary(e.getCause()) && !(e.getCause() instanceof IndeterminateException)) {
                    throw stop(e.getCause());
                }
                LOG.warn("waiting for the group: {}", e.getCause().getMessage());
            }
        }
    }

    /** Returns a sequence after which no earlier command can be executed, whether of this process or a previous one. */
    private long submitBarrier() {
        try {
            return client.submit(BARRIER).join().sequence();
        } catch (CompletionException e) {
            throw stop(e.getCause());
        }
    }

    private void awaitResult(long sequence) throws InterruptedException {
        journal.await(state -> state.position.nextSequence() > sequence);
    }

    private void submitCommands() throws InterruptedException {
        for (Pending pending : journal.awaitDurable(this::unsubmitted)) {
            lastSubmitted = pending.number();
            client.submit(pending.command(), SubmitOptions.DEFAULT.onBehalfOf(pending.caller()))
                    .exceptionally(failure -> {
                        failures.execute(() -> FixGateway.runOrHalt(() -> onFailure(pending, failure)));
                        return null;
                    });
        }
    }

    private List<Pending> unsubmitted(State state) {
        if (state.ids.lastCommand() == lastSubmitted) {
            return List.of();
        }
        return state.traders.values().stream()
                .flatMap(trader -> trader.inFlight().stream())
                .filter(pending -> pending.number() > lastSubmitted)
                .sorted(Comparator.comparingLong(Pending::number))
                .toList();
    }

    private void onFailure(Pending pending, Throwable failure) throws InterruptedException {
        boolean isDenied = failure instanceof NotPermittedException;
        if (isDenied || failure instanceof IndeterminateException) {
            awaitResult(submitBarrier()); // also halts if it is the gateway that lacks permission, not one trader
        } else if (!isTemporary(failure)) {
            throw stop(failure);
        }
        LOG.warn("a command has failed: caller={}, cause={}", pending.caller(), failure.getMessage());
        String why = isDenied ? "not permitted" : "try again later";
        journal.append(new Entry.Refused(pending.caller(), pending.orderId(), pending.number(), why));
    }

    private static boolean isTemporary(Throwable failure) {
        return failure instanceof RefusedException refused
                && switch (refused.reason()) {
                    case DEADLINE, OVERLOADED, HEAP_FULL -> true;
                    default -> false;
                };
    }

    private static Error stop(Throwable failure) {
        Exit exit = failure instanceof NotPermittedException ? Exit.MISCONFIGURED : Exit.FAILED;
        return exit.halt("cannot use the group: " + failure.getMessage());
    }

    private ResultStream openStream() {
        Position position = position();
        StreamOptions options = StreamOptions.builder(settings.nodes)
                .groupId(position.groupId())
                .from(position.nextSequence())
                .filter(ORDER_EVENTS)
                .source(StreamOptions.Source.LEADER)
                .tls(settings.tls)
                .build();
        return ResultStream.open(options, SocketTransport.INSTANCE, position.chainDigest(), () -> {});
    }

    private void readResults(ResultStream stream) throws InterruptedException {
        List<Entry.Addressed> events = new ArrayList<>();
        try {
            StreamResult result = stream.take(IDLE_INTERVAL);
            while (result != null) {
                addEvents(result, events);
                result = events.size() < EVENTS_PER_ENTRY ? stream.take(Duration.ZERO) : null;
            }
        } catch (StreamEndedException e) {
            boolean isRefused = e.reason() == StreamEndedException.Reason.REFUSED;
            throw (isRefused ? Exit.MISCONFIGURED : Exit.INCONSISTENT).halt("cannot report fills: " + e.getMessage());
        }
        Position reached = positionOf(stream);
        if (reached.nextSequence() > position().nextSequence()) {
            journal.append(new Entry.Results(events, reached));
        }
    }

    private static void addEvents(StreamResult result, List<Entry.Addressed> events) {
        for (StreamResult.Event event : result.events()) {
            for (Recipient owner : event.audience() == null
                    ? List.<Recipient>of()
                    : event.audience().recipients()) {
                events.add(new Entry.Addressed(owner.caller(), result.timestampNanos(), event.type(), event.payload()));
            }
        }
    }

    /** The stream may skip filtered results between two calls. */
    private static Position positionOf(ResultStream stream) {
        while (true) {
            Position position = new Position(stream.groupId(), stream.nextSequence(), stream.chainDigest());
            if (position.nextSequence() == stream.nextSequence()) {
                return position;
            }
        }
    }

    private Position position() {
        return journal.read(state -> state.position);
    }
}
