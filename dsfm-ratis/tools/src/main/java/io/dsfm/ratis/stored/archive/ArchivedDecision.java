package io.dsfm.ratis.stored.archive;

import io.dsfm.ratis.core.base.log.DecisionKind;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.Skips;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An object whose key repeats a decision in the log. Chunks never change, so a reader must know the later choices before it picks
 * a snapshot or passes on a checkpoint. A chunk lacks the decision about one of its calls only if it was archived during
 * a halt, or a choice has revoked the call's checkpoint.
 */
public record ArchivedDecision(long index, Input.Decision decision) {

    static final String FOLDER = "decisions/";
    private static final String KINDS =
            Stream.of(DecisionKind.values()).map(Enum::name).collect(Collectors.joining("|"));
    private static final Pattern KEY = Pattern.compile(
            "decisions/(\\d{16})-(" + KINDS + ")-(\\d{1,18})-([0-9a-f]{16})(?:-(\\d{1,18})-(\\d{1,18})-(\\d{1,18}))?");

    static Stream<ArchivedDecision> parse(String key) {
        return Stream.of(KEY.matcher(key))
                .filter(Matcher::matches)
                .map(parts -> new ArchivedDecision(Long.parseLong(parts.group(1)), decision(parts)));
    }

    private static Input.Decision decision(Matcher parts) {
        DecisionKind kind = DecisionKind.valueOf(parts.group(2));
        long sequence = Long.parseLong(parts.group(3));
        if (parts.group(5) == null) {
            return new Input.Decision(kind, sequence, HexFormat.fromHexDigitsToLong(parts.group(4)));
        }
        return Input.Decision.of(new Skips.Skip(
                Long.parseLong(parts.group(5)),
                Long.parseLong(parts.group(6)),
                Long.parseLong(parts.group(7)),
                sequence,
                kind.effect()));
    }

    public String key() {
        Skips.Skip call = decision.skip();
        return FOLDER + Archive.sortable(index) + "-" + decision.kind() + "-" + decision.sequence() + "-"
                + HexFormat.of().toHexDigits(decision.digest())
                + (call == null ? "" : "-" + call.term() + "-" + call.index() + "-" + call.position());
    }
}
