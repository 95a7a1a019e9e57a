package io.dsfm.ratis.application.jar;

import io.dsfm.ratis.application.jar.jvm.RedirectedCalls;
import io.dsfm.ratis.application.jar.jvm.Registries;
import io.dsfm.statemachine.ClassTransformer;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.VariantSource;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.security.CodeSigner;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.ServiceLoader;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Loads the classes of one build through its {@link ClassTransformer}s, and remembers their names, which predict the
 * classes that the next build will need. These classes serve the provider and the first instance. Each further instance
 * runs a copy of them in an {@link InstanceLoader}.
 *
 * <p>Threading: thread-safe.
 */
abstract class BuildLoader extends URLClassLoader implements Registries.Owner {
    /**
     * The logging classes, which every build shares with the node so that its lines reach the node's log. SLF4J's API is
     * backward compatible. A plain package name would be relocated along with DSFM's own copies of these libraries.
     */
    static final Pattern LOGGING = Pattern.compile("(org\\.slf4j|ch\\.qos\\.logback)\\..*");

    /** RocksDB's native library cannot be unloaded, so a build's instances share its classes. */
    private static final Pattern ROCKS_DB = Pattern.compile("org\\.rocksdb\\..*");

    /**
     * These libraries are thread-safe and hold no application state. They are most of the code that a service loads and
     * compiles. Protobuf's bindings for Kotlin and Scala are left out, because they expose their language's library.
     */
    private static final Pattern SERVICE_RUNTIME =
            Pattern.compile("io\\.dsfm\\.service\\..*|com\\.google\\.protobuf\\.(util\\.)?(?!.*Kt)[^.]*");

    /**
     * The JDK caches certificates along with their keys for the whole JVM, so one copy of Bouncy Castle would get another's objects.
     * It is thread-safe. This also matches a relocated one. Its mail packages are left out, because they expose another library.
     */
    private static final Pattern BOUNCY_CASTLE = Pattern.compile("(.*\\.)?org\\.bouncycastle\\.(?!mail\\.).*");

    /** Joined at run time, because a constant would be relocated. */
    private static final String PROTOBUF_CLASS = String.join("/", "com", "google", "protobuf", "Descriptors.class");

    private static final List<String> PROVIDER_LISTS = List.of(
            "META-INF/services/" + StateMachineProvider.class.getName(),
            "META-INF/services/" + VariantSource.class.getName(),
            "META-INF/services/io.dsfm.service.store.Engine",
            "META-INF/dsfm/services");

    static {
        registerAsParallelCapable();
    }

    private final Queue<String> defined = new ConcurrentLinkedQueue<>();
    private final ClassFiles files = new ClassFiles();
    /** Kept in memory, so that a later copy runs the same code even if a build tool has overwritten the files. */
    private final Map<String, ClassFiles.ClassFile> filesToCopy = new ConcurrentHashMap<>();
    /** Kept for the same reason. Guarded by itself. */
    private final Map<String, List<URL>> providerLists = new HashMap<>();
    /** False if the build has relocated Protobuf, whose types occur in the service library's signatures. */
    private final boolean sharesServiceRuntime;

    private final ClassCopies copies = new ClassCopies(this);

    private volatile List<ClassTransformer> transformers = List.of();

    BuildLoader(String name, URL[] classPath, ClassLoader parent) {
        super(name, classPath, parent);
        sharesServiceRuntime = findResource(PROTOBUF_CLASS) != null;
    }

    final ClassCopies copies() {
        return copies;
    }

    @Override
    public final Registries registries() {
        return copies.original().registries();
    }

    /** Finds the build's transformers. Call it once, before the first class is loaded. */
    final void findTransformers() {
        openJars();
        keepProviderLists();
        transformers = Stream.concat(
                        Stream.of(new OlderBudgets()),
                        ServiceLoader.load(ClassTransformer.class, this).stream()
                                .map(ServiceLoader.Provider::get))
                .toList();
    }

    /** Opens the libraries now, since they may be replaced on disk before their first class is needed. */
    private void openJars() {
        try {
            for (URL manifest : Collections.list(findResources(JarFile.MANIFEST_NAME))) {
                files.open(manifest).close();
            }
        } catch (IOException | SecurityException e) {
            // Reported when a class of that jar is needed.
        }
    }

