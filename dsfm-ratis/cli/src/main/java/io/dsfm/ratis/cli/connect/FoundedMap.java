package io.dsfm.ratis.cli.connect;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.common.FailureReport;
import io.dsfm.ratis.client.FailureCode;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.client.ShardDescriptions;
import io.dsfm.ratis.client.ShardRoutes;
import io.dsfm.ratis.config.ShardMap;
import io.dsfm.ratis.proto.Calls.Description;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The map with which the shards were founded, once all of them have confirmed that it is the one in the file.
 *
 * <p>Failure: a wrong file is a usage error. A shard that is down, or not open yet, counts as unreachable.
 */
public final class FoundedMap {

    private final List<Description> descriptions;
    private final ShardRoutes routes;

    private FoundedMap(List<Description> descriptions) {
        this.descriptions = descriptions;
        ShardRoutes all = new ShardRoutes(descriptions.size());
        for (Description description : descriptions) {
            all = all.with(description);
        }
        routes = all;
    }

    /** Asks all shards, and waits until the deadline for those that are starting. */
    public static FoundedMap verify(List<GroupOptions> shards) throws CommandException, InterruptedException {
        List<Shards.Answer<Description>> answers = Shards.ask(shards, FoundedMap::awaitOpen);
        requireOneDeployment(answers);
        return new FoundedMap(Shards.values(answers));
    }

    private static Description awaitOpen(GroupOptions shard) throws Exception {
        shard.restartDeadline();
        try (GroupClient client = connect(shard)) {
            Description description = describe(shard, client);
            while (description.getGroupIdsCount() == 0 && !GroupLeader.isOver(shard)) {
                Thread.sleep(GroupLeader.PAUSE_MILLIS);
                description = describe(shard, client);
            }
            requireOpen(description);
            return description;
        }
    }

    /** Asks one shard, and fails if it contradicts the file. It may not be open yet. */
    public static Description describe(GroupOptions shard) throws Exception {
        try (GroupClient client = connect(shard)) {
            return describe(shard, client);
        }
    }

    private static GroupClient connect(GroupOptions shard) throws Exception {
        long id = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
        return GroupClient.connect(shard.clientOptions(id, 1, shard.deadline()));
    }

    private static Description describe(GroupOptions shard, GroupClient client) throws Exception {
        Description description;
        try {
            description = ShardDescriptions.decode(
                    GroupAnswers.await(client.query(ShardDescriptions.query()), shard, "the shard gave no answer"));
        } catch (IOException e) {
            throw CommandException.usage(
                    "wrong shard map, the group's application has no shards: " + e.getMessage(), e);
        } catch (GroupClientException e) {
            requireOwnGroup(NodeRequests.ask(shard.nodes(), shard, NodeRequests.WELCOME));
            throw new CommandException(FailureReport.exitCode(e), String.valueOf(e.getMessage()), e);
        }
        ShardMap map = shard.shardMap();
        String mismatch =
                ShardDescriptions.mismatch(description, map, map.names().indexOf(shard.shardName()));
        if (mismatch != null) {
            throw CommandException.usage(mismatch);
        }
        return description;
    }

    /** Fails if a node has refused the connection because it serves another group. */
    public static <T> void requireOwnGroup(List<NodeAnswer<T>> answers) throws CommandException {
        for (NodeAnswer<T> answer : answers) {
            if (FailureCode.of(answer.failure()) == FailureCode.WRONG_GROUP) {
                throw CommandException.usage(
                        "wrong shard map, an address belongs to another group: " + answer.reason());
            }
        }
    }

    public static void requireOpen(Description description) throws CommandException {
        if (description.getGroupIdsCount() == 0) {
            throw CommandException.unreachable("the shard is not open yet; its first start waits for all other shards");
        }
    }

    /** Fails if the open shards among these have recorded different group ids. */
    public static void requireOneDeployment(List<Shards.Answer<Description>> answers) throws CommandException {
        Map<List<String>, List<String>> deployments = new LinkedHashMap<>();
        for (Shards.Answer<Description> answer : answers) {
            Description description = answer.value();
            if (description != null && description.getGroupIdsCount() > 0) {
                deployments
                        .computeIfAbsent(description.getGroupIdsList(), first -> new ArrayList<>())
                        .add(answer.shard().shardName());
            }
        }
        if (deployments.size() > 1) {
            throw CommandException.usage(deployments.values().stream()
                    .map(Object::toString)
                    .collect(Collectors.joining(
                            " and ", "wrong shard map, ", " belong to different deployments; check their addresses")));
        }
    }

    /** Fails unless the method's requests have a shard key. */
    public void requireKey(String method) throws CommandException {
        boolean hasKey = descriptions.stream()
                .flatMap(description -> description.getRoutesList().stream())
                .anyMatch(route -> route.getMethod().equals(method) && route.getFieldNumber() != 0);
        if (!hasKey) {
            throw CommandException.usage("the method has no shard key, so it requires --shard NAME: method=" + method);
        }
    }

    /** Returns the number of the shard that owns an input, whose method {@linkplain #requireKey has a key}. */
    public int ownerOf(byte[] input) {
        int owner = routes.shardOf(input);
        if (owner < 0) {
            throw new IllegalArgumentException(routes.problem(input));
        }
        return owner;
    }

    /** Returns the shards' names and their first group ids, which neither a move nor a restore changes. */
    public String identity() {
        Description any = descriptions.get(0);
        return IntStream.range(0, descriptions.size())
                .mapToObj(shard -> any.getFounded().getShards(shard) + "=" + any.getGroupIds(shard))
                .collect(Collectors.joining(", "));
    }
}
