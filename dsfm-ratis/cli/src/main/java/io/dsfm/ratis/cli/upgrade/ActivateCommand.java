package io.dsfm.ratis.cli.upgrade;

import io.dsfm.ratis.cli.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "activate",
        description = {
            "Switches the group to another version of the application, keeping all state.",
            "All nodes switch at the same input. Results do not pause if the new build also executes the active version, or takes over its state as a service does; otherwise they wait while the state is converted or migrated.",
            "First, each reachable node that has to change builds tries the version without changing its state, one node at a time. Nothing changes unless a majority is reachable and every reachable node can switch. The switch is also refused if a shadow has found unintended differences or has compared nothing, or if the version would break clients or consumers."
        })
public final class ActivateCommand extends SwitchCommand {

    @Parameters(paramLabel = "VERSION", description = "The specification version to switch to.")
    private int version;

    @Override
    public Integer call() throws Exception {
        if (version < 1) {
            throw usageError("VERSION: found " + version + "; accepted: a number from 1");
        }
        new VersionSwitch(this, group).run(version, null, isDryRun);
        return ExitCode.OK.code();
    }
}
