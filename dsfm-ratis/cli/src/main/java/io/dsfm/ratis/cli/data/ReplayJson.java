package io.dsfm.ratis.cli.data;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.ratis.application.version.OutputParts;
import io.dsfm.ratis.cli.common.OutputJson;
import io.dsfm.ratis.stored.replay.Difference;
import io.dsfm.ratis.stored.replay.DigestPoint;
import io.dsfm.ratis.stored.replay.ReplayEnd;
import io.dsfm.ratis.stored.replay.ReplayListener;
import io.dsfm.ratis.stored.replay.ReplayStart;
import io.dsfm.ratis.stored.replay.ReplayedInput;
import io.dsfm.statemachine.TextFormat;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Locale;

/**
 * Prints a replay as JSON lines. Each object has one key that gives its type: {@code start}, any number of
 * {@code digest}, {@code difference} if there is one, and {@code end}. Digests and bytes are hex strings.
 */
record ReplayJson(PrintWriter out, PrintWriter err, TextFormat format) implements ReplayListener {
    private static final HexFormat HEX = HexFormat.of();
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    @Override
    public void onNote(String note) {
        err.println("note: " + note);
    }

    @Override
    public void onStart(ReplayStart start) {
        ObjectNode node = NODES.objectNode().put("sequence", start.sequence()).put("index", start.index());
        node.put("digest", HEX.toHexDigits(start.digest()));
        var snapshot = start.snapshot();
        node.put("snapshot", snapshot == null ? null : snapshot.file().toString());
        node.put("lastIndex", start.survey().lastIndex())
                .put("settledSequence", start.settledSequence())
                .put("torn", start.survey().torn());
        write("start", node);
    }

    @Override
    public void onDigest(DigestPoint point) {
        write("digest", point(point));
    }

    @Override
    public void onEnd(ReplayEnd end) {
        end.difference().ifPresent(difference -> write("difference", difference(difference)));
        ObjectNode node = point(end.last());
        node.put("executed", end.executed())
                .put("settledSequence", end.settledSequence())
                .put("checkpoints", end.checkpoints())
                .put("equal", end.difference().isEmpty());
        write("end", node);
    }

    private static ObjectNode point(DigestPoint point) {
        return NODES.objectNode()
                .put("sequence", point.sequence())
                .put("index", point.index())
                .put("timestampNanos", point.timestampNanos())
                .put("digest", HEX.toHexDigits(point.digest()));
    }

    private ObjectNode difference(Difference difference) {
        ObjectNode node = NODES.objectNode().put("sequence", difference.sequence());
        if (difference instanceof Difference.FromReleased released) {
            return node.put("what", "released")
                    .put("agreedSequence", released.agreedSequence())
                    .put("variant", released.variant())
                    .put("outputsDigest", HEX.toHexDigits(released.digest()))
                    .put("releasedDigest", HEX.toHexDigits(released.releasedDigest()));
        }
        if (difference instanceof Difference.FromAgreedState agreed) {
            return node.put("what", "agreed-state")
                    .put("variant", agreed.variant())
                    .put("agreedDigest", HEX.toHexDigits(agreed.agreedDigest()));
        }
        Difference.BetweenVariants between = (Difference.BetweenVariants) difference;
        node.put("index", between.index()).put("what", between.what().name().toLowerCase(Locale.ROOT));
        ReplayedInput input = between.input();
        if (input.bytes() == null) {
            node.put("timerId", input.number());
        } else {
            if (!input.caller().isEmpty()) {
                node.put("caller", input.caller());
            }
            node.put("clientId", input.clientId())
                    .put("requestNumber", input.number())
                    .put("input", format.formatInput(ByteBuffer.wrap(input.bytes())))
                    .put("inputHex", HEX.formatHex(input.bytes()));
        }
        node.putArray("variants").add(side(between.first())).add(side(between.second()));
        return node;
    }

    private ObjectNode side(Difference.Side side) {
        ObjectNode node = NODES.objectNode().put("variant", side.variant());
        if (side.thrown() != null) {
            return node.put("thrown", side.thrown());
        }
        node.put("digest", HEX.toHexDigits(side.digest()));
        if (side.output() != null) {
            new OutputJson(format).putOutput(node, OutputParts.read(side.output(), side.sentCalls()));
        }
        return node;
    }

    private void write(String what, ObjectNode node) {
        out.println(NODES.objectNode().set(what, node).toString());
    }
}
