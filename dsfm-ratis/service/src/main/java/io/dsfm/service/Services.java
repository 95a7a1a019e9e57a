package io.dsfm.service;

import io.dsfm.service.runtime.ServiceProvider;
import io.dsfm.statemachine.StateMachineProvider;
import java.util.List;

/** Turns a {@link Service} class into variants, for an embedded node or a test. */
public final class Services {

    private Services() {}

    /**
     * Returns one variant for each storage engine on the class path, {@code heap} first.
     *
     * @throws IllegalArgumentException if the class is not a valid service; the message names every missing or mistyped
     *     handler
     */
    public static List<StateMachineProvider> variants(Class<?> service) {
        return List.copyOf(ServiceProvider.of(service));
    }

    /**
     * Returns the variant that uses one storage engine.
     *
     * @param name the name of the engine, such as {@code heap} or {@code disk}, or of the variant
     * @throws IllegalArgumentException as {@link #variants} does, or if the engine is not on the class path
     */
    public static StateMachineProvider variant(Class<?> service, String name) {
        List<ServiceProvider> all = ServiceProvider.of(service);
        return all.stream()
                .filter(provider ->
                        provider.engine().equals(name) || provider.variant().equals(name))
                .findFirst()
                .orElseThrow(
                        () -> new IllegalArgumentException("unknown storage engine: name='" + name + "', accepted: "
                                + all.stream().map(ServiceProvider::engine).toList()
                                + (name.equals("disk") ? "; add the dependency dsfm-service-disk" : "")));
    }
}
