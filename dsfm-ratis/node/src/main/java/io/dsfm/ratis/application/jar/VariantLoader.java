package io.dsfm.ratis.application.jar;

import io.dsfm.statemachine.StateMachineProvider;
import java.net.URL;

/** Loads a variant's classes in isolation, so that several builds with the same class names can coexist. */
final class VariantLoader extends BuildLoader {

    static {
        registerAsParallelCapable();
    }

    VariantLoader(URL jar) {
        super("variant " + jar.getPath(), new URL[] {jar}, new SharedLoader());
    }

    /** Exposes only the JDK, the API and logging. The rest of the class path, including its services, is hidden. */
    private static final class SharedLoader extends ClassLoader {

        static {
            registerAsParallelCapable();
        }

        SharedLoader() {
            super("api", getPlatformClassLoader());
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            String api = StateMachineProvider.class.getPackageName();
            boolean isApi = name.lastIndexOf('.') == api.length() && name.startsWith(api);
            if (!isApi && !LOGGING.matcher(name).matches()) {
                throw new ClassNotFoundException(name);
            }
            return Class.forName(name, false, StateMachineProvider.class.getClassLoader());
        }
    }
}
