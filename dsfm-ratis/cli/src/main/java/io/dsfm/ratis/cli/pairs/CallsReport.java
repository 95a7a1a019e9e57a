package io.dsfm.ratis.cli.pairs;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.ratis.cli.common.OutputJson;
import io.dsfm.ratis.cli.common.TextTable;
import io.dsfm.ratis.proto.Calls.Pair;
import io.dsfm.ratis.stream.StreamResult;
import io.dsfm.statemachine.TextFormat;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/** The output of {@code dsfm calls}: text, or one JSON object per line, whose {@code type} says what it describes. */
record CallsReport(Consumer<String> out, boolean isJson) {

    void pairs(List<GroupPair> pairs) {
        TextTable table = new TextTable("group", "peer", "state", ">sent", ">pending", "oldest", ">unresolved");
        for (GroupPair both : pairs) {
            for (Direction direction : both.directions()) {
                Pair pair = direction.pair();
                long sent = pair.getSentList().stream()
                        .mapToLong(Pair.Sent::getSentThrough)
                        .sum();
                Instant oldest = pair.getPendingCalls() == 0 ? null : Instant.ofEpochSecond(0, pair.getOldestNanos());
                table.add(
                        direction.sender().name(),
                        direction.peer(),
                        lowerCase(direction.state()),
                        sent,
                        pair.getPendingCalls(),
                        oldest == null ? "-" : oldest.truncatedTo(ChronoUnit.SECONDS),
                        pair.getUnresolvedCalls());
                json(object("pair", direction)
                        .put("state", lowerCase(direction.state()))
                        .put("reason", pair.getStopped())
                        .put("sent", sent)
                        .put("pending", pair.getPendingCalls())
                        .put("pendingBytes", pair.getPendingBytes())
                        .put("oldest", oldest == null ? null : oldest.toString())
                        .put("unresolved", pair.getUnresolvedCalls()));
            }
        }
        (pairs.isEmpty() ? List.of("No calls between groups.") : table.lines()).forEach(this::note);
    }

    void stopped(GroupPair pair) {
        note("");
        note("The calls between " + pair.near().name() + " and " + pair.peer() + " are stopped.");
        for (Direction direction : pair.directions()) {
            if (direction.state() == Direction.State.STOPPED) {
                note("  " + direction.sender().name() + ": " + direction.pair().getStopped());
            }
        }
    }

    void gap(Direction direction, Gap gap) {
        String sender = direction.sender().name();
        String receiver = direction.peer();
        String meaning = switch (gap.kind()) {
            case LOST_BY_SENDER ->
                "Lost by the sender: " + receiver + " has executed these, but " + sender + " no longer knows them";
            case LOST_BY_RECEIVER ->
                "Lost by the receiver: " + sender + " has their outcomes, but " + receiver
                        + " no longer has their effects";
            case REPEATED ->
                "Repeated: " + sender + " will deliver these again, and " + receiver + " will not execute them again";
        };
        note(meaning + ": calls=" + gap.size() + ", stream=" + HexFormat.of().toHexDigits(gap.stream())
                + (gap.isOld() ? "; an earlier --continue may have listed them" : ""));
    }

    void call(Direction direction, Gap gap, PastCall call, TextFormat format) {
        if (isJson) {
            json(withCall(object("call", direction, gap), call, format));
        } else {
            note("  " + call.number() + "  " + describe(call, format));
        }
    }

    void range(Direction direction, Gap gap, long first, long last) {
        note("  " + first + (first == last ? "" : " to " + last) + "  no longer retained");
        json(object("range", direction, gap).put("first", first).put("last", last));
    }

    void continued(GroupPair pair) {
        note("Continued the calls between " + pair.near().name() + " and " + pair.peer() + ".");
        json(object("continued", pair.directions().get(0)));
    }

    void unresolved(Direction direction, List<UnresolvedCall> calls, TextFormat format) {
        note("");
        note("Unresolved calls from " + direction.sender().name() + " to " + direction.peer() + ":");
        for (UnresolvedCall call : calls) {
            note("  " + call.id() + "  " + describe(call.call(), format)
                    + (call.hasHandlerFailed() ? "  (the reply handler failed)" : ""));
            json(withCall(object("unresolved", direction), call.call(), format)
                    .put("id", call.id())
                    .put("handlerFailed", call.hasHandlerFailed()));
        }
    }

    void resolved(UnresolvedCall call, boolean isDropped) {
        note((isDropped ? "Dropped " : "Resolved ") + call.id() + ".");
        json(object(isDropped ? "dropped" : "resolved", call.direction()).put("id", call.id()));
    }

    /** A line for people, which JSON leaves out. */
    void note(String line) {
        if (!isJson) {
            out.accept(line);
        }
    }

    private void json(ObjectNode line) {
        if (isJson) {
            out.accept(line.toString());
        }
    }

    private static String describe(PastCall call, TextFormat format) {
        String time = call.result() == null ? "" : time(call.result()).truncatedTo(ChronoUnit.MILLIS) + "  ";
        String request = call.request() == null
                ? call.method() + " (request no longer in the log)"
                : format.formatInput(ByteBuffer.wrap(ServiceBytes.envelope(call.method(), call.request())));
        String outcome = call.outcome() == null
                ? "outcome unknown"
                : format.formatReply(ByteBuffer.wrap(ServiceBytes.reply(call.method(), call.outcome())));
        return time + request + " -> " + outcome;
    }

    private static ObjectNode withCall(ObjectNode node, PastCall call, TextFormat format) {
        node.put("number", call.number()).put("method", call.method());
        if (call.result() != null) {
            node.put("sequence", call.result().sequence())
                    .put("time", time(call.result()).toString());
        }
        OutputJson output = new OutputJson(format);
        if (call.request() != null) {
            output.putRequest(node, ServiceBytes.envelope(call.method(), call.request()));
        }
        if (call.outcome() != null) {
            output.putReply(node, ServiceBytes.reply(call.method(), call.outcome()));
        }
        return node;
    }

    private static ObjectNode object(String type, Direction direction, Gap gap) {
        return object(type, direction)
                .put("kind", lowerCase(gap.kind()))
                .put("stream", HexFormat.of().toHexDigits(gap.stream()))
                .put("maybeListedBefore", gap.isOld());
    }

    private static ObjectNode object(String type, Direction direction) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("type", type)
                .put("from", direction.sender().name())
                .put("to", direction.peer());
    }

    private static Instant time(StreamResult result) {
        return Instant.ofEpochSecond(0, result.timestampNanos());
    }

    private static String lowerCase(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
