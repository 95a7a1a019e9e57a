package io.dsfm.ratis.jar;

import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.TextFormat;
import io.dsfm.statemachine.VersionDifference;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.jar.JarFile;
import org.jspecify.annotations.Nullable;

/**
 * A variant loaded from its own jar. Each {@link #open} creates a new class loader with separate static state, which is
 * unloaded once the variant is unreachable. Variants on the {@link ApplicationClassPath} get the same wrapper.
 *
 * <p>Threading: thread-safe.
 */
public final class VariantJar implements StateMachineProvider {

    private final StateMachineProvider provider;
    private final ContextLoader contextLoader;

    VariantJar(StateMachineProvider provider, ContextLoader contextLoader) {
        this.provider = provider;
        this.contextLoader = contextLoader;
    }

    /**
     * Loads a variant.
     *
     * @param path a jar, whose manifest class path is honored, or a class directory
     * @param application the application name
     * @param variant the variant name; empty if the jar has only one variant of the application
     * @throws IOException if the variant cannot be loaded
     */
    public static StateMachineProvider open(Path path, String application, String variant) throws IOException {
        requireReadable(path);
        VariantLoader loader = new VariantLoader(path.toUri().toURL());
        ContextLoader contextLoader = new ContextLoader(loader);
        boolean isFound = false;
        try {
            List<String> all = new ArrayList<>();
            StateMachineProvider found = contextLoader.call(() -> find(loader, application, variant, all));
            if (found == null) {
                throw new IOException("the jar does not have "
                        + (variant.isEmpty() ? "a single variant" : "variant '" + variant + "'") + " of application '"
                        + application + "': jar=" + path + ", has="
                        + (all.isEmpty() ? "no provider in META-INF/services" : String.join(", ", all)));
            }
            isFound = true;
            return new VariantJar(found, contextLoader);
        } catch (ServiceConfigurationError | LinkageError e) {
            throw new IOException(
                    "a provider in the jar cannot be loaded; the jar must include all dependencies except the DSFM API and SLF4J: jar="
                            + path + ", " + (e instanceof LinkageError ? e : e.getMessage()),
                    e);
        } finally {
            if (!isFound) {
                loader.close();
            }
        }
    }

    /** Needed because URLClassLoader silently skips a file that is not a jar. */
    private static void requireReadable(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            try (JarFile jar = new JarFile(path.toFile())) {
                jar.size();
            } catch (IOException e) {
                throw new IOException("not a jar: file=" + path + ", " + e, e);
            }
        }
    }

    private static @Nullable StateMachineProvider find(
            ClassLoader loader, String application, String variant, List<String> all) {
        List<StateMachineProvider> found = new ArrayList<>();
        for (StateMachineProvider each : ServiceLoader.load(StateMachineProvider.class, loader)) {
            if (each.application().equals(application)
                    && (variant.isEmpty() || each.variant().equals(variant))) {
                found.add(each);
            }
            all.add(each.application() + "/" + each.variant());
        }
        return found.size() == 1 ? found.get(0) : null;
    }

    Class<?> providerClass() {
        return provider.getClass();
    }

    @Override
    public String application() {
        return provider.application();
    }

    @Override
    public String variant() {
        return provider.variant();
    }

    @Override
    public int specificationVersion() {
        return provider.specificationVersion();
    }

    @Override
    public int minSpecificationVersion() {
        return provider.minSpecificationVersion();
    }

    @Override
    public boolean canDowngradeTo(int earlierVersion) {
        return contextLoader.call(() -> provider.canDowngradeTo(earlierVersion));
    }

    @Override
    public boolean readsSnapshotsOf(int otherVersion) {
        return contextLoader.call(() -> provider.readsSnapshotsOf(otherVersion));
    }

    @Override
    public VersionDifference.Intent intentOf(VersionDifference difference) {
        return contextLoader.call(() -> provider.intentOf(difference));
    }

    @Override
    public StateMachine create() {
        return contextLoader.call(() -> JarMachine.of(provider.create(), contextLoader));
    }

    @Override
    public StateMachine create(Map<String, String> settings) {
        return contextLoader.call(() -> JarMachine.of(provider.create(settings), contextLoader));
    }

    @Override
    public TextFormat textFormat() {
        return new JarTextFormat(contextLoader.call(provider::textFormat), contextLoader);
    }
}
