package io.dsfm.ratis.cli.group;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.ratis.cli.common.MessageJson;
import io.dsfm.ratis.cli.connect.NodeAnswer;
import io.dsfm.ratis.proto.InstanceStatus;
import io.dsfm.ratis.proto.Leader;
import io.dsfm.ratis.proto.Status;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeMap;

/**
 * Converts the status of a group's nodes to JSON. Digests are strings, because some JSON parsers lack 64-bit integers.
 *
 * <p>Threading: stateless.
 */
final class StatusJson {

    private StatusJson() {}

    static ObjectNode of(List<NodeAnswer<Status>> answers) {
        ObjectNode root = JsonNodeFactory.instance.objectNode();
        ArrayNode nodes = root.putArray("nodes");
        for (NodeAnswer<Status> answer : answers) {
            ObjectNode node = nodes.addObject();
            node.put("address", answer.address().address().toString());
            Status status = answer.value();
            node.put("reachable", status != null);
            if (status == null) {
                node.put("node", answer.address().node()).put("reason", answer.reason());
            } else {
                addStatus(node, status);
            }
        }
        ObjectNode oldest = root.putObject("oldestData");
        DataAge.byKind(answers)
                .forEach((kind, age) ->
                        oldest.putObject(kind).put("ageMillis", age.millis()).put("node", age.node()));
        return root;
    }

    private static void addStatus(ObjectNode node, Status status) {
        node.put("group", status.getGroup())
                .put("node", status.getNode())
                .put("application", status.getApplication())
                .put("specificationVersion", status.getSpecificationVersion())
                .put("role", status.getRole())
                .put("leaderReady", status.getLeaderReady())
                .put("term", status.getTerm());
        Leader leader = status.getLeader();
        if (leader.getNode().isEmpty()) {
            node.putNull("leader");
        } else {
            node.put("leader", leader.getNode()).put("leaderAddress", leader.getClientAddress());
        }
        node.put("lastLogIndex", status.getLastLogIndex())
                .put("commitIndex", status.getCommitIndex())
                .put("appliedIndex", status.getAppliedIndex())
                .put("releasedIndex", status.getReleasedIndex())
                .put("releasedSequence", status.getReleasedSequence())
                .put("snapshotIndex", status.getSnapshotIndex())
                .put("sessions", status.getSessions())
                .put("connections", status.getConnections())
                .put("divergences", status.getDivergences())
                .put("lastDivergence", status.getLastDivergence())
                .put("lastDivergenceInput", status.getLastDivergenceInput())
                .put("lastDivergenceOutputs", status.getLastDivergenceOutputs())
                .put("caretaker", status.getCaretaker())
                .put("halted", status.getHalted())
                .put("snapshotTrouble", status.getSnapshotTrouble())
                .put("uptimeMillis", status.getUptimeMillis())
                .put("groupIdentity", status.getGroupIdentity())
                .put("denials", status.getDenials())
                .put("lastDenial", status.getLastDenial());
        if (!status.getDsfmVersion().isEmpty()) {
            node.put("dsfmVersion", status.getDsfmVersion());
        }
        if (status.hasSnapshotKnownToRestore()) {
            node.put("snapshotKnownToRestore", status.getSnapshotKnownToRestore());
        }
        if (status.hasKnownSnapshotIndex()) {
            node.put("knownSnapshotIndex", status.getKnownSnapshotIndex());
        }
        status.getUnrestoringVariantsList().forEach(node.putArray("unrestoringVariants")::add);
        if (status.hasReady()) {
            node.put("ready", status.getReady())
                    .put("readyReason", status.getReadyReason())
                    .put("stopAnnounced", status.getStopAnnounced());
        }
        if (!status.getWaitReason().isEmpty()) {
            node.put("waitReason", status.getWaitReason());
        }
        ArrayNode warnings = node.putArray("warnings");
        status.getWarningsList().forEach(warnings::add);
        node.put("votersChanging", status.getVotersChanging());
        ArrayNode members = node.putArray("members");
        status.getMembersList()
                .forEach(member -> members.addObject()
                        .put("node", member.getNode())
                        .put("raftAddress", member.getRaftAddress())
                        .put("clientAddress", member.getClientAddress())
                        .put("votes", member.getVotes())
                        .put("observer", member.getObserver()));
        ArrayNode skipped = node.putArray("skippedInputs");
        status.getSkippedInputsList().forEach(input -> skipped.add(MessageJson.of(input)));
        ArrayNode instances = node.putArray("instances");
        status.getInstancesList().forEach(instance -> addInstance(instances.addObject(), instance));
        ObjectNode metrics = node.putObject("metrics");
        new TreeMap<>(status.getMetricsMap()).forEach(metrics::put);
    }

    private static void addInstance(ObjectNode node, InstanceStatus instance) {
        node.put("ordinal", instance.getOrdinal())
                .put("variant", instance.getVariant())
                .put("appliedIndex", instance.getAppliedIndex())
                .put("sequence", instance.getSequence())
                .put("digest", HexFormat.of().toHexDigits(instance.getDigest()))
                .put("wins", instance.getWins())
                .put("duplicates", instance.getDuplicates())
                .put("leadMedianNanos", instance.getLeadMedianNanos())
                .put("leadP99Nanos", instance.getLeadP99Nanos())
                .put("state", instance.getState())
                .put("behindInputs", instance.getBehindInputs())
                .put("quarantines", instance.getQuarantines())
                .put("name", instance.getName())
                .put("processId", instance.getProcessId())
                .put("specificationVersion", instance.getSpecificationVersion());
        if (instance.hasStuck()) {
            node.set("stuck", MessageJson.of(instance.getStuck()));
        }
        if (instance.hasLastFallback()) {
            node.set("lastFallback", MessageJson.of(instance.getLastFallback()));
        }
        if (instance.hasCandidate()) {
            node.set("candidate", MessageJson.of(instance.getCandidate()));
        }
    }
}
