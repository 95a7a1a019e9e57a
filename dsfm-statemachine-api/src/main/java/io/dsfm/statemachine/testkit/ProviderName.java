package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.VariantSource;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.stream.Stream;

/** Identifies a provider to a child JVM, which needs a no-argument constructor, a service entry or a variant source to instantiate it. */
record ProviderName(String className, String hostedClassName, String application, String variant) {

    static ProviderName of(StateMachineProvider provider) {
        return new ProviderName(
                provider.getClass().getName(),
                provider.hostedClass().getName(),
                provider.application(),
                provider.variant());
    }

    static ProviderName readFrom(DataInputStream in) throws IOException {
        return new ProviderName(in.readUTF(), in.readUTF(), in.readUTF(), in.readUTF());
    }

    void writeTo(DataOutputStream out) throws IOException {
        out.writeUTF(className);
        out.writeUTF(hostedClassName);
        out.writeUTF(application);
        out.writeUTF(variant);
    }

    /** Instantiates the provider; empty if it cannot be found by name. */
    Optional<StateMachineProvider> find() {
        try {
            Constructor<?> constructor = Class.forName(className).getDeclaredConstructor();
            constructor.setAccessible(true);
            if (constructor.newInstance() instanceof StateMachineProvider provider && isNamedBy(provider)) {
                return Optional.of(provider);
            }
        } catch (ReflectiveOperationException e) {
            // Fall back to the service loader.
        }
        return hosts().filter(this::isNamedBy)
                .findFirst()
                .or(this::constructHost)
                .or(() -> Providers.of(application, Thread.currentThread().getContextClassLoader()).stream()
                        .filter(this::isNamedBy)
                        .findFirst());
    }

    /** Finds a host that no variant source supplies, by a constructor that takes the hosted class and the variant. */
    private Optional<StateMachineProvider> constructHost() {
        try {
            Constructor<?> constructor = Class.forName(className).getDeclaredConstructor(Class.class, String.class);
            constructor.setAccessible(true);
            Object host = constructor.newInstance(Class.forName(hostedClassName), variant);
            return Optional.of((StateMachineProvider) host).filter(this::isNamedBy);
        } catch (ReflectiveOperationException e) {
            return Optional.empty();
        }
    }

    private Stream<StateMachineProvider> hosts() {
        if (hostedClassName.equals(className)) {
            return Stream.empty();
        }
        try {
            Class<?> hosted = Class.forName(hostedClassName);
            return ServiceLoader.load(VariantSource.class).stream()
                    .flatMap(source -> source.get().variantsOf(hosted).stream());
        } catch (ClassNotFoundException e) {
            return Stream.empty();
        }
    }

    private boolean isNamedBy(StateMachineProvider provider) {
        return equals(of(provider));
    }
}
