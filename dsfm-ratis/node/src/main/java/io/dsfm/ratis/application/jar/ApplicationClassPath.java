package io.dsfm.ratis.application.jar;

import java.io.File;
import java.io.UncheckedIOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The application's jars and directories. The launcher passes {@code DSFM_CLASSPATH} in the system property
 * {@value #PROPERTY} instead of on the JVM's class path, where its libraries would replace DSFM's.
 *
 * <p>Threading: thread-safe.
 */
public final class ApplicationClassPath {

    /** The system property, in the syntax of {@code java -cp}. */
    public static final String PROPERTY = "dsfm.classpath";

    /** A service loader does not promise to get past a failure. */
    private static final int FAILURES_MAX = 100;

    private static final ApplicationClassPath OF_PROCESS = new ApplicationClassPath(System.getProperty(PROPERTY, ""));

    private final List<Path> entries;
    private @Nullable ClassLoader loader;

    /** Creates a class path with a class loader of its own. */
    public ApplicationClassPath(String classPath) {
        entries = classPath.isEmpty()
                ? List.of()
                : Stream.of(classPath.split(File.pathSeparator, -1))
                        .flatMap(ApplicationClassPath::expand)
                        .map(file -> file.getAbsoluteFile().toPath())
                        .toList();
    }

    /** Returns this process's application class path, which is empty in a program that embeds DSFM. */
    public static ApplicationClassPath ofProcess() {
        return OF_PROCESS;
    }

    private static Stream<File> expand(String entry) {
        File file = new File(entry).getAbsoluteFile();
        if (!file.getName().equals("*")) {
            return Stream.of(file);
        }
        File[] jars =
                file.getParentFile().listFiles((directory, name) -> name.endsWith(".jar") || name.endsWith(".JAR"));
        return jars == null ? Stream.empty() : Stream.of(jars).sorted();
    }

    /** Returns the jars and directories, with wildcards expanded. */
    public List<Path> entries() {
        return entries;
    }

    /** Returns the JVM options that give a child process the same application, whatever its working directory. */
    public List<String> jvmOptions() {
        String joined = entries.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
        Stream<String> own = entries.isEmpty() ? Stream.empty() : Stream.of("-D" + PROPERTY + "=" + joined);
        return Stream.concat(own, OlderBudgets.jvmOptions().stream()).toList();
    }

    /** Returns the application's class loader, or empty if the class path has no entries. */
    public synchronized Optional<ClassLoader> loader() {
        if (loader == null && !entries.isEmpty()) {
            URL[] urls = entries.stream().map(ApplicationClassPath::url).toArray(URL[]::new);
            ApplicationLoader created = new ApplicationLoader(urls, ApplicationClassPath.class.getClassLoader());
            created.findTransformers();
            loader = created;
        }
        return Optional.ofNullable(loader);
    }

    private static URL url(Path entry) {
        try {
            return entry.toUri().toURL();
        } catch (MalformedURLException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Instantiates the application's providers of a service, followed by those on DSFM's class path. If both list the same
     * class, the application's wins.
     */
    public <T> List<T> services(Class<T> service) {
        return services(service, failure -> {
            throw failure;
        });
    }

    /** Like {@link #services(Class)}, but reports each provider that cannot be loaded, and continues with the next. */
    public <T> List<T> services(Class<T> service, Consumer<Error> onFailure) {
        Map<String, T> found = new LinkedHashMap<>();
        try {
            loader().ifPresent(own -> new ContextLoader(own).run(() -> addProviders(service, found, onFailure)));
        } catch (ServiceConfigurationError | LinkageError e) {
            onFailure.accept(e);
        }
        addProviders(service, found, onFailure);
        return new ArrayList<>(found.values());
    }

    private static <T> void addProviders(Class<T> service, Map<String, T> found, Consumer<Error> onFailure) {
        Iterator<ServiceLoader.Provider<T>> providers =
                ServiceLoader.load(service).stream().iterator();
        for (int failures = 0; failures < FAILURES_MAX; failures++) {
            try {
                while (providers.hasNext()) {
                    ServiceLoader.Provider<T> provider = providers.next();
                    found.computeIfAbsent(provider.type().getName(), name -> provider.get());
                }
                return;
            } catch (ServiceConfigurationError | LinkageError e) {
                onFailure.accept(e);
            }
        }
    }
}