    /** Reads them now, because a copy of the classes may be needed only after the jar has been overwritten. */
    private void keepProviderLists() {
        try {
            for (String name : PROVIDER_LISTS) {
                List<URL> unused = providerLists(name);
            }
        } catch (IOException | SecurityException e) {
            // Reported when the providers are loaded.
        }
    }

    final boolean transforms(String name) {
        return transformers.stream().anyMatch(each -> each.accepts(name));
    }

    /** Whether all instances of this build use one copy of a class that the build contains. */
    private boolean isSharedByInstances(String name) {
        return isOwnRuntime(name) || BOUNCY_CASTLE.matcher(name).matches();
    }

    private boolean isOwnRuntime(String name) {
        return ROCKS_DB.matcher(name).matches()
                || (sharesServiceRuntime && SERVICE_RUNTIME.matcher(name).matches());
    }

    /** Returns the file of a loaded class, or null if instances share the class. */
    final ClassFiles.@Nullable ClassFile fileToCopy(String name) {
        return filesToCopy.get(name);
    }

    final List<String> definedNames() {
        return List.copyOf(defined);
    }

    /** Returns the resources with this name, as they were when first read. */
    final List<URL> providerLists(String name) throws IOException {
        synchronized (providerLists) {
            List<URL> lists = providerLists.get(name);
            if (lists == null) {
                lists = new ArrayList<>();
                for (URL url : Collections.list(findResources(name))) {
                    lists.add(files.inMemory(url));
                }
                providerLists.put(name, lists);
            }
            return lists;
        }
    }

    @Override
    public final @Nullable InputStream getResourceAsStream(String name) {
        URL own = findResource(name);
        try {
            return own == null ? super.getResourceAsStream(name) : files.open(own);
        } catch (IOException e) {
            return null; // as ClassLoader specifies
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!RedirectedCalls.isSupport(name)) {
            return super.loadClass(name, resolve);
        }
        if (!RedirectedCalls.isTarget(name)) {
            return Class.forName(name, false, RedirectedCalls.class.getClassLoader());
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            CodeSource source = new CodeSource(getURLs()[0], (CodeSigner[]) null);
            return define(name, new ClassFiles.ClassFile(RedirectedCalls.targetFile(name), source, null));
        }
    }

    @Override
    protected final Class<?> findClass(String name) throws ClassNotFoundException {
        String path = name.replace('.', '/') + ".class";
        URL url = findResource(path);
        if (url == null) {
            throw new ClassNotFoundException(name);
        }
        ClassFiles.ClassFile file;
        try {
            file = files.read(url, path);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
        return define(
                name, new ClassFiles.ClassFile(transform(name, url, file.bytes()), file.source(), file.manifest()));
    }

    private byte[] transform(String name, URL url, byte[] original) {
        byte[] bytes = original;
        try {
            for (ClassTransformer transformer : transformers) {
                if (transformer.accepts(name)) {
                    bytes = transformer.transform(bytes);
                }
            }
            return isOwnRuntime(name) ? bytes : RedirectedCalls.redirect(bytes);
        } catch (RuntimeException e) {
            throw new LinkageError("cannot transform a class: class=" + name + ", url=" + url + ", " + e, e);
        }
    }

    private Class<?> define(String name, ClassFiles.ClassFile file) {
        if (!isSharedByInstances(name)) {
            filesToCopy.put(name, file);
        }
        definePackageOf(name, file);
        Class<?> type = defineClass(name, file.bytes(), 0, file.bytes().length, file.source());
        defined.add(name);
        if (filesToCopy.containsKey(name)) {
            copies.original().onDefined(type, file.bytes());
        }
        return type;
    }

    private void definePackageOf(String className, ClassFiles.ClassFile file) {
        String name = className.substring(0, Math.max(0, className.lastIndexOf('.')));
        if (file.manifest() != null && !name.isEmpty()) {
            synchronized (files) {
                if (getDefinedPackage(name) == null) {
                    definePackage(name, file.manifest(), file.source().getLocation());
                }
            }
        }
    }

    @Override
    public final void close() throws IOException {
        try (files) {
            super.close();
        }
    }
}
