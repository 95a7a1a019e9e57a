package io.dsfm.ratis.node;

import io.dsfm.ratis.application.jar.Variants;
import io.dsfm.ratis.node.NodeStartException.Kind;
import io.dsfm.statemachine.StateMachineProvider;
import java.util.List;
import java.util.ServiceConfigurationError;

/**
 * The state machine variants that a node can run.
 *
 * <p>Threading: immutable.
 */
public final class StateMachineCatalog {

    private final List<StateMachineProvider> providers;

    /** Creates a catalog of the given providers. */
    public StateMachineCatalog(List<StateMachineProvider> providers) {
        this.providers = List.copyOf(providers);
    }

    /**
     * Creates a catalog of all providers that {@link java.util.ServiceLoader} finds on the class path,
     * including {@code DSFM_CLASSPATH} if the launcher started this program. Includes the variants of every
     * {@link io.dsfm.statemachine.VariantSource}, such as services.
     *
     * @throws NodeStartException if a registered provider cannot be loaded, or a service is invalid
     */
    public static StateMachineCatalog load() throws NodeStartException {
        try {
            return new StateMachineCatalog(
                    Variants.all().stream().map(Variants::isolateIfBundled).toList());
        } catch (ServiceConfigurationError | LinkageError e) {
            throw new NodeStartException(
                    Kind.CONFIGURATION,
                    "a state machine provider cannot be loaded: " + (e instanceof LinkageError ? e : e.getMessage()),
                    e);
        }
    }

    /** The providers, in discovery order. */
    public List<StateMachineProvider> providers() {
        return providers;
    }
}
