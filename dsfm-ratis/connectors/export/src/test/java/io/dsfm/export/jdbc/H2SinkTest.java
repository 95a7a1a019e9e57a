package io.dsfm.export.jdbc;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;

final class H2SinkTest extends JdbcSinkContract {

    @Override
    Connection connect() throws SQLException {
        return DriverManager.getConnection("jdbc:h2:mem:export;DB_CLOSE_DELAY=-1");
    }
}
