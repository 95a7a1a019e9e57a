package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.internal.ShardHash;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** Loads an earlier build in isolation, since its classes have the same names as those under test. */
final class PreviousJar extends URLClassLoader {

    /** The packages that a node shares with a jar. */
    private static final Set<String> API_PACKAGES =
            Set.of(StateMachineProvider.class.getPackageName(), ShardHash.class.getPackageName());

    private final Path jar;

    PreviousJar(Path jar) throws IOException {
        super(new URL[] {jar.toUri().toURL()}, getPlatformClassLoader());
        this.jar = jar;
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        boolean isApi = API_PACKAGES.contains(name.substring(0, Math.max(0, name.lastIndexOf('.'))));
        // A node supplies the logging libraries, so a build need not contain them.
        return isApi || (Libraries.isLogging(name) && findResource(name.replace('.', '/') + ".class") == null)
                ? Class.forName(name, false, StateMachineProvider.class.getClassLoader())
                : super.findClass(name);
    }

    /** Returns the jar's variants of an application, ordered by name. */
    List<StateMachineProvider> providers(String application) {
        List<StateMachineProvider> found = Providers.of(application, this);
        if (found.isEmpty()) {
            throw new IllegalArgumentException(
                    (Files.exists(jar) ? "no provider in the jar" : "no such file") + ": jar=" + jar
                            + ", accepted: a jar that lists a variant of '" + application + "' in META-INF/services");
        }
        return found;
    }
}
