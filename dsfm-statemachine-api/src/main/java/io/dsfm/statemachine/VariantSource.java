package io.dsfm.statemachine;

import java.util.List;

/**
 * Supplies variants that have no provider class of their own, such as those that a library builds from configuration.
 * DSFM finds sources with {@link java.util.ServiceLoader}, wherever it looks for a {@link StateMachineProvider}.
 */
public interface VariantSource {

    /**
     * Returns the variants, possibly none. The first variant of an application is the default where a jar is named
     * without a variant.
     *
     * @param loader the class loader in which DSFM is looking for variants
     * @throws IllegalArgumentException if a variant is invalid; DSFM then prints the message and does not start
     */
    List<StateMachineProvider> variants(ClassLoader loader);

    /**
     * Returns the variants with this {@linkplain StateMachineProvider#hostedClass hosted class}, whether or not
     * {@link #variants} includes them. The test kit uses it to recreate a variant in a child JVM.
     */
    default List<StateMachineProvider> variantsOf(Class<?> hostedClass) {
        return List.of();
    }
}
