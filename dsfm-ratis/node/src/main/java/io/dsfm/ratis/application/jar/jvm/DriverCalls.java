package io.dsfm.ratis.application.jar.jvm;

import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Enumeration;
import java.util.Iterator;
import java.util.Properties;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.stream.Stream;

/**
 * Replaces the methods of the same names in {@link DriverManager}, which shows a caller only the drivers of its own class loader,
 * but discovers only those of its first caller. Every loader defines this class again. It may use only the JDK.
 *
 * <p>Threading: thread-safe.
 */
public final class DriverCalls {

    private static volatile boolean isDiscovered;

    private DriverCalls() {}

    public static Connection getConnection(String url) throws SQLException {
        discover();
        return DriverManager.getConnection(url);
    }

    public static Connection getConnection(String url, Properties properties) throws SQLException {
        discover();
        return DriverManager.getConnection(url, properties);
    }

    public static Connection getConnection(String url, String user, String password) throws SQLException {
        discover();
        return DriverManager.getConnection(url, user, password);
    }

    public static Driver getDriver(String url) throws SQLException {
        discover();
        return DriverManager.getDriver(url);
    }

    public static Enumeration<Driver> getDrivers() {
        discover();
        return DriverManager.getDrivers();
    }

    public static Stream<Driver> drivers() {
        discover();
        return DriverManager.drivers();
    }

    /** A driver registers itself when its class is initialized. There is no lock, because that initializer may call back. */
    private static void discover() {
        if (isDiscovered) {
            return;
        }
        ClassLoader loader = DriverCalls.class.getClassLoader();
        try {
            Iterator<ServiceLoader.Provider<Driver>> listed =
                    ServiceLoader.load(Driver.class, loader).stream().iterator();
            while (listed.hasNext()) {
                Class.forName(listed.next().type().getName(), true, loader);
            }
        } catch (ClassNotFoundException | ServiceConfigurationError | LinkageError e) {
            DriverManager.println("cannot load a driver: " + e); // DriverManager also stops at a broken one
        }
        isDiscovered = true;
    }
}
