package io.dsfm.ratis.cli.group;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.ratis.cli.common.MessageJson;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Renders a {@link Dispute} as text or JSON. */
final class DisputeText {

    private static final Pattern PLAIN_WORD = Pattern.compile("[\\w@%+=:,./-]+");

    private DisputeText() {}

    static List<String> sides(Dispute dispute) {
        List<String> lines = new ArrayList<>();
        if (dispute.isOfStates()) {
            lines.add("the outputs agree, but the states differ by sequence " + dispute.sequence()
                    + "; 'dsfm replay --compare' finds the input");
            dispute.sides()
                    .forEach(side -> lines.add("  " + side.output() + " on " + String.join(", ", side.instances())));
            return lines;
        }
        lines.add("disputed input at sequence " + dispute.sequence() + ": " + orUnknown(dispute.input()));
        for (Dispute.Side side : dispute.sides()) {
            long differsAt = side.decision().getSequence();
            lines.add((side.isReleased() ? "  released: " : "  not released: ")
                    + orUnknown(side.output())
                    + (differsAt > dispute.sequence() ? " (differs by sequence " + differsAt + ")" : ""));
            lines.add("    computed by "
                    + (side.instances().isEmpty() ? "no running instance" : String.join(", ", side.instances())));
        }
        if (dispute.isVariantSplit()) {
            lines.add(
                    "warning: one variant has different outputs. If it is not deterministic, no replay reproduces them:"
                            + " after a restart, or a choice of an unreleased output, the group stays halted until you fix the variant");
        }
        return lines;
    }

    /** Lists at most {@code limit} results under the heading, or nothing if the disputed output is not released. */
    static List<String> results(Dispute dispute, String heading, int limit) {
        long count = dispute.releasedSequence() - dispute.firstInDoubt() + 1;
        if (count <= 0 || dispute.isOfStates()) {
            return List.of();
        }
        List<String> lines = new ArrayList<>();
        lines.add(heading + ": sequences " + dispute.firstInDoubt() + " to " + dispute.releasedSequence());
        if (dispute.firstInDoubt() < dispute.sequence()) {
            lines.add("  the first difference may be anywhere from sequence " + dispute.firstInDoubt() + " to "
                    + dispute.sequence());
        }
        dispute.results().stream()
                .limit(limit)
                .forEach(result -> lines.add("  " + result.getSequence() + "  client " + result.getClientId() + "  "
                        + orUnknown(result.getInput()) + " -> " + result.getOutput()));
        int known = dispute.results().size();
        if (known > limit) {
            lines.add("  and " + (known - limit) + " more, which --json lists");
        }
        if (known < count) {
            lines.add("  not available from the nodes that answer: results=" + (count - known));
        }
        return lines;
    }

    /** Returns the command for each side. {@code arguments} are those of the command that shows the dispute. */
    static List<String> commands(Dispute dispute, List<String> arguments) {
        String command = arguments.stream()
                .map(DisputeText::quote)
                .collect(Collectors.joining(" ", "  dsfm ", " --continue-from "));
        List<String> lines = new ArrayList<>();
        for (Dispute.Side side : dispute.sides()) {
            if (side.instances().isEmpty()) {
                lines.add("to keep the released results, first start a node with the variant that computed them");
                continue;
            }
            String name = side.instances().get(0);
            boolean revokes = dispute.revokedBy(side) > 0;
            lines.add("to continue from " + name + (revokes ? ", and REVOKE these results:" : ", and revoke nothing:"));
            lines.add(command + quote(name) + (revokes ? " --accept-loss" : ""));
        }
        return lines;
    }

    static String json(String problem, @Nullable Dispute dispute) {
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("disputed", dispute != null)
                .put("problem", problem);
        if (dispute != null) {
            json.put("sequence", dispute.sequence())
                    .put("firstInDoubt", dispute.firstInDoubt())
                    .put("input", dispute.input())
                    .put("releasedSequence", dispute.releasedSequence());
            ArrayNode sides = json.putArray("outputs");
            for (Dispute.Side side : dispute.sides()) {
                ArrayNode instances = sides.addObject()
                        .put("output", side.output())
                        .put("released", side.isReleased())
                        .put("revokes", dispute.revokedBy(side))
                        .putArray("instances");
                side.instances().forEach(instances::add);
            }
            ArrayNode results = json.putArray("results");
            dispute.results()
                    .forEach(result -> results.add(MessageJson.of(result).remove(List.of("chainDigest"))));
        }
        return json.toPrettyString();
    }

    private static String quote(String word) {
        return PLAIN_WORD.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
    }

    private static String orUnknown(String text) {
        return text.isEmpty() ? "(unknown)" : text;
    }
}
