package io.dsfm.ratis.node.preflight;

import io.dsfm.ratis.application.jar.VariantJar;
import io.dsfm.ratis.application.jar.Variants;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.statemachine.ClassTransformer;
import io.dsfm.statemachine.StateMachineProvider;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns of a service whose bytecode lacks the checks that stop a call at its limits. */
public final class CallLimitCheck {

    private static final Logger LOG = LoggerFactory.getLogger(CallLimitCheck.class);

    private CallLimitCheck() {}

    public static void warn(NodeConfig config, VariantCheck.Chosen chosen) {
        Stream.concat(chosen.full().stream(), chosen.shadows().stream())
                .map(CallLimitCheck::describe)
                .filter(text -> !text.isEmpty())
                .distinct()
                .forEach(text -> LOG.warn("{}: node={}, group={}", text, config.node(), config.group()));
    }

    /** The warning, or empty if there is none. */
    private static String describe(StateMachineProvider provider) {
        Class<?> service = Variants.unwrap(provider).hostedClass();
        boolean isService = !provider.callTimeLimit().isZero() && service != Variants.classOf(provider);
        if (!isService || Variants.isTransformed(provider)) {
            return "";
        }
        String cause = provider instanceof VariantJar
                ? "has no class transformer; keep META-INF/services/" + ClassTransformer.class.getName()
                        + " of dsfm-service in its jar"
                : "is on the JVM's class path; load it from a jar, with the key 'variants[].jar'";
        return "the limits of a call cannot stop a handler that loops, allocates or exits, because " + service.getName()
                + " " + cause;
    }
}
