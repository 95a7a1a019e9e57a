package io.dsfm.ratis.application.jar;

import io.dsfm.ratis.application.jar.jvm.Registries;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.Collections;
import java.util.Enumeration;
import org.jspecify.annotations.Nullable;

/**
 * Defines a build's classes again, so that a further instance has its own static fields. The {@link BuildLoader}
 * resolves every name and supplies the bytes.
 *
 * <p>It opens no files and is never closed, so a frozen view or a handed-over state can load classes after its machine is
 * closed. It is a {@link URLClassLoader} for the libraries that scan their class path.
 *
 * <p>Threading: thread-safe.
 */
final class InstanceLoader extends URLClassLoader implements Registries.Owner {

    static {
        registerAsParallelCapable();
    }

    private final BuildLoader build;
    private final ClassCopy copy;

    InstanceLoader(BuildLoader build) {
        super(build.getName(), new URL[0], build.getParent());
        this.build = build;
        this.copy = new ClassCopy(this, build.registries().forCopy(this), build.copies());
    }

    ClassCopy copy() {
        return copy;
    }

    @Override
    public Registries registries() {
        return copy.registries();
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
        synchronized (copy) {
            if (file.manifest() != null && getDefinedPackage(packageName) == null) {
                definePackage(packageName, file.manifest(), file.source().getLocation());
            }
        }
        Class<?> type = defineClass(original.getName(), file.bytes(), 0, file.bytes().length, file.source());
        copy.onDefined(type, file.bytes());
        return type;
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
}
