package io.dsfm.ratis.node.request;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig.Member;
import io.dsfm.ratis.config.NodeConfig.Role;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.network.gateway.RefusedException;
import io.dsfm.ratis.node.group.election.Leadership;
import io.dsfm.ratis.node.group.membership.MemberChanges;
import io.dsfm.ratis.proto.MemberRequest;
import io.dsfm.ratis.proto.RefusalReason;
import io.dsfm.ratis.raft.RaftStatus;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Validates requests for membership changes, and starts the changes.
 *
 * <p>Threading: any thread; nothing blocks.
 */
public record MemberRequests(RaftStatus log, Leadership leadership, MemberChanges changes) {

    public CompletableFuture<Void> changeMember(MemberRequest request) {
        if (!log.isLeaderReady()) {
            return CompletableFuture.failedFuture(new RefusedException(leadership.refusal()));
        }
        String node = request.getNode();
        try {
            return switch (request.getAction()) {
                case ADD_MEMBER -> add(request);
                case PROMOTE_MEMBER -> changes.promote(node);
                case REMOVE_MEMBER -> changes.remove(node);
                case SET_MEMBER -> move(request);
                default ->
                    invalid("unknown membership change: action=" + request.getActionValue() + ", accepted: 1 to 4");
            };
        } catch (IllegalArgumentException e) {
            return invalid(String.valueOf(e.getMessage()));
        }
    }

    private CompletableFuture<Void> add(MemberRequest request) {
        if (!NodeConfigReader.NAME.matcher(request.getNode()).matches()) {
            return invalid("invalid node id: '" + request.getNode() + "', accepted: " + NodeConfigReader.NAME);
        }
        return changes.add(new Member(
                request.getNode(),
                advertised(request.getRaftAddress()),
                advertised(request.getClientAddress()),
                addressOf(request.getHttpAddress()),
                request.getObserver() ? Role.OBSERVER : Role.VOTER));
    }

    private CompletableFuture<Void> move(MemberRequest request) {
        HostPort raft = addressOf(request.getRaftAddress());
        HostPort client = addressOf(request.getClientAddress());
        HostPort http = addressOf(request.getHttpAddress());
        return changes.move(
                request.getNode(),
                member -> new Member(
                        member.node(),
                        raft == null ? member.raftAddress() : raft,
                        client == null ? member.clientAddress() : client,
                        http == null ? member.httpAddress() : http,
                        member.role()));
    }

    private static @Nullable HostPort addressOf(String text) {
        return text.isEmpty() ? null : advertised(text);
    }

    private static HostPort advertised(String text) {
        HostPort address = HostPort.parse(text);
        if (address.isWildcard()) {
            throw new IllegalArgumentException(
                    "invalid address: '" + text + "', accepted: an address that others can connect to, not a wildcard");
        }
        return address;
    }

    private static CompletableFuture<Void> invalid(String detail) {
        return CompletableFuture.failedFuture(new RefusedException(RefusalReason.INVALID, detail));
    }
}
