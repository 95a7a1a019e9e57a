package io.dsfm.export.jdbc;

import static java.util.stream.Collectors.joining;

import io.dsfm.export.SinkException;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A table on one connection. Names are folded as the database folds unquoted names, and then quoted, so that a reserved
 * word works too.
 */
final class Table {

    /** PostgreSQL would silently truncate a longer name. */
    static final int NAME_CHARS_MAX = 63;

    private static final Pattern COLUMN = Pattern.compile("\\{(\\w+)}");

    final Session session;
    final String name;
    private final String quote;
    private final boolean isUpperCase;
    private final boolean isLowerCase;

    Table(Session session, String name) throws SQLException {
        this.session = session;
        this.name = name;
        DatabaseMetaData metadata = session.connection.getMetaData();
        this.quote = metadata.getIdentifierQuoteString().strip();
        this.isUpperCase = metadata.storesUpperCaseIdentifiers();
        this.isLowerCase = metadata.storesLowerCaseIdentifiers();
    }

    /** Returns the name if it is {@code table} or {@code schema.table}, and otherwise throws. */
    static String requireName(String name, int charsMax) {
        if (!name.matches("([A-Za-z_]\\w{0," + (NAME_CHARS_MAX - 1) + "}\\.)?[A-Za-z_]\\w{0," + (charsMax - 1) + "}")) {
            throw new IllegalArgumentException("invalid table name: found '" + name
                    + "'; accepted: TABLE or SCHEMA.TABLE, with up to " + charsMax
                    + " ASCII letters, digits and underscores, and no leading digit");
        }
        return name;
    }

    /** Replaces {@code {table}} with the table's name, and quotes every other name in braces. */
    private String sql(String template) {
        return COLUMN.matcher(template)
                .replaceAll(match -> match.group(1).equals("table")
                        ? Stream.of(name.split("\\.", -1)).map(this::quoted).collect(joining("."))
                        : quoted(match.group(1)));
    }

    String quotedName() {
        return sql("{table}");
    }

    private String quoted(String identifier) {
        String folded = identifier;
        if (isUpperCase) {
            folded = identifier.toUpperCase(Locale.ROOT);
        } else if (isLowerCase) {
            folded = identifier.toLowerCase(Locale.ROOT);
        }
        return quote + folded + quote;
    }

    /** Prepares a statement and binds its first parameters, which must not be null. */
    PreparedStatement prepare(String template, Object... parameters) throws SQLException {
        PreparedStatement statement = session.connection.prepareStatement(sql(template));
        for (int i = 0; i < parameters.length; i++) {
            statement.setObject(i + 1, parameters[i]);
        }
        return statement;
    }

    /** Runs a statement in the current transaction. */
    boolean run(String template, Object... parameters) throws SQLException {
        try (PreparedStatement statement = prepare(template, parameters)) {
            return statement.execute();
        }
    }

    /** Runs a statement in a transaction of its own. */
    void execute(String template) throws SQLException, SinkException {
        session.transact(() -> session.execute(sql(template)));
    }

    /** Returns each column's type by its lower-case name, or null if the table is missing. Uses its own transaction. */
    @Nullable
    Map<String, String> columns() throws SQLException, SinkException {
        try {
            return session.transact(this::selectColumns);
        } catch (SQLException e) {
            if (SqlErrors.isMissingTable(e)) {
                return null;
            }
            throw e;
        }
    }

    private Map<String, String> selectColumns() throws SQLException {
        try (Statement statement = session.connection.createStatement();
                ResultSet rows = statement.executeQuery(sql("SELECT * FROM {table} WHERE 1 = 0"))) {
            ResultSetMetaData columns = rows.getMetaData();
            Map<String, String> types = new LinkedHashMap<>();
            for (int i = 1; i <= columns.getColumnCount(); i++) {
                types.put(columns.getColumnName(i).toLowerCase(Locale.ROOT), columns.getColumnTypeName(i));
            }
            return types;
        }
    }

    /** Creates the table if it is missing, checks that it has these columns, and returns its {@link #columns}. */
    Map<String, String> require(String definition, List<String> names) throws SQLException, SinkException {
        Map<String, String> found = columns();
        if (found == null) {
            try {
                execute("CREATE TABLE {table} (" + definition + ")");
            } catch (SQLException e) {
                if (columns() == null) { // otherwise another exporter was faster
                    throw e;
                }
            }
            found = columns();
        }
        return requireColumns(found == null ? Map.of() : found, names);
    }

    /** Returns the names of the table or its partitions, as far as a crash of PostgreSQL empties them. */
    List<String> unloggedParts() throws SQLException, SinkException {
        return parts("u");
    }

    /** Whether the table exists, and a crash of PostgreSQL empties all of it. */
    boolean isUnlogged() throws SQLException, SinkException {
        return !unloggedParts().isEmpty() && parts("p").isEmpty();
    }

    private List<String> parts(String persistence) throws SQLException, SinkException {
        if (session.dialect != Dialect.POSTGRESQL) {
            return List.of();
        }
        String query = "WITH RECURSIVE parts (id) AS (SELECT to_regclass(?)::oid"
                + " UNION SELECT inhrelid FROM pg_inherits JOIN parts ON inhparent = id)"
                + " SELECT id::regclass::text FROM parts JOIN pg_class c ON c.oid = id WHERE relpersistence::text = ? AND relkind = 'r'";
        return session.transact(() -> {
            List<String> names = new ArrayList<>();
            try (PreparedStatement select = prepare(query, quotedName(), persistence);
                    ResultSet row = select.executeQuery()) {
                while (row.next()) {
                    names.add(row.getString(1));
                }
            }
            return names;
        });
    }

    Map<String, String> requireColumns(Map<String, String> found, List<String> names) throws SinkException {
        if (!found.keySet().containsAll(names)) {
            throw new SinkException(
                    SinkException.Kind.PERMANENT,
                    "the table has other columns: table=" + name + ", found " + found.keySet() + "; accepted: " + names
                            + "; choose another table, which the exporter creates");
        }
        return found;
    }
}
