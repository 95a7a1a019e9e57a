package io.dsfm.ratis.loader;

import java.io.IOException;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Finds out whether JSON Lines went through PostgreSQL's {@code COPY}, which doubles every backslash. */
final class JsonDialectDetector {
    /** The start of a dump's line or of a rejected one. */
    private static final Pattern OWN = Pattern.compile("\\{(\"key\": .*, \"row\": |\"#line\":)");

    /** The start of {@code row_to_json}'s output, which has no spaces. */
    private static final Pattern COMPACT = Pattern.compile("\\{\"[^\"]*\":\\S");

    private JsonDialectDetector() {}

    /** Returns {@code COPY} or {@code PLAIN}, or refuses a file that may be either. */
    static Dialect detect(RowFile.Source source, Consumer<String> notices) throws IOException {
        // The first line that is valid JSON both with and without unescaping.
        Cell first = null;
        boolean needsUnescaping = false;
        boolean isCompact = false;
        try (Lines lines = new Lines(source.open(), Dialect.COPY)) {
            for (String line = lines.next(); line != null; line = lines.next()) {
                if (line.indexOf('\\') < 0) {
                    continue;
                }
                boolean isValid = JsonTree.tryParse(line) != null;
                boolean isValidUnescaped = line.replace("\\\\", "").indexOf('\\') < 0
                        && JsonTree.tryParse(line.replace("\\\\", "\\")) != null;
                if (!isValid) {
                    needsUnescaping |= isValidUnescaped;
                    continue;
                }
                // One line that COPY cannot have written decides for the whole file.
                boolean mayBeFromCopy = isValidUnescaped
                        && line.startsWith("{")
                        && !OWN.matcher(line).lookingAt();
                if (!mayBeFromCopy) {
                    return Dialect.PLAIN;
                }
                if (first == null) {
                    int excerptStart = Math.max(0, line.indexOf('\\') - Cell.CONTEXT_CHARS);
                    first = new Cell(lines.number(), "", line.substring(excerptStart));
                    isCompact = COMPACT.matcher(line).lookingAt();
                }
            }
        }
        if (first != null && !needsUnescaping) {
            String doubt = "PostgreSQL's COPY may have doubled the backslashes; if so, use --dialect copy,"
                    + " and otherwise --dialect plain";
            if (isCompact) {
                throw first.refusal(doubt);
            }
            notices.accept(first.warning(doubt));
        }
        return needsUnescaping ? Dialect.COPY : Dialect.PLAIN;
    }
}
