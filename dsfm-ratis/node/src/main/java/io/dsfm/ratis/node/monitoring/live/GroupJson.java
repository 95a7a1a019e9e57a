package io.dsfm.ratis.node.monitoring.live;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.network.access.StatusFilter;
import io.dsfm.ratis.proto.InstanceStatus;
import io.dsfm.ratis.proto.ReleaseTimes;
import io.dsfm.ratis.proto.Status;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the status of a group as JSON for the live page's script.
 *
 * <p>Threading: stateless.
 */
final class GroupJson {

    private static final JsonFactory JSON = new JsonFactory();

    private GroupJson() {}

    /**
     * Returns a server-sent event whose data is one line of JSON.
     *
     * @param results null if the page must not show the application's data, which a status can also contain
     */
    static byte[] event(
            NodeConfig config,
            List<NodePoller> nodes,
            Status self,
            List<MethodTimes> methods,
            @Nullable List<ResultLine> results) {
        ByteArrayOutputStream event = new ByteArrayOutputStream(4_096);
        event.writeBytes("data: ".getBytes(UTF_8));
        try (JsonGenerator json = JSON.createGenerator(event)) {
            json.writeStartObject();
            json.writeStringField("group", config.group());
            json.writeStringField("application", config.application());
            json.writeStringField("node", config.node());
            json.writeArrayFieldStart("nodes");
            for (NodePoller node : nodes) {
                boolean isSelf = node.member().node().equals(config.node());
                NodePoller.Answer answer = isSelf ? new NodePoller.Answer(self, "") : node.answer();
                writeNode(json, config, node.member(), answer, results == null ? Set.of() : Set.of(Right.INSPECT));
            }
            json.writeEndArray();
            if (!methods.isEmpty()) {
                writeMethods(json, methods);
            }
            if (results != null) {
                writeResults(json, results);
            }
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot encode the group's status", e);
        }
        event.writeBytes("\n\n".getBytes(UTF_8));
        return event.toByteArray();
    }

    private static void writeMethods(JsonGenerator json, List<MethodTimes> methods) throws IOException {
        writeNumbers(json, "methodBounds", methods.get(0).times().boundsNanos());
        json.writeArrayFieldStart("methods");
        for (MethodTimes method : methods) {
            json.writeStartObject();
            json.writeNumberField("instance", method.instance());
            json.writeStringField("call", method.call());
            json.writeStringField("method", method.method());
            writeNumbers(json, "counts", method.times().counts());
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static void writeResults(JsonGenerator json, List<ResultLine> results) throws IOException {
        json.writeArrayFieldStart("results");
        for (ResultLine result : results) {
            json.writeStartObject();
            json.writeNumberField("sequence", result.sequence());
            json.writeStringField("input", result.input());
            json.writeStringField("output", result.output());
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static void writeNode(
            JsonGenerator json,
            NodeConfig config,
            NodeConfig.Member member,
            NodePoller.Answer answer,
            Set<Right> rights)
            throws IOException {
        HostPort http = member.httpAddress();
        json.writeStartObject();
        json.writeStringField("node", member.node());
        json.writeStringField("page", http == null ? "" : LivePage.address(config, http));
        json.writeStringField("address", member.clientAddress().toString());
        if (answer.status() == null) {
            json.writeStringField("reason", answer.reason());
            json.writeBooleanField("pending", answer.reason().isEmpty());
        } else {
            writeStatus(json, StatusFilter.apply(answer.status(), rights));
        }
        json.writeEndObject();
    }

    private static void writeStatus(JsonGenerator json, Status status) throws IOException {
        json.writeStringField("role", status.getRole().toLowerCase(Locale.ROOT));
        json.writeBooleanField("ready", status.getLeaderReady());
        json.writeNumberField("term", status.getTerm());
        json.writeNumberField("appended", status.getLastLogIndex());
        json.writeNumberField("executed", status.getAppliedIndex());
        json.writeNumberField("committed", status.getCommitIndex());
        json.writeNumberField("released", status.getReleasedIndex());
        json.writeNumberField("sequence", status.getReleasedSequence());
        json.writeNumberField("sessions", status.getSessions());
        json.writeNumberField("clients", status.getConnections());
        json.writeNumberField("uptime", status.getUptimeMillis());
        json.writeBooleanField("halted", status.getHalted());
        json.writeNumberField("differences", status.getDivergences());
        json.writeStringField("difference", status.getLastDivergence());
        json.writeStringField("input", status.getLastDivergenceInput());
        json.writeStringField("outputs", status.getLastDivergenceOutputs());

        json.writeArrayFieldStart("troubles");
        if (status.hasReady() && !status.getReady()) {
            json.writeString("not ready: " + status.getReadyReason());
        }
        for (String warning : status.getWarningsList()) {
            json.writeString(warning);
        }
        if (!status.getSnapshotTrouble().isEmpty()) {
            json.writeString("snapshots: " + status.getSnapshotTrouble());
        }
        json.writeEndArray();

        json.writeArrayFieldStart("times");
        for (ReleaseTimes times : status.getReleaseTimesList()) {
            json.writeStartObject();
            json.writeStringField("level", times.getRelease().name().toLowerCase(Locale.ROOT));
            writeNumbers(json, "bounds", times.getBoundsNanosList());
            writeNumbers(json, "counts", times.getCountsList());
            json.writeEndObject();
        }
        json.writeEndArray();

        json.writeArrayFieldStart("instances");
        for (InstanceStatus instance : status.getInstancesList()) {
            writeInstance(json, instance);
        }
        json.writeEndArray();
    }

    private static void writeInstance(JsonGenerator json, InstanceStatus instance) throws IOException {
        json.writeStartObject();
        json.writeStringField("variant", instance.getName().isEmpty() ? instance.getVariant() : instance.getName());
        json.writeStringField("state", instance.getState());
        json.writeNumberField("sequence", instance.getSequence());
        json.writeNumberField("behind", instance.getBehindInputs());
        json.writeNumberField("first", instance.getWins());
        json.writeNumberField("later", instance.getDuplicates());
        json.writeNumberField("lead", instance.getLeadMedianNanos());
        json.writeNumberField("quarantines", instance.getQuarantines());
        json.writeEndObject();
    }

    private static void writeNumbers(JsonGenerator json, String name, List<Long> values) throws IOException {
        writeNumbers(json, name, values.stream().mapToLong(Long::longValue).toArray());
    }

    private static void writeNumbers(JsonGenerator json, String name, long[] values) throws IOException {
        json.writeFieldName(name);
        json.writeArray(values, 0, values.length);
    }
}
