package io.dsfm.ratis.cli.group;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.connect.FoundedMap;
import io.dsfm.ratis.cli.connect.GroupIds;
import io.dsfm.ratis.cli.connect.GroupLeader;
import io.dsfm.ratis.cli.connect.GroupOptions;
import io.dsfm.ratis.cli.connect.NodeAnswer;
import io.dsfm.ratis.cli.connect.NodeRequests;
import io.dsfm.ratis.cli.connect.Shards;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.proto.Calls.Description;
import io.dsfm.ratis.proto.Status;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one shard's nodes report, and whether the shard serves its keys.
 *
 * @param state one of the words that the command reference lists
 * @param description null unless the shard was founded as the map says
 * @param failure why the shard does not serve; null if it does
 */
record ShardStatus(
        GroupOptions shard,
        List<NodeAnswer<Status>> nodes,
        String state,
        @Nullable Description description,
        @Nullable CommandException failure) {

    /** Asks each node once, and waits neither for a node to start nor for an election. */
    static ShardStatus read(GroupOptions shard) throws Exception {
        List<NodeAnswer<Status>> nodes =
                NodeRequests.statusOfAll(shard.nodes(), shard, shard.deadline(), NodeClient::status);
        Description description;
        try {
            FoundedMap.requireOwnGroup(nodes);
            GroupIds.requireOne(nodes);
            NodeRequests.requireAnyAnswer(nodes);
            Status leader = leader(nodes);
            if (leader == null || !leader.getLeaderReady()) {
                return new ShardStatus(
                        shard, nodes, "no leader", null, CommandException.unreachable("the shard has no ready leader"));
            }
            shard.restartDeadline();
            description = FoundedMap.describe(shard);
        } catch (CommandException e) {
            return new ShardStatus(shard, nodes, stateOf(e.exitCode()), null, e);
        }
        try {
            FoundedMap.requireOpen(description);
            return new ShardStatus(shard, nodes, "ok", description, null);
        } catch (CommandException e) {
            return new ShardStatus(shard, nodes, "not open", description, e);
        }
    }

    private static String stateOf(ExitCode code) {
        return switch (code) {
            case USAGE -> "wrong map";
            case UNREACHABLE -> "unreachable";
            case NOT_PERMITTED -> "denied";
            default -> "failed";
        };
    }

    private static @Nullable Status leader(List<NodeAnswer<Status>> nodes) {
        return GroupLeader.find(nodes).map(NodeAnswer::value).orElse(null);
    }

    @Nullable
    Status leader() {
        return leader(nodes);
    }

    Shards.Answer<Description> answer() {
        return new Shards.Answer<>(shard, description, failure);
    }
}
