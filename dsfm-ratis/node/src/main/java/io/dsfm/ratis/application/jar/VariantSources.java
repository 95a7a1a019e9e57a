package io.dsfm.ratis.application.jar;

import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.VariantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;

/** Asks the {@link VariantSource}s of a class loader for their variants. */
final class VariantSources {

    /** A source has rejected a variant, or has failed. The message is meant for the application's author. */
    static final class InvalidVariantError extends ServiceConfigurationError {

        private static final long serialVersionUID = 1L;

        InvalidVariantError(String message, Throwable cause) {
            super(message, cause);
        }
    }

    private VariantSources() {}

    /**
     * Returns the variants in the order of their sources, which run with {@code loader} as the context class loader.
     *
     * @throws ServiceConfigurationError if a source cannot be loaded, or throws an exception
     */
    static List<StateMachineProvider> variants(ClassLoader loader) {
        List<StateMachineProvider> found = new ArrayList<>();
        new ContextLoader(loader).run(() -> {
            for (VariantSource source : ServiceLoader.load(VariantSource.class, loader)) {
                found.addAll(ask(source, loader));
            }
        });
        return found;
    }

    private static List<StateMachineProvider> ask(VariantSource source, ClassLoader loader) {
        try {
            return List.copyOf(source.variants(loader));
        } catch (IllegalArgumentException e) {
            throw new InvalidVariantError(e.getMessage() == null ? e.toString() : e.getMessage(), e);
        } catch (ExceptionInInitializerError e) {
            throw new InvalidVariantError("a static initializer failed: " + e.getCause(), e);
        } catch (RuntimeException e) {
            throw new InvalidVariantError(source.getClass().getName() + " failed: " + e, e);
        }
    }
}
