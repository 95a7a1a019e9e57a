package io.dsfm.ratis.application.jar;

import io.dsfm.statemachine.SchemaChange;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.TextFormat;
import io.dsfm.statemachine.VersionDifference;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.jar.JarFile;

/**
 * A variant loaded from its own jar. Each {@link #open} creates a new class loader with separate static state, which is
 * unloaded once the variant is unreachable. Variants on the {@link ApplicationClassPath} get the same wrapper.
 *
 * <p>Threading: thread-safe.
 */
public final class VariantJar implements StateMachineProvider {

    private final StateMachineProvider provider;
    private final ContextLoader contextLoader;
    private final boolean isFromSource;
    private volatile boolean isDeployed;

    VariantJar(StateMachineProvider provider, ContextLoader contextLoader, boolean isFromSource) {
        this.provider = provider;
        this.contextLoader = contextLoader;
        this.isFromSource = isFromSource;
    }

    /**
     * Loads a variant.
     *
     * @param path a jar, whose manifest class path is honored, or a class directory
     * @param variant the variant name; empty for the jar's only variant of the application, or for the first if all come
     *     from a {@link io.dsfm.statemachine.VariantSource}
     * @throws IOException if the variant cannot be loaded
     */
    public static StateMachineProvider open(Path path, String application, String variant) throws IOException {
        requireReadable(path);
        VariantLoader loader = new VariantLoader(path.toUri().toURL());
        VariantJar found = null;
        try {
            loader.findTransformers();
            found = new ContextLoader(loader).call(() -> find(path, loader, application, variant));
            return found;
        } catch (VariantSources.InvalidVariantError e) {
            throw new IOException("the jar has an invalid variant: jar=" + path + ", " + e.getMessage(), e);
        } catch (ServiceConfigurationError | LinkageError e) {
            throw new IOException(
                    "a provider in the jar cannot be loaded; the jar must include all dependencies except the DSFM API and SLF4J: jar="
                            + path + ", " + (e instanceof LinkageError ? e : e.getMessage()),
                    e);
        } finally {
            if (found == null) {
                loader.close();
            }
        }
    }

    /** Like {@link #open}, for a jar that may execute the log only once the log names it. */
    public static StateMachineProvider openDeployed(Path path, String application, String variant) throws IOException {
        VariantJar jar = (VariantJar) open(path, application, variant);
        jar.isDeployed = true;
        return jar;
    }

    public static boolean isDeployed(StateMachineProvider build) {
        return build instanceof VariantJar jar && jar.isDeployed;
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

    private static VariantJar find(Path path, ClassLoader loader, String application, String variant)
            throws IOException {
        List<VariantJar> found = new ArrayList<>();
        for (StateMachineProvider each : ServiceLoader.load(StateMachineProvider.class, loader)) {
            found.add(new VariantJar(each, new ContextLoader(loader), false));
        }
        for (StateMachineProvider each : VariantSources.variants(loader)) {
            found.add(new VariantJar(each, new ContextLoader(loader), true));
        }
        List<String> all = found.stream().map(Variants::nameOf).toList();
        found.removeIf(each -> !each.application().equals(application)
                || !(variant.isEmpty() || each.variant().equals(variant)));
        // The variants of a source come last, and the first of them is its default.
        boolean hasDefault = variant.isEmpty() && !found.isEmpty() && found.get(0).isFromSource;
        if (found.size() == 1 || hasDefault) {
            return found.get(0);
        }
        throw new IOException(
                "the jar does not have " + (variant.isEmpty() ? "a single variant" : "variant '" + variant + "'")
                        + " of application '" + application + "': jar=" + path + ", has="
                        + (all.isEmpty() ? "no provider in META-INF/services" : String.join(", ", all)));
    }

    boolean isFromSource() {
        return isFromSource;
    }

    ClassLoader loader() {
        return contextLoader.loader();
    }

    StateMachineProvider provider() {
        return provider;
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
    public VersionDifference.Intent intentOf(VersionDifference difference, byte[] earlierSchema) {
        return contextLoader.call(() -> provider.intentOf(difference, earlierSchema));
    }

    @Override
    public int requiredOutputBytes() {
        return contextLoader.call(provider::requiredOutputBytes);
    }

    @Override
    public Duration callTimeLimit() {
        return provider.callTimeLimit();
    }

    @Override
    public byte[] schema() {
        return contextLoader.call(provider::schema);
    }

    @Override
    public List<SchemaChange> changesFrom(byte[] earlierSchema) {
        return contextLoader.call(() -> provider.changesFrom(earlierSchema));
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
        return contextLoader.wrap(TextFormat.class, contextLoader.call(provider::textFormat));
    }
}
