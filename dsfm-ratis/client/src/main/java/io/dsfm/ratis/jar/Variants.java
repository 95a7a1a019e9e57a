package io.dsfm.ratis.jar;

import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Finds the variants that are installed. */
public final class Variants {

    private Variants() {}

    /**
     * Returns the providers on the application's class path, then those on this program's.
     *
     * @throws java.util.ServiceConfigurationError if a provider cannot be loaded
     */
    public static List<StateMachineProvider> all() {
        return all(ApplicationClassPath.ofProcess());
    }

    static List<StateMachineProvider> all(ApplicationClassPath application) {
        ClassLoader own = application.loader().orElse(null);
        return application.services(StateMachineProvider.class).stream()
                .map(provider -> own != null && own.equals(provider.getClass().getClassLoader())
                        ? new VariantJar(provider, new ContextLoader(own))
                        : provider)
                .toList();
    }

    /** Returns the class that the application wrote for a provider. */
    public static Class<?> classOf(StateMachineProvider provider) {
        return provider instanceof VariantJar wrapper ? wrapper.providerClass() : provider.getClass();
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
