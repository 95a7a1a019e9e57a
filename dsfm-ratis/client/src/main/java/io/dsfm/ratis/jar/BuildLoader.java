package io.dsfm.ratis.jar;

import java.lang.reflect.Constructor;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Loads the classes of one build and remembers their names, which predict the classes that the next build will need.
 *
 * <p>Threading: thread-safe.
 */
abstract class BuildLoader extends URLClassLoader {

    static {
        registerAsParallelCapable();
    }

    private final Queue<String> defined = new ConcurrentLinkedQueue<>();

    BuildLoader(String name, URL[] classPath, ClassLoader parent) {
        super(name, classPath, parent);
    }

    @Override
    protected final Class<?> findClass(String name) throws ClassNotFoundException {
        Class<?> found = super.findClass(name);
        defined.add(name);
        return found;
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
