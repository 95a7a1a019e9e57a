package io.dsfm.service.runtime;

import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.io.InputStream;

/** Has its own copy of the library and the services, and shares the SPI, as the loader of an application's jar does. */
final class IsolatingLoader extends ClassLoader {

    IsolatingLoader() {
        super(IsolatingLoader.class.getClassLoader());
    }

    StateMachineProvider variant(Class<?> service, String engine) throws ReflectiveOperationException {
        return (StateMachineProvider) loadClass("io.dsfm.service.Services")
                .getMethod("variant", Class.class, String.class)
                .invoke(null, loadClass(service.getName()), engine);
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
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
