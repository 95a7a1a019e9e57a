package io.dsfm.service.runtime;

import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/** Has its own copy of the library and the services, and shares the SPI, as the loader of an application's jar does. */
final class IsolatingLoader extends ClassLoader {

    private final List<String> hiddenPackages;

    IsolatingLoader() {
        this(List.of());
    }

    /** Hides the given packages of the SPI, to stand for a node that predates them. */
    IsolatingLoader(List<String> hiddenPackages) {
        super(IsolatingLoader.class.getClassLoader());
        this.hiddenPackages = hiddenPackages;
    }

    StateMachineProvider variant(Class<?> service, String engine) throws ReflectiveOperationException {
        return (StateMachineProvider) loadClass("io.dsfm.service.Services")
                .getMethod("variant", Class.class, String.class)
                .invoke(null, loadClass(service.getName()), engine);
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (hiddenPackages.stream().anyMatch(name::startsWith)) {
            throw new ClassNotFoundException(name);
        }
        if (!name.startsWith("io.dsfm.service.")) {
            return super.loadClass(name, resolve);
        }
        Class<?> loaded = findLoadedClass(name);
        if (loaded != null) {
            return loaded;
        }
        try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] bytes = in.readAllBytes();
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
