package io.dsfm.export.jdbc;

import java.sql.Connection;
import java.sql.SQLException;

/** The databases that need more than standard SQL, with their column types. */
enum Dialect {
    /** Uses {@code json}, because {@code jsonb} rejects NUL characters and unpaired surrogates. */
    POSTGRESQL("timestamptz", "text", "json"),
    /** Has no type for times, so they are stored as ISO 8601 text. */
    SQLITE("TEXT", "TEXT", "TEXT"),
    STANDARD("TIMESTAMP WITH TIME ZONE", "VARCHAR(1000)", "CLOB");

    final String timeType;
    final String nameType;
    final String jsonType;

    Dialect(String timeType, String nameType, String jsonType) {
        this.timeType = timeType;
        this.nameType = nameType;
        this.jsonType = jsonType;
    }

    static Dialect of(Connection connection) throws SQLException {
        return switch (connection.getMetaData().getDatabaseProductName()) {
            case "PostgreSQL" -> POSTGRESQL;
            case "SQLite" -> SQLITE;
            default -> STANDARD;
        };
    }
}
