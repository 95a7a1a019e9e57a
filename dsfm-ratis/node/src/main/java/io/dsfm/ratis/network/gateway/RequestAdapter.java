package io.dsfm.ratis.network.gateway;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.network.access.CallerPolicy;
import io.dsfm.ratis.network.access.StatusFilter;
import io.dsfm.ratis.proto.Answer;
import io.dsfm.ratis.proto.BackupRequest;
import io.dsfm.ratis.proto.ClientFrame;
import io.dsfm.ratis.proto.Decided;
import io.dsfm.ratis.proto.KeepAlive;
import io.dsfm.ratis.proto.NodeFrame;
import io.dsfm.ratis.proto.Noted;
import io.dsfm.ratis.proto.OpenSession;
import io.dsfm.ratis.proto.Query;
import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.RefusalReason;
import io.dsfm.ratis.proto.SkipReply;
import io.dsfm.ratis.proto.TableRequest;
import io.netty.buffer.ByteBufAllocator;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes one connection's requests to the node after the handshake. All inputs from one channel read are submitted in a
 * single call.
 *
 * <p>Threading: the connection's event loop.
 *
 * <p>Invariants: at most {@link #IN_FLIGHT_MAX} queries and commands are in flight, and at most {@link #BATCH_REQUESTS}
 * inputs are buffered.
 */
final class RequestAdapter {

    private static final int IN_FLIGHT_MAX = 1_024;
    private static final int BATCH_REQUESTS = 1_024;
    /** Well below any useful client timeout. */
    private static final long PROGRESS_MILLIS = 100;

    private final GatewayContext gateway;
    private final NodeService node;
    private final ConnectionPublisher publisher;
    private final Connection sink;
    private final SubmitGate gate;
    private final Requests batch;
    /** The queries in flight, by their whole request. */
    private final Map<Query, QueryTicket> queries = new HashMap<>();

    private int inFlight;

    RequestAdapter(
            GatewayContext gateway,
            ConnectionPublisher publisher,
            Connection sink,
            SubmitGate gate,
            ByteBufAllocator allocator) {
        this.gateway = gateway;
        this.node = gateway.node();
        this.publisher = publisher;
        this.sink = sink;
        this.gate = gate;
        this.batch = new Requests(allocator);
    }

    /** Whether any client may be attached to this connection's sink. */
    boolean hasClients() {
        return gate.hasClients();
    }

    /** Handles the frame, or returns false if it is not a request. */
    boolean onFrame(ClientFrame frame) {
        switch (frame.getKindCase()) {
            case SUBMIT -> onSubmits(SubmitReader.of(frame.getSubmit()));
            case OPEN_SESSION -> onOpenSession(frame.getOpenSession());
            case KEEP_ALIVE -> onKeepAlive(frame.getKeepAlive());
            case QUERY -> onQuery(frame.getQuery());
            default -> {
                Long id = AccessGuard.correlationId(frame);
                return id != null && onCommand(frame, id);
            }
        }
        return true;
    }

    private boolean onCommand(ClientFrame frame, long id) {
        NodeFrame.Builder reply = NodeFrame.newBuilder();
        switch (frame.getKindCase()) {
            case STATUS ->
                call(
                        id,
                        frame.getStatus().getBrief() ? node::glance : node::status,
                        status -> reply.setStatus(
                                StatusFilter.apply(status, sink.caller().rights()).toBuilder()
                                        .setCorrelationId(id)));
            case SNAPSHOT ->
                call(
                        id,
                        () -> reporting(
                                frame, id, node.snapshot(frame.getSnapshot().getMayBeLocal())),
                        taken -> reply.setSnapshotTaken(taken.toBuilder().setCorrelationId(id)));
            case BACKUP -> onBackup(id, frame.getBackup());
            case DIFFERENCES ->
                call(
                        id,
                        node::differences,
                        found -> reply.setDifferences(found.toBuilder().setCorrelationId(id)));
            case HISTORY ->
                call(
                        id,
                        () -> node.history(frame.getHistory()),
                        history -> reply.setHistory(history.toBuilder().setCorrelationId(id)));
            case TRY_VERSION -> {
                var request = frame.getTryVersion();
                call(
                        id,
                        () -> reporting(frame, id, node.tryVersion(request.getVersion(), request.getKeepStandby())),
                        tried -> reply.setVersionTried(tried.toBuilder().setCorrelationId(id)));
            }
            case ACTIVATE -> {
                var request = frame.getActivate();
                call(
                        id,
                        () -> reporting(frame, id, node.activate(request.getVersion(), request.getJar())),
                        done -> reply.setActivated(done.toBuilder().setCorrelationId(id)));
            }
            case DEPLOY ->
                call(
                        id,
                        () -> reporting(frame, id, node.deploy(frame.getDeploy(), sink.describeCaller())),
                        step -> reply.setDeployReply(step.toBuilder().setCorrelationId(id)));
            case INPUTS ->
                call(
                        id,
                        () -> node.inputs(frame.getInputs()),
                        page -> reply.setInputs(page.toBuilder().setCorrelationId(id)));
            case TRANSFER -> {
                String target = frame.getTransfer().getNode();
                reply.getTransferredBuilder().setCorrelationId(id).setNode(target);
                call(id, () -> node.transfer(target), done -> reply);
            }
            case BOOTSTRAP -> {
                node.permitBootstrap();
                noted(id);
            }
            case STOP_NOTICE -> {
                node.onStopNotice(frame.getStopNotice());
                noted(id);
            }
            case DISPUTE ->
                call(
                        id,
                        () -> node.dispute(frame.getDispute().getSequence()),
                        report -> reply.setDispute(report.toBuilder().setCorrelationId(id)));
            case DECIDE ->
                call(
                        id,
                        () -> node.decide(frame.getDecide()),
                        index -> reply.setDecided(
                                Decided.newBuilder().setCorrelationId(id).setIndex(index)));
            case SKIP -> {
                SkipReply.Builder skip = SkipReply.newBuilder().setCorrelationId(id);
                call(id, () -> node.skip(frame.getSkip()), why -> reply.setSkipReply(skip.setObjection(why)));
            }
            case MEMBER -> {
                reply.getMemberChangedBuilder().setCorrelationId(id);
                call(id, () -> reporting(frame, id, node.changeMember(frame.getMember())), done -> reply);
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private void noted(long correlationId) {
        publisher.send(NodeFrame.newBuilder()
                .setNoted(Noted.newBuilder().setCorrelationId(correlationId))
                .build());
    }

    /** Submits the buffered inputs to the node. */
    void onReadComplete() {
        if (batch.size() == 0) {
            return;
        }
        try {
            gateway.metrics().requests.mark(batch.size());
            int taken = node.submit(batch, sink);
            if (taken < batch.size()) {
                SubmitReader refused = batch.rewind();
                for (int i = 0; i < taken; i++) {
                    refused.next();
                }
                gate.refuse(refused, node.refusalOfInput(), this::refuse);
            }
        } finally {
            batch.clear();
        }
    }

    void onClosed() {
        batch.clear();
        if (hasClients()) {
            long[] clientIds = gate.clients();
            for (long clientId : clientIds) {
                gateway.owners().remove(new ClientKey(clientId, sink.caller().sessionOwner()), sink);
            }
            node.detach(clientIds, sink);
        }
    }

    void onSubmits(SubmitReader request) {
        try {
            while (request.next()) {
                onSubmit(request);
            }
        } finally {
            batch.copyBorrowed();
            request.clear();
        }
    }

    private void onSubmit(SubmitReader request) {
        long clientId = request.clientId();
        if (!gate.knows(clientId)) {
            Refusal refusal = addClient(clientId);
            if (refusal != null) {
                refuse(refusal.toBuilder()
                        .setRequestNumber(request.requestNumber())
                        .build());
                return;
            }
        }
        if (gate.changeSession(clientId, request.sessionId())) {
            node.attach(clientId, request.sessionId(), sink);
        }
        Refusal refusal = gate.check(request);
        if (refusal != null) {
            refuse(refusal);
            return;
        }
        EntryTimer timer = request.isTimed() ? node.entryTimer() : null;
        if (timer != null) {
            sink.time(clientId, request.requestNumber(), timer);
        }
        batch.add(request);
        if (batch.size() == BATCH_REQUESTS) {
            onReadComplete();
        }
    }

    private void onOpenSession(OpenSession request) {
        Refusal refusal = addClient(request.getClientId());
        if (refusal == null) {
            gate.changeSession(request.getClientId(), SubmitGate.NO_SESSION);
            refusal = node.openSession(request, sink);
        }
        if (refusal != null) {
            refuse(refusal.toBuilder()
                    .setCorrelationId(request.getCorrelationId())
                    .build());
        }
    }

    private void onKeepAlive(KeepAlive request) {
        if (request.getClientId() <= 0 || request.getSessionId() <= 0) {
            return;
        }
        if (request.getLast()) {
            onReadComplete(); // so that inputs submitted earlier are executed first
            node.closeSession(request.getClientId(), request.getSessionId(), sink);
        } else {
            node.keepAlive(request.getClientId(), request.getSessionId(), sink);
        }
    }

    private void onQuery(Query query) {
        long id = query.getCorrelationId();
        int limitBytes = gateway.limits().inputBytes();
        if (query.getQuery().size() > limitBytes) {
            refuse(refusal(
                    id,
                    RefusalReason.TOO_LARGE,
                    "query too long: sizeBytes=" + query.getQuery().size() + ", accepted: up to " + limitBytes));
            return;
        }
        QueryTicket earlier = queries.get(query);
        if (earlier != null && earlier.isLong()) {
            return; // a client resends a query every few seconds until it is answered
        }
        gateway.metrics().queries.mark();
        byte[] bytes = query.getQuery().toByteArray();
        String caller = CallerPolicy.callerOf(query.getVoucher(), node.identityOf(sink.caller()));
        if (query.hasTables()) {
            onTables(id, query.getTables());
        } else if (query.getHere()) {
            call(
                    id,
                    () -> track(query, ticket -> node.queryHere(caller, bytes, ticket)),
                    answer -> answer(id, answer.answer(), answer.ageNanos()));
        } else {
            call(id, () -> track(query, ticket -> node.query(caller, bytes, ticket)), answer -> answer(id, answer, 0));
        }
    }

    private void onTables(long id, TableRequest request) {
        call(id, () -> node.readTables(request), page -> {
            if (!request.getTable().isEmpty()) { // the description of all tables has no rows
                gateway.reads().onTableRead(sink.caller(), sink.remoteAddress(), request.getTable());
            }
            return NodeFrame.newBuilder()
                    .setAnswer(Answer.newBuilder().setCorrelationId(id).setTables(page));
        });
    }

    private void onBackup(long id, BackupRequest request) {
        boolean isOffer = request.hasArchive() && request.getPartCase() == BackupRequest.PartCase.PART_NOT_SET;
        call(id, () -> node.backup(request), piece -> {
            if (!isOffer) {
                gateway.reads().onBackupRead(sink.caller(), sink.remoteAddress());
            }
            return NodeFrame.newBuilder().setBackupPiece(piece.toBuilder().setCorrelationId(id));
        });
    }

    /** Keeps a query's ticket until just before its response is sent. */
    private <T> CompletableFuture<T> track(Query query, Function<QueryTicket, CompletableFuture<T>> request) {
        QueryTicket ticket = new QueryTicket(sink::isClosed);
        CompletableFuture<T> response = request.apply(ticket);
        queries.put(query, ticket);
        return response.whenComplete((answer, failure) -> sink.execute(() -> queries.remove(query, ticket)));
    }

    private static NodeFrame.Builder answer(long id, byte[] answer, long ageNanos) {
        return NodeFrame.newBuilder()
                .setAnswer(Answer.newBuilder()
                        .setCorrelationId(id)
                        .setAnswer(ByteString.copyFrom(answer))
                        .setAgeNanos(ageNanos));
    }

    /** Reports the progress of a long command until it completes, if the client asked for that. */
    private <T> CompletableFuture<T> reporting(ClientFrame command, long id, CompletableFuture<T> running) {
        if (command.getReportProgress()) {
            reportLater(command, id, running);
        }
        return running;
    }

    private void reportLater(ClientFrame command, long id, CompletableFuture<?> running) {
        sink.schedule(PROGRESS_MILLIS, () -> {
            if (!running.isDone()) {
                publisher.send(NodeFrame.newBuilder()
                        .setCommandProgress(node.progress(command).toBuilder().setCorrelationId(id))
                        .build());
                publisher.flush();
                reportLater(command, id, running);
            }
        });
    }

    private <T> void call(
            long correlationId, Supplier<CompletableFuture<T>> request, Function<T, NodeFrame.Builder> frame) {
        if (inFlight == IN_FLIGHT_MAX) {
            refuse(refusal(
                    correlationId,
                    RefusalReason.BUSY,
                    "too many queries and commands in flight: inFlight=" + inFlight));
            return;
        }
        inFlight++;
        request.get()
                .whenComplete((answer, failure) -> sink.execute(() -> {
                    inFlight--;
                    if (failure == null) {
                        publisher.send(frame.apply(answer).build());
                    } else {
                        refuse(refusal(correlationId, failure));
                    }
                    publisher.flush();
                }));
    }

    private @Nullable Refusal addClient(long clientId) {
        if (clientId > 0 && gate.tryAdd(clientId)) {
            Connection before =
                    gateway.owners().put(new ClientKey(clientId, sink.caller().sessionOwner()), sink);
            if (before != null && before != sink) {
                before.onReplaced(clientId);
            }
            return null;
        }
        String detail = clientId > 0
                ? "too many clients on one connection: clientId=" + clientId + ", accepted: " + SubmitGate.CLIENTS
                : "invalid client id: clientId=" + Long.toUnsignedString(clientId) + ", accepted: 1 to "
                        + Long.MAX_VALUE;
        return Refusal.newBuilder()
                .setReason(RefusalReason.INVALID)
                .setClientId(clientId)
                .setDetail(detail)
                .build();
    }

    private void refuse(Refusal refusal) {
        gateway.metrics().refusals.mark();
        publisher.send(NodeFrame.newBuilder().setRefusal(refusal).build());
    }

    private static Refusal refusal(long correlationId, Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof RefusedException refused) {
            return refused.refusal().toBuilder().setCorrelationId(correlationId).build();
        }
        return refusal(correlationId, RefusalReason.FAILED, String.valueOf(cause));
    }

    private static Refusal refusal(long correlationId, RefusalReason reason, String detail) {
        return Refusal.newBuilder()
                .setReason(reason)
                .setCorrelationId(correlationId)
                .setDetail(detail)
                .build();
    }
}
