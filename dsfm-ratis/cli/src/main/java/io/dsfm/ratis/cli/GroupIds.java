package io.dsfm.ratis.cli;

import io.dsfm.ratis.proto.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Detects two groups under one name. */
final class GroupIds {

    private GroupIds() {}

    /** Fails if these nodes report different group ids. Nodes that do not know theirs are ignored. */
    static void requireOne(List<NodeAnswer<Status>> answers) throws CommandException {
        Map<String, List<String>> nodes = new TreeMap<>();
        for (NodeAnswer<Status> answer : answers) {
            Status status = answer.value();
            if (status != null && !status.getGroupIdentity().isEmpty()) {
                nodes.computeIfAbsent(status.getGroupIdentity(), id -> new ArrayList<>())
                        .add(status.getNode());
            }
        }
        if (nodes.size() > 1) {
            throw new CommandException(
                    ExitCode.FAILED,
                    "group id mismatch: these nodes belong to different groups, whose results contradict each other: "
                            + nodes.entrySet().stream()
                                    .map(group -> group.getKey() + " on " + String.join(", ", group.getValue()))
                                    .collect(Collectors.joining("; "))
                            + ". Stop the nodes that lack the results your clients have seen, and keep their data");
        }
    }
}
