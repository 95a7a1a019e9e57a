package io.dsfm.ratis.application.jar;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.application.jar.jvm.IsolationError;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.util.List;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever an instance registers with the JVM, it gets its own classes back, or stops. */
final class JvmRegistriesTest {

    private static final MBeanServer SERVER = ManagementFactory.getPlatformMBeanServer();
    /** While this property is set, only one loader can initialize the machine. It stands for a port or a file lock. */
    private static final String ONCE = "registering.once";

    private static final String PROVIDER = """
            package registering;
            import io.dsfm.statemachine.*;
            public class Plain implements StateMachineProvider {
                public String application() { return "registering"; }
                public String variant() { return "plain"; }
                public int specificationVersion() { return 1; }
                public StateMachine create() { return new Machine(); }
                public static class Other extends Plain { public String variant() { return "other"; } }
            }
            """;

    private static final String CRYPTO = """
            package registering;
            import java.security.*;
            public class Crypto extends Provider {
                public Crypto() { super("Own", "1", ""); put("MessageDigest.MD2", Hash.class.getName()); }
                static Provider find() { return Security.getProvider("Own"); }
                public static class Hash extends MessageDigest {
                    public Hash() { super("MD2"); }
                    protected void engineUpdate(byte input) {}
                    protected void engineUpdate(byte[] input, int offset, int length) {}
                    protected byte[] engineDigest() { return new byte[0]; }
                    protected void engineReset() {}
                }
            }
            """;

    private static final String DRIVER = """
            package registering;
            import java.sql.*;
            import java.util.Properties;
            public class OwnDriver implements Driver {
                static {
                    try { DriverManager.registerDriver(new OwnDriver()); }
                    catch (SQLException e) { throw new IllegalStateException(e); }
                }
                public boolean acceptsURL(String url) { return url.equals("jdbc:own"); }
                public Connection connect(String url, Properties info) { return null; }
                public DriverPropertyInfo[] getPropertyInfo(String url, Properties info) { return null; }
                public int getMajorVersion() { return 1; }
                public int getMinorVersion() { return 0; }
                public boolean jdbcCompliant() { return false; }
                public java.util.logging.Logger getParentLogger() { return null; }
            }
            """;

    private static final String LIBRARY = "package org.bouncycastle; public class Library { public static int calls; }";

    private static final String MACHINE = """
            package registering;
            import io.dsfm.statemachine.*;
            import java.io.*;
            import java.nio.ByteBuffer;
            import java.security.*;
            import java.util.concurrent.*;
            import javax.management.*;
            public class Machine implements StateMachine {
                static {
                    if ("taken".equals(System.getProperties().replace("registering.once", "taken"))) {
                        throw new IllegalStateException("address already in use");
                    }
                }
                public interface StatsMBean { Object getSelf(); }
                public static class Stats implements StatsMBean { public Object getSelf() { return this; } }

                public byte[] query(ByteBuffer query) {
                    try { return String.valueOf(run(new String(query.array()))).getBytes(); }
                    catch (UncheckedIOException e) { throw e; }
                    catch (Exception e) { return e.getClass().getSimpleName().getBytes(); }
                }

                Object run(String step) throws Exception {
                    MBeanServer server = java.lang.management.ManagementFactory.getPlatformMBeanServer();
                    ObjectName name = new ObjectName("registering:type=Stats");
                    return switch (step) {
                        case "add" -> Security.addProvider(new Crypto()) > 0;
                        case "add if absent" -> Security.getProvider("Own") == null ? run("add") : false;
                        case "add by reflection" -> Security.class.getMethod("addProvider", Provider.class).invoke(null, new Crypto());
                        case "insert" -> Security.insertProviderAt(new Crypto(), 1) == 1;
                        case "remove" -> { Security.removeProvider("Own"); yield Security.getProvider("Own") == null; }
                        case "by name" -> MessageDigest.getInstance("MD2", "Own") instanceof Crypto.Hash;
                        case "by object" -> MessageDigest.getInstance("MD2", Crypto.find()) instanceof Crypto.Hash;
                        case "query" -> MBeanServerFactory.findMBeanServer(null).get(0)
                                .queryNames(new ObjectName("registering:*"), null).size() == 1;
                        case "count in library" -> ++org.bouncycastle.Library.calls;
                        case "bind" -> throw new UncheckedIOException(new java.net.BindException("address already in use"));
                        case "by priority" -> MessageDigest.getInstance("MD2") instanceof Crypto.Hash;
                        case "listed first" -> Security.getProviders("MessageDigest.MD2")[0] instanceof Crypto;
                        case "on another thread" -> {
                            FutureTask<Object> task = new FutureTask<>(() -> run("by name"));
                            Thread thread = new Thread(task);
                            thread.setContextClassLoader(ClassLoader.getSystemClassLoader());
                            thread.start();
                            yield task.get();
                        }
                        case "register" -> server.registerMBean(new Stats(), name) != null;
                        case "is registered" -> server.isRegistered(name);
                        case "read" -> server.getAttribute(name, "Self") instanceof Stats;
                        case "unregister" -> { server.unregisterMBean(name); yield true; }
                        case "driver" -> java.sql.DriverManager.getDriver("jdbc:own") instanceof OwnDriver;
                        default -> throw new IllegalArgumentException(step);
                    };
                }

                public void execute(InputContext context, ByteBuffer input, Outputs outputs) {}
                public void writeSnapshot(OutputStream out) {}
                public void restoreSnapshot(InputStream in) {}
                public long digest() { return 0; }
            }
            """;

    private Path jar;
    private StateMachineProvider build;

