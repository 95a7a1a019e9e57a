package io.dsfm.ratis.network.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.BindException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How a node finds its API port, and what it says if it cannot start one. */
final class ApiPortsTest {

    private static final ClassLoader PARENT = ApiPortsTest.class.getClassLoader();

    @TempDir
    private Path directory;

    /** A port that remembers the context class loader with which it was started. */
    private record Started(ClassLoader context) implements ApiPort {
        @Override
        public void drain(Duration timeout) {}

        @Override
        public void close() {}
    }

    /** Starts a port. */
    public static final class Working implements ApiPortProvider {
        @Override
        public ApiPort start(ApiHost host) {
            return new Started(Thread.currentThread().getContextClassLoader());
        }
    }

    /** Fails as gRPC does if its address is in use. */
    public static final class Taken implements ApiPortProvider {
        @Override
        public ApiPort start(ApiHost host) throws IOException {
            throw new IOException("Failed to bind", new BindException("Address already in use"));
        }
    }

    /** Fails as if a jar were missing. */
    public static final class Incomplete implements ApiPortProvider {
        @Override
        public ApiPort start(ApiHost host) {
            throw new NoClassDefFoundError("io/grpc/Server");
        }
    }

    private URLClassLoader install(String provider) throws IOException {
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(directory.resolve("port.jar")))) {
            jar.putNextEntry(new JarEntry("META-INF/services/" + ApiPortProvider.class.getName()));
            jar.write(provider.getBytes(UTF_8));
        }
        return (URLClassLoader) ApiPorts.loader(PARENT, directory);
    }

    private static ApiHost host() throws ConfigException {
        NodeConfig config = NodeConfigReader.parse("""
                group: g
                node: n1
                data-directory: d
                application: a
                variants: [v]
                members: [{node: n1, raft-address: 'n1:7000', client-address: 'n1:8000'}]
                api: 127.0.0.1:6101
                """, Path.of("n1.yaml"));
        InvocationHandler handler = (proxy, method, arguments) -> method.isDefault() ? config.api() : config;
        return (ApiHost) Proxy.newProxyInstance(PARENT, new Class<?>[] {ApiHost.class}, handler);
    }

    @Test
    void startsThePortOfTheDirectoryInItsOwnClassLoader() throws Exception {
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader loader = install(Working.class.getName())) {
            assertThat(ApiPorts.start(host(), loader)).isEqualTo(new Started(loader));
            assertThat(Thread.currentThread().getContextClassLoader()).isSameAs(before);
            assertThat(ApiPorts.loader(loader, directory))
                    .as("a port on the class path wins")
                    .isSameAs(loader);
        }
    }

    @Test
    void aMissingPortIsNamedOnlyIfItIsConfigured() throws Exception {
        NodeConfig config = host().config();

        assertThat(ApiPorts.loader(PARENT, directory.resolve("absent"))).isSameAs(PARENT);
        assertThatThrownBy(() -> ApiPorts.check(config))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("api: the API port is not installed", "lib/api", "io.dsfm:dsfm-api-port");
        ApiPorts.check(config.withApi(null));
    }

    @Test
    void failuresAreConfigurationErrors() throws Exception {
        assertFails(Taken.class.getName(), "api.address: cannot listen at 127.0.0.1:6101 (Address already in use)");
        assertFails(Incomplete.class.getName(), "cannot be loaded: java.lang.NoClassDefFoundError: io/grpc/Server");
        assertFails("no.such.Provider", "no.such.Provider");
    }

    private void assertFails(String provider, String message) throws IOException {
        try (URLClassLoader loader = install(provider)) {
            assertThatThrownBy(() -> ApiPorts.start(host(), loader))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining(message);
        }
    }
}
