package io.dsfm.ratis.application.jar;

import io.dsfm.ratis.application.jar.jvm.IsolationError;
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
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.jar.JarFile;

/**
 * A variant loaded from its own jar. Variants on the {@link ApplicationClassPath} get the same wrapper. A node creates its machines
 * through a {@link MachineSource} for each instance. Those that {@link #create()} returns share their static fields with each other, so
 * they belong on one thread. A loader is unloaded once it is unreachable.
 *
 * <p>Threading: thread-safe.
 */
public final class VariantJar implements StateMachineProvider {

    private final StateMachineProvider provider;
    private final BuildLoader loader;
    private final ContextLoader contextLoader;
    private final boolean isFromSource;
    private volatile boolean isDeployed;
    private volatile long replacedJar;
    private volatile boolean sharesStatics;

    VariantJar(StateMachineProvider provider, BuildLoader loader, boolean isFromSource) {
        this.provider = provider;
        this.loader = loader;
        this.contextLoader = new ContextLoader(loader);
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

    /** Returns this variant with all its machines in the provider's class loader, to find state that is kept in static fields. */
    public StateMachineProvider withSharedStatics() {
        VariantJar sharing = new VariantJar(provider, loader, isFromSource);
        sharing.sharesStatics = true;
        return sharing;
    }

    public static boolean isDeployed(StateMachineProvider build) {
        return build instanceof VariantJar jar && jar.isDeployed;
    }

    /** Lets a build run wherever the log names the deployed jar with this fingerprint. */
    static void markAsFix(StateMachineProvider build, long replaced) {
        if (build instanceof VariantJar jar) {
            jar.replacedJar = replaced;
        }
    }

    /** Returns the fingerprint of the deployed jar that a build replaces, or 0. */
    static long replacedJar(StateMachineProvider build) {
        return build instanceof VariantJar jar ? jar.replacedJar : 0;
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

    private static VariantJar find(Path path, BuildLoader loader, String application, String variant)
            throws IOException {
        List<VariantJar> found = new ArrayList<>();
        for (StateMachineProvider each : ServiceLoader.load(StateMachineProvider.class, loader)) {
            found.add(new VariantJar(each, loader, false));
        }
        for (StateMachineProvider each : VariantSources.variants(loader)) {
            found.add(new VariantJar(each, loader, true));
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

    /** Whether a build has needed nothing so far that a copy of its jar would lack. */
    static boolean isSelfContained(StateMachineProvider build) {
        return build instanceof VariantJar jar
                && !(jar.loader instanceof ApplicationLoader classPath && classPath.hasBorrowed());
    }

    boolean isFromSource() {
        return isFromSource;
    }

    BuildLoader loader() {
        return loader;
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
    public int outputBytes(int version) {
        return contextLoader.call(() -> provider.outputBytes(version));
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
    public boolean allowsSecondMachine() {
        return contextLoader.call(provider::allowsSecondMachine);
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
        return createWith(StateMachineProvider::create);
    }

    @Override
    public StateMachine create(Map<String, String> settings) {
        return createWith(copy -> copy.create(settings));
    }

    private StateMachine createWith(Function<StateMachineProvider, StateMachine> factory) {
        ClassCopies copies = loader.copies();
        String name = Variants.nameOf(provider);
        try {
            if (sharesStatics) {
                return wrap(copies.original(), factory);
            }
            ClassCopy classes = withoutLeftovers(copies.ofVariant(name), factory, System.err::println);
            copies.replaceOfVariant(name, classes);
            return createIn(classes, factory);
        } catch (IsolationError e) {
            // A command runs its variants on one thread, so they can share classes that cannot be initialized twice.
            if (!copies.tryShareOriginal(name)) {
                throw e;
            }
            return createIn(copies.original(), factory);
        }
    }

    /** Returns the classes for the next machine; see {@link Leftovers#choose}. A service keeps its state only in its tables. */
    ClassCopy withoutLeftovers(
            ClassCopy held, Function<StateMachineProvider, StateMachine> factory, Consumer<String> warn) {
        return isService() ? held : leftovers().choose(held, classes -> wrap(classes, factory), warn);
    }

    /** Like {@link Builds#isService}, which a host process cannot load, because that class needs a logging library. */
    private boolean isService() {
        return !callTimeLimit().isZero();
    }

    private Leftovers leftovers() {
        return loader.copies().leftoversOf(Variants.nameOf(provider));
    }

    StateMachine createIn(ClassCopy classes, Function<StateMachineProvider, StateMachine> factory) {
        JarMachine machine = wrap(classes, factory);
        if (!isService()) {
            leftovers().onCreated(machine);
        }
        return machine;
    }

    private JarMachine wrap(ClassCopy classes, Function<StateMachineProvider, StateMachine> factory) {
        classes.requireIsolated();
        try {
            return classes.context().call(() -> JarMachine.of(factory.apply(providerIn(classes)), classes));
        } catch (RuntimeException | Error e) {
            classes.throwIfClash(e);
            throw e;
        }
    }

    private StateMachineProvider providerIn(ClassCopy classes) {
        // The provider of a bundled sample is on the JVM's class path, whose classes all groups would share.
        boolean isOfBuild = isFromSource || loader.equals(provider.getClass().getClassLoader());
        if (isOfBuild && classes.equals(loader.copies().original())) {
            return provider;
        }
        String name = Variants.nameOf(provider);
        return classes.providers().stream()
                .filter(copy -> Variants.nameOf(copy).equals(name))
                .filter(copy -> copy.specificationVersion() == specificationVersion())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(
                        "the build no longer lists its variant; restore its files, or restart: variant=" + name));
    }

    @Override
    public TextFormat textFormat() {
        TextFormat format = contextLoader.call(provider::textFormat);
        // The default format and a service's run none of the application's code.
        if (isFromSource || !loader.equals(format.getClass().getClassLoader())) {
            return contextLoader.wrap(TextFormat.class, format);
        }
        ClassCopy classes = loader.copies().forText();
        ContextLoader context = classes.context();
        return context.wrap(
                TextFormat.class, context.call(() -> providerIn(classes).textFormat()));
    }
}
