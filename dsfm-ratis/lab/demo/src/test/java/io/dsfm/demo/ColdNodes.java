package io.dsfm.demo;

import io.dsfm.ratis.cluster.NodeCommandLine;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** The nodes that a test starts create no CDS archive, which would take seconds of CPU time. */
public final class ColdNodes implements BeforeEachCallback, AfterEachCallback {

    @Override
    public void beforeEach(ExtensionContext test) {
        System.setProperty(NodeCommandLine.NO_WARM_UP, "true");
    }

    @Override
    public void afterEach(ExtensionContext test) {
        System.clearProperty(NodeCommandLine.NO_WARM_UP);
    }
}