    @BeforeEach
    void makeJar(@TempDir Path directory) throws IOException {
        String providers = "registering.Plain\nregistering.Plain$Other";
        jar = Releases.compile(
                directory.resolve("registering.jar"), providers, PROVIDER, CRYPTO, DRIVER, LIBRARY, MACHINE);
        try (FileSystem zip = FileSystems.newFileSystem(jar)) {
            Files.writeString(zip.getPath("META-INF/services/java.sql.Driver"), "registering.OwnDriver");
        }
        build = open();
    }

    @AfterEach
    void unregister() {
        List.of("Own", "Own@1").forEach(Security::removeProvider);
        System.clearProperty(ONCE);
    }

    private StateMachineProvider open() throws IOException {
        return VariantJar.open(jar, "registering", "plain");
    }

    private static StateMachine instanceOf(StateMachineProvider provider) {
        return new MachineSource(new Build(InstanceProfile.of("plain"), provider)).create();
    }

    private static String ask(StateMachine machine, String step) {
        byte[] answer = machine.query(ByteBuffer.wrap(step.getBytes(StandardCharsets.UTF_8)));
        return new String(answer, StandardCharsets.UTF_8);
    }

    private static void requireTrue(StateMachine machine, String... steps) {
        for (String step : steps) {
            assertThat(ask(machine, step)).as(step).isEqualTo("true");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"add", "add if absent", "insert"})
    void everyInstanceAndBuildGetsItsOwnSecurityProvider(String registration) throws IOException {
        List<StateMachine> machines = List.of(instanceOf(build), instanceOf(build), instanceOf(open()));
        machines.forEach(machine -> requireTrue(machine, registration));

        for (StateMachine machine : machines) {
            requireTrue(machine, "by name", "on another thread");
            assertThat(ask(machine, registration)).isEqualTo("false");
        }
    }

    @Test
    void removingOrMovingAProviderAffectsNoOtherInstance() {
        StateMachine first = instanceOf(build);
        StateMachine second = instanceOf(build);
        requireTrue(first, "add");

        requireTrue(second, "add", "remove");
        requireTrue(first, "by name");
        assertThat(ask(second, "by name")).startsWith("NoSuch");

        requireTrue(second, "insert", "by priority", "listed first");
        assertThat(ask(first, "by priority")).isEqualTo("false");
        assertThat(ask(first, "listed first")).isEqualTo("false");
    }

    @Test
    void aVariantCanRelyOnAnotherToRegisterTheProvider() {
        requireTrue(instanceOf(build), "insert");

        requireTrue(instanceOf(build), "by object", "by name", "by priority");
    }

    @Test
    void aProviderThatBypassesTheRouterStopsTheOtherInstances() {
        StateMachine first = instanceOf(build);
        StateMachine second = instanceOf(build);
        ask(second, "add by reflection");

        requireTrue(second, "by name");
        assertThatThrownBy(() -> ask(first, "by name"))
                .isInstanceOf(IsolationError.class)
                .hasMessageContainingAll("by reflection", "registering.Crypto", "process: {}");
        assertThatThrownBy(() -> instanceOf(build)).isInstanceOf(IsolationError.class);
    }

    @Test
    void everyInstanceRegistersItsOwnMBeanAndTheNextBuildCanReplaceIt() throws IOException, JMException {
        ObjectName plain = new ObjectName("registering:type=Stats");
        ObjectName all = new ObjectName("registering:*");
        StateMachine first = instanceOf(build);
        StateMachine second = instanceOf(build);

        requireTrue(first, "register");
        assertThat(ask(second, "is registered")).isEqualTo("false");
        requireTrue(second, "register", "is registered", "read", "query");
        requireTrue(first, "query");
        assertThat(ask(second, "register")).isEqualTo("InstanceAlreadyExistsException");
        assertThat(SERVER.queryNames(all, null)).hasSize(2).contains(plain);
        requireTrue(second, "unregister");
        requireTrue(first, "read");

        StateMachine next = instanceOf(open());
        requireTrue(next, "register", "read", "unregister"); // beside the first
        requireTrue(next, "is registered", "unregister", "register", "read"); // in its place
        assertThat(SERVER.queryNames(all, null)).containsExactly(plain);
        requireTrue(next, "unregister");
    }

    @Test
    void everyInstanceFindsItsOwnJdbcDriver() {
        requireTrue(instanceOf(build), "driver");
        requireTrue(instanceOf(build), "driver");
    }

    @Test
    void aClassThatCannotBeInitializedTwiceStopsTheSecondInstanceWithTheRemedy() {
        System.setProperty(ONCE, "free");
        instanceOf(build);

        assertThatThrownBy(() -> instanceOf(build))
                .isInstanceOf(IsolationError.class)
                .hasMessageContainingAll("registering.Machine", "address already in use", "process: {}");
    }

    @Test
    void aLazySingletonsClashHasTheRemedyOnlyIfThereIsAnotherInstance() {
        StateMachine first = instanceOf(build);
        assertThatThrownBy(() -> ask(first, "bind")).isNotInstanceOf(IsolationError.class);

        assertThatThrownBy(() -> ask(instanceOf(build), "bind"))
                .hasMessageContainingAll("address already in use", "one instance per node");
    }

    @Test
    void aBuildsInstancesShareBouncyCastle() {
        assertThat(ask(instanceOf(build), "count in library")).isEqualTo("1");
        assertThat(ask(instanceOf(build), "count in library")).isEqualTo("2");
    }

    @Test
    void aCommandsVariantsShareSuchAClass() {
        System.setProperty(ONCE, "free");
        List<StateMachineProvider> variants = Variants.all(new ApplicationClassPath(jar.toString()));

        requireTrue(variants.get(0).create(), "add");
        assertThat(ask(variants.get(1).create(), "add")).isEqualTo("false");
    }
}
