package io.dsfm.ratis.node.request;

import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.network.gateway.OutcomeSink;
import io.dsfm.ratis.network.gateway.Requests;
import io.dsfm.ratis.network.gateway.SubmitReader;
import io.dsfm.ratis.node.group.election.Leadership;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.request.input.InputPath;
import io.dsfm.ratis.proto.OpenSession;
import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.RefusalReason;
import io.dsfm.ratis.raft.RaftStatus;
import org.jspecify.annotations.Nullable;

/**
 * Admits clients' inputs and session changes to the leader's input path.
 *
 * <p>Threading: any thread; nothing blocks.
 */
public final class SessionRequests {

    private final RaftStatus log;
    private final Leadership leadership;
    private final InputPath inputPath;
    private final Execution execution;
    private final GroupFeatures features;
    private final LogCompatibility compatibility;
    private final ClientNames names;
    private final OwnerCache owners = new OwnerCache();

    public SessionRequests(
            RaftStatus log,
            Leadership leadership,
            InputPath inputPath,
            Execution execution,
            GroupFeatures features,
            LogCompatibility compatibility,
            ClientNames names) {
        this.log = log;
        this.leadership = leadership;
        this.inputPath = inputPath;
        this.execution = execution;
        this.features = features;
        this.compatibility = compatibility;
        this.names = names;
    }

    /** Queues a client's requests, and returns how many. */
    public int submit(Requests requests, OutcomeSink sink) {
        if (!leadership.acceptsRequests() || names.isPending(sink.caller())) {
            return 0;
        }
        String identity = names.identityOf(sink.caller());
        int taken = inputPath.offer(requests, acceptable(requests), sender(sink), identity, sink);
        inputPath.drain();
        return taken;
    }

    /** Returns the number of requests before the first that this leader cannot serve at the moment. */
    private int acceptable(Requests requests) {
        boolean acceptsKeys = !requests.hasKeys() || features.supportsKeys();
        if (acceptsKeys && leadership.accepts(ReleaseLevel.LOCAL)) { // then it accepts every level
            return requests.size();
        }
        int count = 0;
        SubmitReader request = requests.rewind();
        while (request.next() && leadership.accepts(InputPath.level(request)) && (acceptsKeys || !request.hasKey())) {
            count++;
        }
        return count;
    }

    /** The connection's sender as recorded in the log; omitted until every member can read it. */
    private Owner sender(OutcomeSink sink) {
        Owner sender = ownerOf(sink);
        return sender.isNone() || compatibility.supportsOwners() ? sender : Owner.NONE;
    }

    private Owner ownerOf(OutcomeSink sink) {
        return owners.of(names.sessionOwnerOf(sink.caller()));
    }

    public @Nullable Refusal openSession(OpenSession request, OutcomeSink sink) {
        if (!leadership.acceptsRequests()) {
            return leadership.refusal();
        }
        if (names.isPending(sink.caller())) {
            return leadership.refusal(RefusalReason.BUSY, ClientNames.PENDING);
        }
        if (!ownerOf(sink).isNone() && compatibility.isOwnerSupportPending()) {
            // The client id would have no owner. The client retries, and the leader appends the first entry unprompted.
            return leadership.refusal(RefusalReason.BUSY, "the group is new, and its first entry is not committed yet");
        }
        execution.release().attachOpening(request.getClientId(), request.getCorrelationId(), ownerOf(sink), sink);
        Input.OpenSession open = new Input.OpenSession(request.getClientId(), request.getCorrelationId(), sender(sink));
        if (!inputPath.offer(open, sink)) {
            return leadership.refusal();
        }
        inputPath.signal();
        return null;
    }

    public void attach(long clientId, long sessionId, OutcomeSink sink) {
        execution.release().attach(clientId, sessionId, ownerOf(sink), sink);
    }

    public void keepAlive(long clientId, long sessionId, OutcomeSink sink) {
        offer(new Input.KeepAlive(clientId, sessionId, sender(sink)));
    }

    public void closeSession(long clientId, long sessionId, OutcomeSink sink) {
        // If a member cannot read this input, let the session time out, so that all nodes keep the same sessions.
        if (compatibility.supportsSessionClose()) {
            offer(new Input.CloseSession(clientId, sessionId, sender(sink)));
        }
    }

    private void offer(Input input) {
        if (log.isLeaderReady()) {
            inputPath.offer(input, null);
            inputPath.signal();
        }
    }
}
