package io.dsfm.export.mirror;

import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The tables to mirror, and the fields to leave out. An exclusion covers every name that the field has had. A group's
 * catalog has these names, but a restored group or a shard on an earlier version lacks the later ones. So the aliases are
 * shared between the shards, and stored with the position.
 *
 * <p>Threading: thread-safe.
 *
 * <p>Failure: {@link IllegalArgumentException} for a mistake.
 */
public final class Selection {

    private static final String OPTIONAL = "?";

    private final List<String> tables;
    private final List<String> excluded;

    /** Each {@code TABLE.NAME=OTHER_NAME}, for the excluded fields that were renamed. */
    private final Set<String> aliases = new TreeSet<>();

    /**
     * Checks what needs no schema. The order of the tables does not matter.
     *
     * @param excluded each {@code TABLE.FIELD}, followed by a question mark if the active version need not have the field
     */
    public Selection(List<String> tables, List<String> excluded) {
        if (tables.isEmpty() || tables.contains("") || new HashSet<>(tables).size() < tables.size()) {
            throw new IllegalArgumentException(
                    "--tables: found " + tables + "; accepted: different table names, separated by commas");
        }
        this.tables = tables.stream().sorted().toList();
        this.excluded = List.copyOf(excluded);
        for (String entry : excluded) {
            if (!entry.matches(".+\\.\\w+\\??") || !tables.contains(tableOf(entry))) {
                throw new IllegalArgumentException("--exclude: found '" + entry
                        + "'; accepted: TABLE.FIELD or TABLE.FIELD?, for one of the tables " + this.tables
                        + "; for a nested field, exclude the row's field that contains it");
            }
        }
    }

    List<String> tables() {
        return tables;
    }

    /** Returns the known aliases, one per line. */
    synchronized String aliases() {
        return String.join("\n", aliases);
    }

    /** Adds what {@link #aliases} has returned, also in another process. */
    synchronized void addAliases(String lines) {
        lines.lines().forEach(aliases::add);
    }

    /**
     * Returns the fields to mirror. A misspelled field is an error, since its values would be mirrored.
     *
     * @param fields those of the active version
     * @param history for each field number, its names in all versions that the group has run
     * @param isReserved whether the active version reserves a name
     */
    synchronized List<String> keep(
            String table, List<String> fields, List<List<String>> history, Predicate<String> isReserved) {
        Set<String> left = new HashSet<>();
        for (String entry : excluded) {
            if (!tableOf(entry).equals(table)) {
                continue;
            }
            Set<String> names =
                    namesOf(table, entry.substring(table.length() + 1).replace(OPTIONAL, ""), history);
            boolean isUnknown = history.stream().allMatch(known -> Collections.disjoint(known, names));
            if (isUnknown && names.stream().anyMatch(isReserved)) {
                throw new IllegalArgumentException("--exclude: the active version reserves the name in " + entry
                        + ", but the group never had that field, so it may have been renamed; accepted: its new name among "
                        + fields + ", or no entry if it was removed");
            }
            if (Collections.disjoint(fields, names) && !entry.endsWith(OPTIONAL)) {
                throw new IllegalArgumentException(
                        "--exclude: the active version has no field " + entry + "; accepted: " + fields + ", or '"
                                + entry + OPTIONAL + "' for a field that only other versions have");
            }
            left.addAll(names);
        }
        return fields.stream().filter(field -> !left.contains(field)).toList();
    }

    /** Returns all names of a field, and remembers them. A name may have passed to another number, and changed there. */
    private Set<String> namesOf(String table, String field, List<List<String>> history) {
        Set<String> names = new HashSet<>(Set.of(field));
        int count;
        do {
            count = names.size();
            for (String name : List.copyOf(names)) {
                history.stream().filter(known -> known.contains(name)).forEach(names::addAll);
                String prefix = alias(table, name, "");
                aliases.stream()
                        .filter(alias -> alias.startsWith(prefix))
                        .forEach(alias -> names.add(alias.substring(prefix.length())));
            }
        } while (names.size() > count);
        for (String name : names) {
            if (!name.equals(field)) {
                aliases.add(alias(table, field, name));
                aliases.add(alias(table, name, field));
            }
        }
        return names;
    }

    private static String alias(String table, String name, String other) {
        return table + "." + name + "=" + other;
    }

    /** A table's name may contain dots. */
    private static String tableOf(String entry) {
        return entry.substring(0, entry.lastIndexOf('.'));
    }
}
