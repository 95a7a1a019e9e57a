package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.VariantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.ServiceLoader;

/** Finds providers as a node does. */
final class Providers {

    private Providers() {}

    /** Returns the variants of an application, including those of each {@link VariantSource}, ordered by name. */
    static List<StateMachineProvider> of(String application, ClassLoader loader) {
        List<StateMachineProvider> all = new ArrayList<>();
        ServiceLoader.load(StateMachineProvider.class, loader).forEach(all::add);
        ServiceLoader.load(VariantSource.class, loader).forEach(source -> all.addAll(source.variants(loader)));
        return all.stream()
                .filter(provider -> provider.application().equals(application))
                .sorted(Comparator.comparing(StateMachineProvider::variant))
                .toList();
    }

    /** Whether the provider's machines are a library's, and call the application by reflection. */
    static boolean isHost(StateMachineProvider provider) {
        return provider.hostedClass() != provider.getClass();
    }
}
