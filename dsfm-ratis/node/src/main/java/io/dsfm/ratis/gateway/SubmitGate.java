package io.dsfm.ratis.gateway;

import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.RefusalReason;
import io.dsfm.ratis.proto.Submit;
import io.dsfm.ratis.wire.IdempotencyKeys;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Validates one connection's submissions and preserves each client's order across refusals. Once a request is refused,
 * the client's later requests are also refused until it resends the refused one.
 *
 * <p>Threading: the connection's event loop.
 *
 * <p>Invariants: tracks at most {@link #CLIENTS} clients.
 */
final class SubmitGate {

    /** The maximum number of clients per connection. */
    static final int CLIENTS = 1_024;

    /** No refused request. Request numbers are positive. */
    private static final long NONE = 0;

    private final int inputBytes;
    private final Function<Submit, @Nullable Refusal> keyCheck;
    private final Long2ObjectHashMap<Client> clients = new Long2ObjectHashMap<>();

    private static final class Client {
        /** The lowest refused request number that has not been resent, or {@link #NONE}. */
        private long refusedFrom = NONE;
    }

    /** Creates the gate. {@code keyCheck} returns the refusal of a well-formed idempotency key, or null. */
    SubmitGate(int inputBytes, Function<Submit, @Nullable Refusal> keyCheck) {
        this.keyCheck = keyCheck;
        this.inputBytes = inputBytes;
    }

    /** Whether the client has used this connection. */
    boolean knows(long clientId) {
        return clients.containsKey(clientId);
    }

    boolean hasClients() {
        return !clients.isEmpty();
    }

    /** Returns the ids of the clients that have used this connection. */
    long[] clients() {
        return clients.keySet().stream().mapToLong(Long::longValue).toArray();
    }

    /** Registers a client, or returns false if there are too many. */
    boolean tryAdd(long clientId) {
        if (clients.size() >= CLIENTS) {
            return clients.containsKey(clientId);
        }
        clients.putIfAbsent(clientId, new Client());
        return true;
    }

    /** Returns the refusal for a registered client's request, or null if it may be submitted. */
    @Nullable
    Refusal check(Submit request) {
        Client client = clients.get(request.getClientId());
        if (client == null) {
            throw new IllegalStateException("client not added: clientId=" + request.getClientId());
        }
        long number = request.getRequestNumber();
        if (client.refusedFrom <= request.getAcknowledgedThrough()) {
            // An earlier transmission of the refused request succeeded, so the client will not resend it.
            client.refusedFrom = NONE;
        }
        if (client.refusedFrom != NONE && number > client.refusedFrom) {
            return predecessorRefused(request);
        }
        Refusal refusal = invalid(request);
        if (refusal == null
                && !request.getSkip()
                && !request.getIdempotencyKey().isEmpty()) {
            String problem = IdempotencyKeys.problem(request.getIdempotencyKey(), request.getKeyOwner());
            refusal = problem == null ? keyCheck.apply(request) : refusal(request, RefusalReason.INVALID, problem);
        }
        if (refusal != null) {
            client.refusedFrom = number;
        } else if (number == client.refusedFrom) {
            client.refusedFrom = NONE;
        }
        return refusal;
    }

    /** Responds to requests that the node refused. Each client's first request gets the node's reason. */
    void refuse(List<Submit> refused, Refusal reason, Consumer<Refusal> answer) {
        for (Submit request : refused) {
            long number = request.getRequestNumber();
            Client client = clients.get(request.getClientId());
            if (client == null || (client.refusedFrom != NONE && number > client.refusedFrom)) {
                answer.accept(predecessorRefused(request));
            } else {
                client.refusedFrom = number;
                answer.accept(reason.toBuilder()
                        .setClientId(request.getClientId())
                        .setRequestNumber(number)
                        .setCorrelationId(0)
                        .build());
            }
        }
    }

    /** Records that an accepted request failed to enter the log. */
    void onRefused(long clientId, long requestNumber) {
        Client client = clients.get(clientId);
        if (client != null && (client.refusedFrom == NONE || requestNumber < client.refusedFrom)) {
            client.refusedFrom = requestNumber;
        }
    }

    private @Nullable Refusal invalid(Submit request) {
        int sizeBytes = request.getInput().size();
        if (sizeBytes > inputBytes) {
            return refusal(
                    request,
                    RefusalReason.TOO_LARGE,
                    "input too long: sizeBytes=" + sizeBytes + ", accepted: up to " + inputBytes);
        }
        if (request.getRequestNumber() <= 0 || request.getSessionId() <= 0) {
            return refusal(
                    request,
                    RefusalReason.INVALID,
                    "invalid request: requestNumber=" + Long.toUnsignedString(request.getRequestNumber())
                            + ", sessionId=" + Long.toUnsignedString(request.getSessionId()) + ", accepted: 1 to "
                            + Long.MAX_VALUE);
        }
        long acknowledged = request.getAcknowledgedThrough();
        if (acknowledged < 0 || acknowledged >= request.getRequestNumber()) {
            return refusal(
                    request,
                    RefusalReason.INVALID,
                    "request acknowledges a result that it cannot have received: acknowledgedThrough="
                            + Long.toUnsignedString(acknowledged) + ", requestNumber=" + request.getRequestNumber());
        }
        return null;
    }

    private static Refusal predecessorRefused(Submit request) {
        return refusal(request, RefusalReason.PREDECESSOR_REFUSED, "");
    }

    static Refusal refusal(Submit request, RefusalReason reason, String detail) {
        return Refusal.newBuilder()
                .setReason(reason)
                .setClientId(request.getClientId())
                .setRequestNumber(request.getRequestNumber())
                .setDetail(detail)
                .build();
    }
}
