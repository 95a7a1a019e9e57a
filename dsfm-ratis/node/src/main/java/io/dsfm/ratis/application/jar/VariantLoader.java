package io.dsfm.ratis.application.jar;

import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.internal.ServiceTables;
import java.io.IOException;
import java.net.URL;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Loads a variant's classes in isolation, so that several builds with the same class names can coexist. */
final class VariantLoader extends BuildLoader {

    static {
        registerAsParallelCapable();
    }

    /** Null until the first class of RocksDB is needed. Guarded by this loader's lock. */
    private @Nullable RocksDbLoader rocksDb;

    VariantLoader(URL jar) {
        super("variant " + jar.getPath(), new URL[] {jar}, new SharedLoader());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        RocksDbLoader shared = name.startsWith(RocksDbLoader.PACKAGE_PREFIX) ? rocksDb() : null;
        return shared == null ? super.loadClass(name, resolve) : shared.loadClass(name);
    }

    private synchronized @Nullable RocksDbLoader rocksDb() throws ClassNotFoundException {
        try {
            if (rocksDb == null) {
                rocksDb = RocksDbLoader.of(this);
            }
            return rocksDb;
        } catch (IOException e) {
            throw new ClassNotFoundException("cannot read RocksDB from the jar: " + e, e);
        }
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
