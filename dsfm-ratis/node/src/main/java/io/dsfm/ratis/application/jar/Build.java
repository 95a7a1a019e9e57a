package io.dsfm.ratis.application.jar;

import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.statemachine.StateMachineProvider;
import java.util.LinkedHashMap;
import java.util.Map;

/** A build, and its profile on this node. */
public record Build(InstanceProfile profile, StateMachineProvider provider) {

    /** Returns the newest version that the build executes. */
    public int version() {
        return provider.specificationVersion();
    }

    /** Whether this is a service on the disk engine. Any other state machine may also call a variant {@code disk}. */
    public boolean usesDiskEngine() {
        boolean isService = Variants.classOf(provider).getName().endsWith(".service.runtime.ServiceProvider");
        return isService && !profile.hasProgram() && profile.variant().matches("(.+-)?disk");
    }

    /** Returns a copy with one setting added or replaced. */
    public Build withSetting(String key, String value) {
        Map<String, String> settings = new LinkedHashMap<>(profile.settings());
        settings.put(key, value);
        return new Build(
                new InstanceProfile(
                        profile.variant(), profile.name(), settings, profile.process(), profile.jar(), profile.role()),
                provider);
    }
}
