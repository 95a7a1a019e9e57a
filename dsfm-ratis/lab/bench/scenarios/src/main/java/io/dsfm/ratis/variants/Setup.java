package io.dsfm.ratis.variants;

import io.dsfm.ratis.config.InstanceProfile;
import java.util.List;
import java.util.stream.Collectors;

/** The instances that the node runs in one measurement. */
record Setup(Scenario scenario, List<InstanceProfile> instances) {

    /** For example, {@code g1 a+b}. */
    String title() {
        return scenario.title() + " "
                + instances.stream().map(InstanceProfile::name).collect(Collectors.joining("+"));
    }
}
