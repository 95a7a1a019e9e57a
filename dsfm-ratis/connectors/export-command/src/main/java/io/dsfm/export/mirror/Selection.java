package io.dsfm.export.mirror;

import java.util.HashSet;
import java.util.List;

/**
 * The tables to mirror, and the fields to leave out. Its methods throw {@link IllegalArgumentException} for a mistake.
 *
 * @param excluded each {@code TABLE.FIELD}, followed by a question mark if the active version need not have the field
 */
public record Selection(List<String> tables, List<String> excluded) {

    private static final String OPTIONAL = "?";

    /** Checks what needs no schema. The order of the tables does not matter. */
    public Selection {
        if (tables.isEmpty() || tables.contains("") || new HashSet<>(tables).size() < tables.size()) {
            throw new IllegalArgumentException(
                    "--tables: found " + tables + "; accepted: different table names, separated by commas");
        }
        tables = tables.stream().sorted().toList();
        excluded = List.copyOf(excluded);
        for (String entry : excluded) {
            if (!entry.matches(".+\\.\\w+\\??") || !tables.contains(tableOf(entry))) {
                throw new IllegalArgumentException("--exclude: found '" + entry
                        + "'; accepted: TABLE.FIELD or TABLE.FIELD?, for one of the tables " + tables);
            }
        }
    }

    /** Returns the fields to mirror. A misspelled or renamed field is an error, since its values would be mirrored. */
    List<String> keep(String table, List<String> fields) {
        HashSet<String> left = new HashSet<>();
        for (String entry : excluded) {
            if (!tableOf(entry).equals(table)) {
                continue;
            }
            String field = entry.substring(table.length() + 1).replace(OPTIONAL, "");
            if (!fields.contains(field) && !entry.endsWith(OPTIONAL)) {
                throw new IllegalArgumentException(
                        "--exclude: the active version has no field " + entry + "; accepted: " + fields + ", or '"
                                + entry + OPTIONAL + "' for a field that only other versions have");
            }
            left.add(field);
        }
        return fields.stream().filter(field -> !left.contains(field)).toList();
    }

    /** A table's name may contain dots. */
    private static String tableOf(String entry) {
        return entry.substring(0, entry.lastIndexOf('.'));
    }
}
