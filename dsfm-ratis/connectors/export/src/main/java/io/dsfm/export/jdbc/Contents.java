package io.dsfm.export.jdbc;

import io.dsfm.export.SinkException;
import io.dsfm.ratis.stream.StreamResult;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * What a {@link JdbcSink} stores besides its position. {@code lastEvent} is the sequence of the last result with events
 * that this export has committed, or 0.
 */
interface Contents {

    /** Creates or checks tables on a new connection, in transactions of its own, before another exporter is fenced. */
    default void prepare(Session session, long lastEvent) throws SQLException, SinkException {}

    /** Checks the tables against the position, while no other exporter can write. */
    default void verify(long lastEvent) throws SQLException, SinkException {}

    /** Whether exports of several groups may write here, each under its own name. */
    default boolean acceptsSeveralGroups() {
        return true;
    }

    /** Whether the rows may depend on results before the export's start, as those from a dump do. */
    default boolean mayBeSeeded() {
        return false;
    }

    /** Writes at least one result, in the position's transaction. */
    void write(Connection connection, List<StreamResult> results, long lastEvent) throws SQLException, SinkException;
}
