package io.dsfm.ratis.node.upgrade.shadow;

import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.ProcessOptions;
import io.dsfm.ratis.node.instance.Build;
import io.dsfm.ratis.node.upgrade.version.ComparedVersions;
import java.io.IOException;
import java.time.Duration;

/**
 * A shadow and the baseline that it is compared with.
 *
 * @param profile the shadow's profile
 * @param baseline the profile of the instance whose variant is the baseline; the shadow runs a separate copy of it
 * @param outputBytesMax the maximum output size for one input
 * @param timeout the time limit for one input
 */
record ShadowSetup(
        InstanceProfile profile,
        InstanceProfile baseline,
        ComparedVersions versions,
        int outputBytesMax,
        Duration timeout) {

    static ShadowSetup of(Build next, Build baseline, int version, int outputBytesMax, Duration timeout) {
        return new ShadowSetup(
                next.profile(),
                baseline.profile(),
                new ComparedVersions(
                        baseline.provider(),
                        baseline.profile().label(),
                        version,
                        next.provider(),
                        next.profile().label()),
                outputBytesMax,
                timeout);
    }

    /** Returns the factory for the shadow's version. */
    MachineFactory laterMachines() throws IOException {
        return new MachineFactory(profile, versions.later(), outputBytesMax, timeout);
    }

    /** Returns the baseline's factory, with the shadow's process options unless either is an external program. */
    MachineFactory earlierMachines() throws IOException {
        ProcessOptions options = profile.hasProgram() ? ProcessOptions.DEFAULT : profile.process();
        InstanceProfile copy = new InstanceProfile(
                baseline.variant(),
                baseline.name(),
                baseline.settings(),
                baseline.hasProgram() ? baseline.process() : options,
                baseline.jar(),
                InstanceProfile.Role.SHADOW);
        return new MachineFactory(copy, versions.earlier(), outputBytesMax, timeout);
    }
}
