package io.dsfm.ratis.cli.group;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.common.TextTable;
import io.dsfm.ratis.cli.connect.FoundedMap;
import io.dsfm.ratis.cli.connect.GroupOptions;
import io.dsfm.ratis.cli.connect.NodeAnswer;
import io.dsfm.ratis.cli.connect.Shards;
import io.dsfm.ratis.proto.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Help.Ansi;

/** The status of all shards: one row each, and their problems. */
record ShardOverview(List<ShardStatus> shards) {

    private static final String NONE = "-";

    static ShardOverview read(List<GroupOptions> shards) throws CommandException, InterruptedException {
        return new ShardOverview(Shards.values(Shards.ask(shards, ShardStatus::read)));
    }

    /** Fails unless every shard serves its keys, and all belong to one deployment. */
    void requireServing() throws CommandException {
        FoundedMap.requireOneDeployment(shards.stream().map(ShardStatus::answer).toList());
        Shards.requireAll(shards.stream().map(ShardStatus::answer).toList());
    }

    List<String> lines(Ansi ansi) {
        TextTable table = new TextTable("SHARD", "STATE", ">NODES", "LEADER", ">VERSION", ">SEQUENCE", "GROUP-ID");
        List<String> problems = new ArrayList<>();
        for (ShardStatus status : shards) {
            String name = status.shard().shardName();
            Status leader = status.leader();
            if (leader == null) {
                table.addPadded(NONE, name, status.state(), answering(status));
            } else {
                table.add(
                        name,
                        status.state(),
                        answering(status),
                        leader.getNode(),
                        leader.getSpecificationVersion(),
                        leader.getReleasedSequence(),
                        leader.getGroupIdentity());
            }
            // If no node answers, the command's error gives the reasons.
            if (status.nodes().stream().anyMatch(NodeAnswer::isOk)) {
                StatusTable.problems(status.nodes(), ansi).forEach(line -> problems.add(name + ": " + line));
            }
        }
        List<String> lines = new ArrayList<>(table.lines());
        warnings().forEach(warning -> lines.add("warning: " + warning));
        lines.addAll(problems);
        return lines;
    }

    /** Counts by node name, because the map may give another address for a node than its group does. */
    private static String answering(ShardStatus status) {
        long up = NodeAnswer.values(status.nodes())
                .map(Status::getNode)
                .distinct()
                .count();
        int members = NodeAnswer.values(status.nodes())
                .mapToInt(Status::getMembersCount)
                .max()
                .orElse(status.nodes().size());
        return up + "/" + members;
    }

    ObjectNode json() {
        ObjectNode root = JsonNodeFactory.instance.objectNode();
        ArrayNode all = root.putArray("shards");
        for (ShardStatus status : shards) {
            Status leader = status.leader();
            CommandException failure = status.failure();
            all.addObject()
                    .put("name", status.shard().shardName())
                    .put("state", status.state())
                    .put("problem", failure == null ? null : failure.getMessage())
                    .put("leader", leader == null ? null : leader.getNode())
                    .put("specificationVersion", leader == null ? null : leader.getSpecificationVersion())
                    .setAll(StatusJson.of(status.nodes()));
        }
        warnings().forEach(root.putArray("warnings")::add);
        return root;
    }

    /** The problems that no single shard shows. */
    private List<String> warnings() {
        Map<Integer, List<String>> versions = new TreeMap<>();
        for (ShardStatus status : shards) {
            Status leader = status.leader();
            if (leader != null && status.description() != null) {
                versions.computeIfAbsent(leader.getSpecificationVersion(), first -> new ArrayList<>())
                        .add(status.shard().shardName());
            }
        }
        List<String> warnings = new ArrayList<>();
        if (versions.size() > 1) {
            warnings.add(versions.entrySet().stream()
                    .map(entry -> "version " + entry.getKey() + " on " + String.join(", ", entry.getValue()))
                    .collect(Collectors.joining("; ", "the shards run different versions: ", "")));
        }
        try {
            FoundedMap.requireOneDeployment(
                    shards.stream().map(ShardStatus::answer).toList());
        } catch (CommandException e) {
            warnings.add(String.valueOf(e.getMessage()));
        }
        return warnings;
    }
}
