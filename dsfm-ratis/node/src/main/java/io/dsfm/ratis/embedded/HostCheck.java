package io.dsfm.ratis.embedded;

import io.dsfm.ratis.application.host.JvmFlags;
import io.dsfm.ratis.application.jar.Variants;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.ConfigException.Problem;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import java.io.IOException;
import java.util.ServiceConfigurationError;

/** Checks before startup that the Java host processes of a configuration can find their classes. */
final class HostCheck {

    private HostCheck() {}

    /** A child JVM gets only this JVM's class path, so DSFM must be on it, and the variant must be registered there. */
    static void check(NodeConfig config) throws ConfigException {
        for (int i = 0; i < config.instances().size(); i++) {
            InstanceProfile instance = config.instances().get(i);
            if (instance.process() == null || instance.hasProgram()) {
                continue;
            }
            if (!JvmFlags.canStartChild()) {
                throw problem(
                        config,
                        i,
                        JvmFlags.NO_CHILD,
                        "none, or DSFM's jars on the class path; extract a Spring Boot jar with"
                                + " 'java -Djarmode=tools -jar app.jar extract'");
            }
            try {
                if (instance.jar() == null) {
                    Variants.find(config.application(), instance.variant(), "");
                }
            } catch (IOException | ServiceConfigurationError e) {
                throw problem(
                        config,
                        i,
                        String.valueOf(e.getMessage()),
                        "none, or a variant that a host process can find in META-INF/dsfm/services or"
                                + " META-INF/services");
            }
        }
    }

    private static ConfigException problem(NodeConfig config, int instance, String found, String accepted) {
        return new ConfigException(new Problem(
                "node " + config.node() + " of group " + config.group(),
                "variants[" + instance + "].process",
                found,
                accepted));
    }
}
