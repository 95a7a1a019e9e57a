package io.dsfm.ratis.application.jar;

import io.dsfm.statemachine.ClassTransformer;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.net.URL;
import java.net.URLClassLoader;
import java.security.CodeSigner;
import java.security.CodeSource;
import java.util.List;
import java.util.Queue;
import java.util.ServiceLoader;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Loads the classes of one build through its {@link ClassTransformer}s, and remembers their names, which predict the
 * classes that the next build will need.
 *
 * <p>Threading: thread-safe.
 */
abstract class BuildLoader extends URLClassLoader {
    /**
     * The logging classes, which every build shares with the node so that its lines reach the node's log. SLF4J's API is
     * backward compatible. A plain package name would be relocated along with DSFM's own copies of these libraries.
     */
    static final Pattern LOGGING = Pattern.compile("(org\\.slf4j|ch\\.qos\\.logback)\\..*");

    static {
        registerAsParallelCapable();
    }

    private final Queue<String> defined = new ConcurrentLinkedQueue<>();
    private final ClassFiles files = new ClassFiles();
    private volatile List<ClassTransformer> transformers = List.of();

    BuildLoader(String name, URL[] classPath, ClassLoader parent) {
        super(name, classPath, parent);
    }

    /** Finds the build's transformers. Call it once, before the first class is loaded. */
    final void findTransformers() {
        transformers = Stream.concat(
                        Stream.of(new OlderBudgets()),
                        ServiceLoader.load(ClassTransformer.class, this).stream()
                                .map(ServiceLoader.Provider::get))
                .toList();
    }

    final boolean transforms(String name) {
        return transformers.stream().anyMatch(each -> each.accepts(name));
    }

    @Override
    protected final Class<?> findClass(String name) throws ClassNotFoundException {
        Class<?> transformed = tryTransform(name);
        Class<?> found = transformed == null ? super.findClass(name) : transformed;
        defined.add(name);
        return found;
    }

    /** Returns null if no transformer accepts the class. */
    private @Nullable Class<?> tryTransform(String name) throws ClassNotFoundException {
        List<ClassTransformer> accepting =
                transformers.stream().filter(each -> each.accepts(name)).toList();
        String path = name.replace('.', '/') + ".class";
        URL url = accepting.isEmpty() ? null : findResource(path);
        if (url == null) {
            return null;
        }
        ClassFiles.ClassFile file;
        byte[] bytes;
        try {
            file = files.read(url, path);
            bytes = file.bytes();
            for (ClassTransformer transformer : accepting) {
                bytes = transformer.transform(bytes);
            }
        } catch (IOException | RuntimeException e) {
            throw new LinkageError("cannot transform a class: class=" + name + ", url=" + url + ", " + e, e);
        }
        definePackageOf(name, file);
        return defineClass(name, bytes, 0, bytes.length, new CodeSource(file.location(), (CodeSigner[]) null));
    }

    private void definePackageOf(String className, ClassFiles.ClassFile file) {
        String name = className.substring(0, Math.max(0, className.lastIndexOf('.')));
        if (file.manifest() != null && !name.isEmpty()) {
            synchronized (files) { // no other code defines a package whose classes are transformed
                if (getDefinedPackage(name) == null) {
                    definePackage(name, file.manifest(), file.location());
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

    /** Loads and links the classes with the names that another build has loaded. Initializes none. */
    final void preloadLike(BuildLoader other) {
        for (String name : other.defined) {
            try {
                // Reflection links a class, which includes its verification.
                Class<?> loaded = Class.forName(name, false, this);
                Constructor<?>[] unused = loaded.getDeclaredConstructors();
            } catch (ClassNotFoundException | LinkageError e) {
                // This build does not have the class, or lacks an optional dependency of it.
            }
        }
    }
}
