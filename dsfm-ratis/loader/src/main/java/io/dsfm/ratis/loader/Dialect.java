package io.dsfm.ratis.loader;

import java.util.Locale;

/** How a file writes the separators, line breaks and quotation marks that are part of a value. */
enum Dialect {
    /** RFC 4180: such a cell is quoted. */
    CSV,
    /** PostgreSQL's text format: backslash escapes, {@code \N} for null, and no quoting. */
    COPY,
    /** Neither quoting nor escapes. JSON Lines has only those of JSON. */
    PLAIN,
    /** A table as {@code psql} prints it: like {@link #PLAIN}, with a rule below the header or a count of rows at the end. */
    PSQL;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
