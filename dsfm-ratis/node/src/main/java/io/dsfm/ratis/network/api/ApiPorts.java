package io.dsfm.ratis.network.api;

import com.google.protobuf.Descriptors.MethodDescriptor;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.ConfigException.Problem;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.Tokens;
import io.dsfm.ratis.network.access.CallerPolicy;
import io.dsfm.ratis.network.access.TokenVerifier;
import io.dsfm.ratis.proto.TablePage;
import io.dsfm.ratis.support.disk.DiskFault;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.statemachine.TextFormat;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds and starts the API port. It is on DSFM's own class path in an embedded node. In an installation, it is in the
 * directory {@code api} next to the node's jar, and gets a class loader of its own: a node without the port or tokens loads
 * none of its libraries, and applications never see them.
 *
 * <p>Threading: thread-safe.
 */
public final class ApiPorts {

    private static final String DIRECTORY = "api";

    private ApiPorts() {}

    /** Holds the class loader of this process's ports, which is created at first use. */
    private static final class Installed {
        static final ClassLoader LOADER = loader(ApiPorts.class.getClassLoader(), installedDirectory());
    }

    /**
     * Checks that the port is installed, if the configuration asks for it. Loads none of its classes but the provider.
     *
     * @throws ConfigException if it is missing
     */
    public static void check(NodeConfig config) throws ConfigException {
        if (config.api() != null) {
            find(config, Installed.LOADER);
        }
    }

    /**
     * Starts the port that the host's configuration asks for.
     *
     * @throws ConfigException if the port is not installed, or cannot listen
     */
    public static ApiPort start(ApiHost host) throws ConfigException {
        return start(host, Installed.LOADER);
    }

    /** Whether the port uses TLS. It can be plain text in a group that does. */
    public static boolean usesTls(NodeConfig config) {
        Tokens tokens = config.network().tokens();
        return config.tls() != null && (tokens == null || tokens.apiTls());
    }

    /**
     * Starts the token verifier, which is installed with the port. A node without an API port needs it only for clients that
     * have a token, and so starts without it, or without its key file.
     *
     * @return null if tokens are not configured, or if the port is not installed
     */
    public static @Nullable TokenVerifier startTokenVerifier(NodeConfig config, CallerPolicy callers)
            throws ConfigException {
        Tokens tokens = config.network().tokens();
        if (tokens == null) {
            return null;
        }
        try {
            Optional<ApiPortProvider> provider =
                    ServiceLoader.load(ApiPortProvider.class, Installed.LOADER).findFirst();
            return provider.isEmpty() ? null : provider.get().startTokenVerifier(tokens, callers, config.api() != null);
        } catch (ServiceConfigurationError | LinkageError e) {
            throw unusable(config, "the token verifier cannot be loaded: " + DiskFault.rootCause(e));
        }
    }

    /** Returns the text format for a schema; empty if it is not a service's, or the port's libraries are not installed. */
    public static Optional<TextFormat> textFormat(byte[] schema) {
        return decode(schema, provider -> provider.textFormat(schema));
    }

    /** Returns the commands in a schema; none if it has no {@link #textFormat}. */
    public static List<MethodDescriptor> commands(byte[] schema) {
        return decode(schema, provider -> provider.commands(schema)).orElse(List.of());
    }

    /** See {@link ApiPortProvider#parseReply}. */
    public static byte[] parseReply(byte[] schema, String method, String text) {
        return decode(schema, provider -> provider)
                .orElseThrow(() -> new IllegalArgumentException("the service's schema is not available"))
                .parseReply(schema, method, text);
    }

    private static <T> Optional<T> decode(byte[] schema, Function<ApiPortProvider, T> decoder) {
        try {
            return schema.length == 0
                    ? Optional.empty()
                    : ServiceLoader.load(ApiPortProvider.class, Installed.LOADER)
                            .findFirst()
                            .map(decoder);
        } catch (IllegalArgumentException | ServiceConfigurationError | LinkageError e) {
            return Optional.empty();
        }
    }

    public static TableFormat tableFormat(TablePage description) throws IOException {
        return ServiceLoader.load(ApiPortProvider.class, Installed.LOADER)
                .findFirst()
                .orElseThrow(() -> new IOException("lib/api, or io.dsfm:dsfm-api-port, is not installed"))
                .tableFormat(description);
    }

    static ApiPort start(ApiHost host, ClassLoader loader) throws ConfigException {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(loader); // for gRPC's own service lookups; the port's threads inherit it
        try {
            return find(host.config(), loader).get().start(host);
        } catch (IOException e) {
            throw problem(
                    host.config(),
                    "api.address",
                    "cannot listen at " + host.api().address() + " ("
                            + DiskFault.rootCause(e).getMessage() + ")",
                    "an address of this machine with a free port");
        } catch (ServiceConfigurationError | LinkageError e) {
            throw unusable(host.config(), "the API port cannot be loaded: " + DiskFault.rootCause(e));
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    private static ServiceLoader.Provider<ApiPortProvider> find(NodeConfig config, ClassLoader loader)
            throws ConfigException {
        try {
            return ServiceLoader.load(ApiPortProvider.class, loader).stream()
                    .findFirst()
                    .orElseThrow(() -> unusable(config, "the API port is not installed"));
        } catch (ServiceConfigurationError | LinkageError e) {
            throw unusable(config, "the API port cannot be loaded: " + DiskFault.rootCause(e));
        }
    }

    /** Returns {@code parent} if it has a port or there are no jars, and otherwise a child with the directory's jars. */
    static ClassLoader loader(ClassLoader parent, @Nullable Path directory) {
        if (directory == null || parent.getResource("META-INF/services/" + ApiPortProvider.class.getName()) != null) {
            return parent;
        }
        List<URL> jars = new ArrayList<>();
        try {
            for (Path file : FileTree.list(directory, "*.jar")) {
                jars.add(file.toUri().toURL());
            }
        } catch (IOException e) {
            return parent; // reported as not installed
        }
        jars.sort(Comparator.comparing(URL::toString));
        return new URLClassLoader("dsfm-api", jars.toArray(URL[]::new), parent);
    }

    /** Returns null if the node's classes are not in a file of their own, for example in a nested jar. */
    private static @Nullable Path installedDirectory() {
        CodeSource source = ApiPorts.class.getProtectionDomain().getCodeSource();
        URL location = source == null ? null : source.getLocation();
        if (location == null || !location.getProtocol().equals("file")) {
            return null;
        }
        try {
            return Path.of(location.toURI()).resolveSibling(DIRECTORY);
        } catch (URISyntaxException | IllegalArgumentException e) {
            return null;
        }
    }

    private static ConfigException unusable(NodeConfig config, String found) {
        return problem(
                config,
                "api",
                found,
                "no 'api' section, or a complete installation with lib/api; an embedded node needs the dependency"
                        + " io.dsfm:dsfm-api-port, in the same version as dsfm-node");
    }

    private static ConfigException problem(NodeConfig config, String key, String found, String accepted) {
        return new ConfigException(
                new Problem("node " + config.node() + " of group " + config.group(), key, found, accepted));
    }
}
