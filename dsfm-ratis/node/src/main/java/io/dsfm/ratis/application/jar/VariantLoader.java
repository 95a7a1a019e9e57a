package io.dsfm.ratis.application.jar;

import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.internal.ServiceTables;
import java.net.URL;
import java.util.Set;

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

        private static final Set<String> API_PACKAGES =
                Set.of(StateMachineProvider.class.getPackageName(), ServiceTables.class.getPackageName());

        static {
            registerAsParallelCapable();
        }

        SharedLoader() {
            super("api", getPlatformClassLoader());
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            String packageName = name.substring(0, Math.max(0, name.lastIndexOf('.')));
            if (!API_PACKAGES.contains(packageName) && !LOGGING.matcher(name).matches()) {
                throw new ClassNotFoundException(name);
            }
            return Class.forName(name, false, StateMachineProvider.class.getClassLoader());
        }
    }
}
