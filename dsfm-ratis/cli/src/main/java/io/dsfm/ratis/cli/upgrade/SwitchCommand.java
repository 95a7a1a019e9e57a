package io.dsfm.ratis.cli.upgrade;

import io.dsfm.ratis.cli.common.DurationConverter;
import io.dsfm.ratis.cli.connect.GroupCommand;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The base of the commands that change the version. It has the options of a {@link VersionSwitch}. */
abstract class SwitchCommand extends GroupCommand {

    @Option(
            names = "--despite-differences",
            description =
                    "Switch even if a shadow of this version has found unintended differences or has compared nothing.")
    boolean isDespiteDifferences;

    @Option(
            names = "--allow-breaking-changes",
            description =
                    "Switch even if the version breaks clients or consumers, for example by renaming the service.")
    boolean allowsBreakingChanges;

    @Option(names = "--dry-run", description = "Try the version and report the expected pause, but do not switch.")
    boolean isDryRun;

    @Option(
            names = "--max-pause",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "Refuse to switch if results are expected to pause for longer than this, such as 500ms.")
    @Nullable
    Duration maxPause;
}
