package io.dsfm.ratis.application.jar;

import io.dsfm.statemachine.ClassTransformer;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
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
 * classes that the next build will need. These classes serve the provider and its text format. Each instance
 * runs a copy of them in an {@link InstanceLoader}.
 *
 * <p>Threading: thread-safe.
 */
abstract class BuildLoader extends URLClassLoader {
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

    /** Joined at run time, because a constant would be relocated. */
    private static final String PROTOBUF_CLASS = String.join("/", "com", "google", "protobuf", "Descriptors.class");

    static {
        registerAsParallelCapable();
    }

    private final Queue<String> defined = new ConcurrentLinkedQueue<>();
    private final ClassFiles files = new ClassFiles();
    /** Kept in memory, so that a rebuilt instance runs the same code even if a build tool has overwritten the files. */
    private final Map<String, ClassFiles.ClassFile> filesToCopy = new ConcurrentHashMap<>();
    /** Kept for the same reason. Guarded by itself. */
    private final Map<String, List<URL>> providerLists = new HashMap<>();
    /** False if the build has relocated Protobuf, whose types occur in the service library's signatures. */
    private final boolean sharesServiceRuntime;

    private volatile List<ClassTransformer> transformers = List.of();

    BuildLoader(String name, URL[] classPath, ClassLoader parent) {
        super(name, classPath, parent);
        sharesServiceRuntime = findResource(PROTOBUF_CLASS) != null;
    }

    /** Finds the build's transformers. Call it once, before the first class is loaded. */
    final void findTransformers() {
        openJars();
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

    final boolean transforms(String name) {
        return transformers.stream().anyMatch(each -> each.accepts(name));
    }

    /** Whether all instances of this build use one copy of a class that the build contains. */
    private boolean isSharedByInstances(String name) {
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

    /** Returns the resources with this name, as the first instance saw them. */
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
        if (!name.equals(NativeCalls.TARGET)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? define(name, NativeCalls.targetFile(getURLs()[0])) : loaded;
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
            return isSharedByInstances(name) ? bytes : NativeCalls.redirect(bytes);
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
