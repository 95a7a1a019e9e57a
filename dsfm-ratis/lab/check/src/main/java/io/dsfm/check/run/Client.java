package io.dsfm.check.run;

import io.dsfm.check.observed.Call;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.RefusedException;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.wire.Transport;
import io.dsfm.statemachine.VersionDifference.Event;
import io.dsfm.statemachine.internal.CallSource;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongSupplier;

/**
 * One client on a node's side of the network. It has a session for each caller that it acts as.
 *
 * <p>Threading: the thread of {@link Clients}. Calls end on the sessions' threads.
 */
final class Client implements AutoCloseable {

    /** More than one, so that the order of a client's calls is tested too. */
    private static final int WINDOW = 3;
    /** Longer than any run waits, so that a client retries until it knows the outcome. */
    private static final Duration DEADLINE = Duration.ofMinutes(10);

    private final int number;
    private final String side;
    private final List<HostPort> addresses;
    private final Transport transport;
    private final CallerTokens tokens;
    private final Map<String, GroupClient> sessions = new HashMap<>();
    private int inFlight;
    /** When a call last ended, or was sent while none was in flight. */
    private long progressNanos;

    Client(int number, String side, List<HostPort> addresses, Transport transport, CallerTokens tokens) {
        this.number = number;
        this.side = side;
        this.addresses = addresses;
        this.transport = transport;
        this.tokens = tokens;
    }

    String side() {
        return side;
    }

    boolean hasRoom() {
        return inFlight < WINDOW;
    }

    long progressNanos() {
        return progressNanos;
    }

    /** Sends a call. The future never fails. */
    CompletableFuture<Call> send(int callNumber, CallSource.Call request, LongSupplier clock) {
        GroupClient session = sessions.computeIfAbsent(request.caller(), this::connect);
        long startNanos = clock.getAsLong();
        if (inFlight == 0) {
            progressNanos = startNanos;
        }
        inFlight++;
        CompletableFuture<Call.Ending> ending = request.isQuery()
                ? session.query(request.bytes()).thenApply(Call.Answered::new)
                : session.submit(request.bytes()).thenApply(Client::acknowledged);
        return ending.exceptionally(Client::failed)
                .thenApply(end ->
                        new Call(callNumber, number, session.clientId(), request, startNanos, clock.getAsLong(), end));
    }

    void onEnded(Call call) {
        inFlight--;
        progressNanos = call.endNanos();
    }

    private GroupClient connect(String caller) {
        ClientOptions options = ClientOptions.builder(addresses)
                .clientId(1L + number + (long) sessions.size() * Clients.COUNT)
                .deadline(DEADLINE)
                .token(tokens.of(caller))
                .build();
        return GroupClient.connect(options, transport);
    }

    private static Call.Ending acknowledged(Result result) {
        List<Event> events = result.events().stream()
                .map(event -> new Event(event.type(), event.payload()))
                .toList();
        return new Call.Acknowledged(result.requestNumber(), result.sequence(), result.reply(), events);
    }

    private static Call.Ending failed(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        String reason = String.valueOf(cause.getMessage());
        return cause instanceof RefusedException ? new Call.Refused(reason) : new Call.Unknown(reason);
    }

    /** Ends the calls in flight. */
    @Override
    public void close() {
        sessions.values().forEach(GroupClient::close);
    }
}
