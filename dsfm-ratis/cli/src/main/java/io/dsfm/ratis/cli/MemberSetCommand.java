package io.dsfm.ratis.cli;

import io.dsfm.ratis.config.HostPort;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dsfm member set}: changes a member's addresses. */
@Command(
        name = "set",
        description = {
            "Changes the addresses of a member.",
            "First put the new addresses in the node's own configuration and restart it."
        })
final class MemberSetCommand extends GroupCommand {

    @Parameters(paramLabel = "NODE", description = "The node id.")
    private String node;

    @Option(names = "--raft-address", paramLabel = "HOST:PORT", description = "The new address for other nodes.")
    private @Nullable HostPort raft;

    @Option(names = "--client-address", paramLabel = "HOST:PORT", description = "The new address for clients.")
    private @Nullable HostPort client;

    @Option(
            names = "--http-address",
            paramLabel = "HOST:PORT",
            description = "The new address for the live page and monitoring.")
    private @Nullable HostPort http;

    @Override
    public Integer call() throws Exception {
        if (raft == null && client == null && http == null) {
            throw usageError(
                    "nothing to change: give at least one of --raft-address, --client-address and --http-address");
        }
        boolean isChanged = new MemberSteps(group).set(node, raft, client, http);
        print("the addresses of " + node + (isChanged ? " are updated" : " are already up to date"));
        return ExitCode.OK.code();
    }
}
