package io.dsfm.ratis.network.gateway;

import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.RefusalReason;
import io.dsfm.ratis.wire.IdempotencyKeys;
import java.util.function.Consumer;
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

    /** The session of a client that has not submitted anything since it last asked for one. */
    static final long NO_SESSION = 0;

    /** No refused request. Request numbers are positive. */
    private static final long NONE = 0;

    private final int inputBytes;
    private final Guard guard;
    private final Long2ObjectHashMap<Client> clients = new Long2ObjectHashMap<>();

    private static final class Client {
        /** The lowest refused request number that has not been resent, or {@link #NONE}. */
        private long refusedFrom = NONE;

        private long sessionId = NO_SESSION;
    }

    /** The checks that depend on the caller and the node. */
    interface Guard {
        /** Returns the refusal of a well-formed request, or null. */
        @Nullable
        Refusal check(SubmitReader request);

        /** May add to the refusal of a request that follows a refused one. */
        default Refusal explain(SubmitReader request, Refusal predecessorRefused) {
            return predecessorRefused;
        }
    }

    SubmitGate(int inputBytes, Guard guard) {
        this.guard = guard;
        this.inputBytes = inputBytes;
    }

    /** Whether the client has used this connection. */
    boolean knows(long clientId) {
        return clients.containsKey(clientId);
    }

    boolean hasClients() {
        return !clients.isEmpty();
    }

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

    /** Records the session that a registered client uses, and returns whether it differs from the previous one. */
    boolean changeSession(long clientId, long sessionId) {
        Client client = client(clientId);
        boolean isChanged = client.sessionId != sessionId;
        client.sessionId = sessionId;
        return isChanged;
    }

    private Client client(long clientId) {
        Client client = clients.get(clientId);
        if (client == null) {
            throw new IllegalStateException("client not added: clientId=" + clientId);
        }
        return client;
    }

    /** Returns the refusal for a registered client's request, or null if it may be submitted. */
    @Nullable
    Refusal check(SubmitReader request) {
        Client client = client(request.clientId());
        long number = request.requestNumber();
        if (client.refusedFrom <= request.acknowledgedThrough()) {
            // An earlier transmission of the refused request succeeded, so the client will not resend it.
            client.refusedFrom = NONE;
        }
        if (client.refusedFrom != NONE && number > client.refusedFrom) {
            return guard.explain(request, predecessorRefused(request));
        }
        Refusal refusal = invalid(request);
        if (refusal == null && request.hasKey()) {
            String problem = IdempotencyKeys.problem(request.idempotencyKey(), request.keyOwner());
            refusal = problem == null ? null : refusal(request, RefusalReason.INVALID, problem);
        }
        if (refusal == null) {
            refusal = guard.check(request);
        }
        if (refusal != null) {
            client.refusedFrom = number;
        } else if (number == client.refusedFrom) {
            client.refusedFrom = NONE;
        }
        return refusal;
    }

    /** Responds to the reader's remaining requests, which the node refused. Each client's first gets the node's reason. */
    void refuse(SubmitReader request, Refusal reason, Consumer<Refusal> answer) {
        while (request.next()) {
            long number = request.requestNumber();
            Client client = clients.get(request.clientId());
            if (client == null || (client.refusedFrom != NONE && number > client.refusedFrom)) {
                answer.accept(predecessorRefused(request));
            } else {
                client.refusedFrom = number;
                answer.accept(reason.toBuilder()
                        .setClientId(request.clientId())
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

    private @Nullable Refusal invalid(SubmitReader request) {
        int sizeBytes = request.inputBytes();
        if (sizeBytes > inputBytes) {
            String detail = "input too long: sizeBytes=" + sizeBytes + ", accepted: up to " + inputBytes;
            return refusal(request, RefusalReason.TOO_LARGE, detail);
        }
        if (request.requestNumber() <= 0 || request.sessionId() <= 0) {
            return refusal(
                    request,
                    RefusalReason.INVALID,
                    "invalid request: requestNumber=" + Long.toUnsignedString(request.requestNumber())
                            + ", sessionId=" + Long.toUnsignedString(request.sessionId()) + ", accepted: 1 to "
                            + Long.MAX_VALUE);
        }
        long acknowledged = request.acknowledgedThrough();
        if (acknowledged < 0 || acknowledged >= request.requestNumber()) {
            return refusal(
                    request,
                    RefusalReason.INVALID,
                    "request acknowledges a result that it cannot have received: acknowledgedThrough="
                            + Long.toUnsignedString(acknowledged) + ", requestNumber=" + request.requestNumber());
        }
        return null;
    }

    private static Refusal predecessorRefused(SubmitReader request) {
        return refusal(request, RefusalReason.PREDECESSOR_REFUSED, "");
    }

    static Refusal refusal(SubmitReader request, RefusalReason reason, String detail) {
        return Refusal.newBuilder()
                .setReason(reason)
                .setClientId(request.clientId())
                .setRequestNumber(request.requestNumber())
                .setDetail(detail)
                .build();
    }
}
