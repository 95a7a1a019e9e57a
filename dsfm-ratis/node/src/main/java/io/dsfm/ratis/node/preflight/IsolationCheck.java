package io.dsfm.ratis.node.preflight;

import io.dsfm.ratis.application.jar.Variants;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.statemachine.StateMachineProvider;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports the instances that cannot have their own class loader. */
public final class IsolationCheck {

    private static final Logger LOG = LoggerFactory.getLogger(IsolationCheck.class);

    private static final String MESSAGE =
            "cannot isolate instances in their own class loaders, because their classes are on"
                    + " the JVM's class path; they share static fields with each other and with the program, so avoid mutable static state, or"
                    + " load them with the key 'variants[].jar': node={}, group={}, instances={}";

    /** DSFM's own state machines, such as the warm-up's, are not the operator's concern. */
    private static final String OWN_PREFIX = "io.dsfm.ratis.";

    private IsolationCheck() {}

    public static void warn(NodeConfig config, VariantCheck.Chosen chosen) {
        Iterator<StateMachineProvider> full = chosen.full().iterator();
        Iterator<StateMachineProvider> shadows = chosen.shadows().iterator();
        List<String> sharing = new ArrayList<>();
        for (InstanceProfile instance : config.instances()) {
            StateMachineProvider provider = instance.isShadow() ? shadows.next() : full.next();
            boolean isOwn = Variants.unwrap(provider).hostedClass().getName().startsWith(OWN_PREFIX);
            if (instance.process() == null && !isOwn && !Variants.isIsolated(provider)) {
                sharing.add(instance.label());
            }
        }
        if (!sharing.isEmpty()) {
            LOG.warn(MESSAGE, config.node(), config.group(), sharing);
        }
    }
}
