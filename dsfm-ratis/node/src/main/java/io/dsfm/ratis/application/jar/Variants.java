package io.dsfm.ratis.application.jar;

import io.dsfm.statemachine.OnDiskProvider;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.VariantSource;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Finds the variants that are installed. */
public final class Variants {

    /** Set by the launcher, and inherited by the nodes that its commands start. */
    private static final String HOME_PROPERTY = "dsfm.home";

    private static final String SAMPLE_PREFIX = "io.dsfm.sample.";

    static {
        TemporaryMachineDirectories.install();
    }

    private Variants() {}

    /**
     * Returns the providers on the application's class path, then those on this program's, and then the variants
     * that their {@link VariantSource}s supply. If both class paths have the same variant, the application's wins.
     *
     * @throws java.util.ServiceConfigurationError if a provider cannot be loaded, or a source rejects a variant
     */
    public static List<StateMachineProvider> all() {
        return all(ApplicationClassPath.ofProcess());
    }

    /** Like {@link #all()}, but reads the application's jars again, in a new class loader. */
    public static List<StateMachineProvider> reloaded() {
        return all(new ApplicationClassPath(System.getProperty(ApplicationClassPath.PROPERTY, "")));
    }

    /** Like {@link #all()}, for another class path. The application's variants are {@link VariantJar}s. */
    public static List<StateMachineProvider> all(ApplicationClassPath application) {
        OlderBudgets.requireValid();
        BuildLoader own = (BuildLoader) application.loader().orElse(null);
        List<StateMachineProvider> all = new ArrayList<>();
        for (StateMachineProvider provider : application.services(StateMachineProvider.class)) {
            all.add(
                    own != null && own.equals(provider.getClass().getClassLoader())
                            ? new VariantJar(provider, own, false)
                            : provider);
        }
        Set<String> ofApplication = new HashSet<>();
        if (own != null) {
            for (StateMachineProvider provider : VariantSources.variants(own)) {
                all.add(new VariantJar(provider, own, true));
                ofApplication.add(nameOf(provider));
            }
        }
        ClassLoader program = Objects.requireNonNullElse(
                Thread.currentThread().getContextClassLoader(), ClassLoader.getSystemClassLoader());
        VariantSources.variants(program).stream()
                .filter(provider -> !ofApplication.contains(nameOf(provider)))
                .forEach(all::add);
        return withoutReplacedSamples(all);
    }

    /**
     * A copy of a bundled sample may keep its names. It then replaces all variants of the sample, so that none runs beside the
     * changed copy. Variants with new names are only added.
     */
    private static List<StateMachineProvider> withoutReplacedSamples(List<StateMachineProvider> all) {
        Predicate<StateMachineProvider> isOwn = VariantJar.class::isInstance;
        Set<String> ownNames = all.stream().filter(isOwn).map(Variants::nameOf).collect(Collectors.toSet());
        Set<String> replaced = all.stream()
                .filter(isOwn.negate())
                .filter(bundled -> ownNames.contains(nameOf(bundled)))
                .map(StateMachineProvider::application)
                .collect(Collectors.toSet());
        return all.stream()
                .filter(isOwn.or(bundled -> !replaced.contains(bundled.application())))
                .toList();
    }

    /**
     * Gives each instance of the launcher's bundled sample its own class loader, and returns any other provider unchanged. A
     * program that embeds DSFM may rely on sharing static fields with the classes on its class path.
     */
    public static StateMachineProvider isolateIfBundled(StateMachineProvider provider) {
        if (System.getProperty(HOME_PROPERTY) == null
                || !provider.getClass().getName().startsWith(SAMPLE_PREFIX)) {
            return provider;
        }
        URL jar = provider.getClass().getProtectionDomain().getCodeSource().getLocation();
        return new VariantJar(provider, new ApplicationLoader(new URL[] {jar}, Variants.class.getClassLoader()), false);
    }

    /** Whether each instance of a variant has its own copy of the application's classes. */
    public static boolean isIsolated(StateMachineProvider provider) {
        // A source can list a class that the JVM's class path supplies.
        return provider instanceof VariantJar jar
                && (!jar.isFromSource()
                        || jar.loader().equals(jar.provider().hostedClass().getClassLoader()));
    }

    static String nameOf(StateMachineProvider provider) {
        return provider.application() + "/" + provider.variant();
    }

    /**
     * Whether a {@link VariantSource} in a jar or on the application's class path supplied the provider. Its {@linkplain
     * #classOf class} then belongs to a library, and says nothing about where the application's code is.
     */
    public static boolean isFromSource(StateMachineProvider provider) {
        return provider instanceof VariantJar wrapper && wrapper.isFromSource();
    }

    /**
     * Loads those classes of a machine that the running build has needed so far, so that its first inputs do not wait for
     * them. Does nothing unless both come from a jar or from the application's class path.
     */
    public static void preload(StateMachine next, StateMachineProvider running) {
        if (next instanceof JarMachine target && running instanceof VariantJar model) {
            target.classes.preloadLike(model.loader());
        }
    }

    /** Whether a provider's hosted class was loaded through a class transformer of its build. */
    public static boolean isTransformed(StateMachineProvider provider) {
        Class<?> hosted = unwrap(provider).hostedClass();
        return hosted.getClassLoader() instanceof BuildLoader loader && loader.transforms(hosted.getName());
    }

    /** Whether the provider's machines get a private directory. */
    public static boolean isOnDisk(StateMachineProvider provider) {
        return unwrap(provider) instanceof OnDiskProvider;
    }

    /** Returns the class that the application wrote for a provider. */
    public static Class<?> classOf(StateMachineProvider provider) {
        return unwrap(provider).getClass();
    }

    /** Returns the application's own provider, whose machines are not wrapped and set no context class loader. */
    public static StateMachineProvider unwrap(StateMachineProvider provider) {
        return provider instanceof VariantJar wrapper ? wrapper.provider() : provider;
    }

    /**
     * Returns the variant's provider.
     *
     * @param jar the jar to load it from; empty for the class path
     * @throws IOException if the variant is not found
     */
    public static StateMachineProvider find(String application, String variant, String jar) throws IOException {
        if (!jar.isEmpty()) {
            return VariantJar.open(Path.of(jar), application, variant);
        }
        for (StateMachineProvider provider : all()) {
            if (provider.application().equals(application) && provider.variant().equals(variant)) {
                return provider;
            }
        }
        throw new IOException("no such variant on the class path: application=" + application + ", variant=" + variant);
    }
}
