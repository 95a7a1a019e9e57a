package io.dsfm.maelstrom.node;

import io.dsfm.ratis.node.NodeStartException;
import io.dsfm.statemachine.StateMachineProvider;
import java.util.List;

/**
 * The replicated application under test: the {@link BundledStore}, or a {@link UserApplication}.
 *
 * <p>Threading: immutable.
 */
interface Application {

    /** The variants that the node at this position in {@code node_ids} runs. Loading them may take seconds. */
    List<StateMachineProvider> variants(int position) throws NodeStartException;

    Translator newTranslator();

    /** Whether this reply to an input may become a definite error, and must therefore be final. */
    boolean mayBeRejection(byte[] reply);
}
