package io.dsfm.ratis.stored.archive;

import io.dsfm.ratis.core.DecisionKind;
import io.dsfm.ratis.core.Input;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An object whose key repeats a decision in the log. Chunks never change, so a reader must know the later choices before it picks
 * a snapshot or passes on a checkpoint.
 */
public record ArchivedDecision(long index, Input.Decision decision) {

    static final String FOLDER = "decisions/";
    private static final String KINDS =
            Stream.of(DecisionKind.values()).map(Enum::name).collect(Collectors.joining("|"));
    private static final Pattern KEY =
            Pattern.compile("decisions/(\\d{16})-(" + KINDS + ")-(\\d{1,18})-([0-9a-f]{16})");

    static Stream<ArchivedDecision> parse(String key) {
        return Stream.of(KEY.matcher(key))
                .filter(Matcher::matches)
                .map(parts -> new ArchivedDecision(
                        Long.parseLong(parts.group(1)),
                        new Input.Decision(
                                DecisionKind.valueOf(parts.group(2)),
                                Long.parseLong(parts.group(3)),
                                HexFormat.fromHexDigitsToLong(parts.group(4)))));
    }

    public String key() {
        return FOLDER + Archive.sortable(index) + "-" + decision.kind() + "-" + decision.sequence() + "-"
                + HexFormat.of().toHexDigits(decision.digest());
    }
}
