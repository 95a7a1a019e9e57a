package io.dsfm.ratis.application.jar;

import io.dsfm.ratis.application.jar.jvm.RedirectedCalls;
import java.io.IOException;
import java.net.URL;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Loads the application's class path, which DSFM's own classes cannot see. The application's classes come first, except
 * for DSFM's API and the {@linkplain #LOGGING logging classes}.
 *
 * <p>A library that the application does not bring is lent from DSFM's class path, because earlier versions had one class
 * path for both. A library that it does bring is never completed from there: libraries probe for their optional parts,
 * and would mix two versions.
 *
 * <p>Threading: thread-safe.
 */
final class ApplicationLoader extends BuildLoader {

    /** DSFM's libraries by package prefix, each with a class that all of its versions have. */
    private static final Map<String, String> LIBRARIES = Map.ofEntries(
            Map.entry("com.codahale.metrics.", "MetricRegistry"),
            Map.entry("com.fasterxml.jackson.", "core.JsonParser"),
            Map.entry("com.google.protobuf.", "MessageLite"),
            Map.entry("io.netty.", "util.Version"),
            Map.entry("io.prometheus.metrics.", "model.snapshots.Labels"),
            Map.entry("org.HdrHistogram.", "Histogram"),
            Map.entry("org.agrona.", "DirectBuffer"),
            Map.entry("org.apache.ratis.", "protocol.RaftPeer"),
            Map.entry("org.jctools.", "util.Pow2"),
            Map.entry("org.snakeyaml.engine.", "v2.api.Load"),
            Map.entry("picocli.", "CommandLine"));

    private static final String COMMANDS = "META-INF/services/io.dsfm.ratis.cli.CommandProvider";

    static {
        registerAsParallelCapable();
    }

    /** The prefixes of the libraries that the application brings. */
    private final List<String> brought;
    /** Commands are annotated for DSFM's picocli, so an application that adds commands shares it. */
    private final boolean hasCommands;

    private volatile boolean hasBorrowed;

    ApplicationLoader(URL[] classPath, ClassLoader dsfm) {
        super("application", classPath, dsfm);
        brought = LIBRARIES.entrySet().stream()
                .filter(library ->
                        findResource((library.getKey() + library.getValue()).replace('.', '/') + ".class") != null)
                .map(Map.Entry::getKey)
                .toList();
        hasCommands = findResource(COMMANDS) != null;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (isShared(name)) {
            if (name.startsWith("io.dsfm.ratis.") && !RedirectedCalls.isSupport(name)) {
                hasBorrowed = true;
            }
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            try {
                return getPlatformClassLoader().loadClass(name);
            } catch (ClassNotFoundException e) {
                return loadOwnOrLent(name);
            }
        }
    }

    private Class<?> loadOwnOrLent(String name) throws ClassNotFoundException {
        try {
            return findClass(name);
        } catch (ClassNotFoundException e) {
            if (isBrought(name)) {
                throw e;
            }
            Class<?> lent = getParent().loadClass(name);
            if (!lent.isAnnotation()) {
                hasBorrowed = true;
            }
            return lent;
        }
    }

    /** Whether the application has used a class of DSFM's class path, which its jar would lack in a {@link VariantLoader}. */
    boolean hasBorrowed() {
        return hasBorrowed;
    }

    private boolean isShared(String name) {
        return name.startsWith("io.dsfm.statemachine.")
                || name.startsWith("io.dsfm.ratis.")
                || LOGGING.matcher(name).matches()
                || (hasCommands && name.startsWith("picocli."));
    }

    private boolean isBrought(String name) {
        return brought.stream().anyMatch(name::startsWith);
    }

    @Override
    public @Nullable URL getResource(String name) {
        URL own = findResource(name);
        return own == null && isLent(name) ? getParent().getResource(name) : own;
    }

    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
        Enumeration<URL> own = findResources(name);
        return !own.hasMoreElements() && isLent(name) ? getParent().getResources(name) : own;
    }

    /** DSFM's services and native libraries, which are in META-INF, would not fit the application's classes. */
    private boolean isLent(String resource) {
        return !resource.startsWith("META-INF/") && !isBrought(resource.replace('/', '.'));
    }
}
