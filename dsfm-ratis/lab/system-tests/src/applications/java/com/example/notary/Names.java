package com.example.notary;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;

/** H2 through {@code DriverManager}, which offers a driver only to callers that see the same driver class. */
final class Names {

    private Names() {}

    static String soundex(String name) throws SQLException, ClassNotFoundException {
        Class.forName("org.h2.Driver");
        try (Connection connection = DriverManager.getConnection("jdbc:h2:mem:");
                PreparedStatement select = connection.prepareStatement("SELECT SOUNDEX(?)")) {
            select.setString(1, name);
            try (ResultSet row = select.executeQuery()) {
                row.next();
                return row.getString(1);
            }
        }
    }
}
