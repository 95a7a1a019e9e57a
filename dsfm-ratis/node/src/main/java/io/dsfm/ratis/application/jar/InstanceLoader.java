package io.dsfm.ratis.application.jar;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Enumeration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Defines one instance's copy of a build's classes, so that the instance has its own static fields. The {@link BuildLoader}
 * resolves every name and supplies the bytes.
 *
 * <p>It opens no files and is never closed, so a frozen view or a handed-over state can load classes after its machine is
 * closed. It is a {@link URLClassLoader} for the libraries that scan their class path.
 *
 * <p>Threading: thread-safe.
 */
final class InstanceLoader extends URLClassLoader {

    static {
        registerAsParallelCapable();
    }

    private final BuildLoader build;
    private final Queue<Class<?>> threadLocalUsers = new ConcurrentLinkedQueue<>();

    InstanceLoader(BuildLoader build) {
        super(build.getName(), new URL[0], build.getParent());
        this.build = build;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            Class<?> original = build.loadClass(name);
            ClassFiles.ClassFile file = build.fileToCopy(name);
            return file == null ? original : define(original, file);
        }
    }

    private Class<?> define(Class<?> original, ClassFiles.ClassFile file) {
        String packageName = original.getPackageName();
        synchronized (threadLocalUsers) {
            if (file.manifest() != null && getDefinedPackage(packageName) == null) {
                definePackage(packageName, file.manifest(), file.source().getLocation());
            }
        }
        Class<?> copy = defineClass(original.getName(), file.bytes(), 0, file.bytes().length, file.source());
        if (new String(file.bytes(), StandardCharsets.ISO_8859_1).contains("ThreadLocal;")) {
            threadLocalUsers.add(copy);
        }
        return copy;
    }

    @Override
    public URL[] getURLs() {
        return build.getURLs();
    }

    @Override
    public @Nullable URL getResource(String name) {
        return build.getResource(name);
    }

    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
        boolean listsProviders = name.startsWith("META-INF/services/") || name.startsWith("META-INF/dsfm/");
        return listsProviders ? Collections.enumeration(build.providerLists(name)) : build.getResources(name);
    }

    @Override
    public @Nullable InputStream getResourceAsStream(String name) {
        return build.getResourceAsStream(name);
    }

    /** Loads and links the classes with the names that another build has loaded. Initializes none. */
    void preloadLike(BuildLoader other) {
        for (String name : other.definedNames()) {
            try {
                // Reflection links a class, which includes its verification.
                Class<?> loaded = Class.forName(name, false, this);
                Constructor<?>[] unused = loaded.getDeclaredConstructors();
            } catch (ClassNotFoundException | LinkageError e) {
                // This build does not have the class, or lacks an optional dependency of it.
            }
        }
    }

    /**
     * Removes the current thread's values of all static {@link ThreadLocal}s. The thread then runs the next instance,
     * and a value would keep this loader reachable through its class.
     */
    void removeThreadLocals() {
        for (Class<?> type : threadLocalUsers) {
            try {
                for (Field field : type.getDeclaredFields()) {
                    if (Modifier.isStatic(field.getModifiers())
                            && ThreadLocal.class.isAssignableFrom(field.getType())) {
                        field.setAccessible(true);
                        if (field.get(null) instanceof ThreadLocal<?> local) {
                            local.remove();
                        }
                    }
                }
            } catch (IllegalAccessException | LinkageError e) {
                // The class lacks an optional dependency, or its initializer has failed.
            }
        }
    }
}
