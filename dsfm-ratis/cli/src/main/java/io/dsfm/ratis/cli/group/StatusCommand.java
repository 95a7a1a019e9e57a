package io.dsfm.ratis.cli.group;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.DurationConverter;
import io.dsfm.ratis.cli.connect.GroupCommand;
import io.dsfm.ratis.cli.connect.GroupIds;
import io.dsfm.ratis.cli.connect.NodeAddress;
import io.dsfm.ratis.cli.connect.NodeAnswer;
import io.dsfm.ratis.cli.connect.NodeRequests;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.proto.InstanceStatus;
import io.dsfm.ratis.proto.Status;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Option;

@Command(
        name = "status",
        description = {
            "Shows the state of a group's nodes and their instances.",
            "Each row is that node's own view. Unreachable nodes are listed with the reason. Succeeds if at least one node answers, unless the nodes have different group ids.",
            "With --shards, it shows one row per shard, and succeeds only if every shard serves its keys.",
            "Instance columns: WINS counts the outputs that the instance produced first on its node, and DUPLICATES those that it produced later, both since the node started. LEAD-P50 and LEAD-P99 show how far its wins were ahead of the runner-up. BEHIND is its lag, in inputs, behind the node's most advanced instance."
        })
public final class StatusCommand extends GroupCommand {

    /** Clears the terminal, so that each view replaces the previous one. */
    private static final String CLEAR_SCREEN = "\u001b[H\u001b[J";

    @Option(names = "--json", description = "Print the full status, including metrics, as JSON.")
    private boolean json;

    @Option(
            names = "--self",
            description =
                    "A health check of the node in --config. Exits with 4 if the node does not answer, and with 1 if it is not ready, as defined for /readyz.")
    private boolean self;

    @Option(
            names = "--watch",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "Refresh at this interval until interrupted, and chart each node's progress.")
    private @Nullable Duration watch;

    @Override
    public Integer call() throws Exception {
        if (self && group.hasShardMap()) {
            throw usageError("--self checks the node in --config, so it takes no --shards");
        }
        if (self) {
            group.tolerateUnrelatedErrors();
        }
        if (watch == null) {
            show();
        }
        while (watch != null && !Thread.interrupted()) {
            try {
                show();
            } catch (CommandException e) {
                printError(e.getMessage()); // keep watching: the group may come back
            }
            Thread.sleep(watch.toMillis());
        }
        return ExitCode.OK.code();
    }

    private void show() throws Exception {
        if (group.coversAllShards()) {
            showShards();
        } else {
            showGroup();
        }
    }

    private void showShards() throws Exception {
        ShardOverview overview = ShardOverview.read(group.shards());
        if (json) {
            print(overview.json().toPrettyString());
        } else {
            out().print(watch != null && Ansi.AUTO.enabled() ? CLEAR_SCREEN : "");
            overview.lines(Ansi.AUTO).forEach(this::print);
        }
        overview.requireServing();
    }

    private void showGroup() throws Exception {
        List<NodeAnswer<Status>> answers = self
                ? NodeRequests.ask(nodes(), group, NodeClient::status)
                : NodeRequests.statusOfAll(nodes(), group, group.deadline(), NodeClient::status);
        PrintWriter out = out();
        if (json) {
            out.println(StatusJson.of(answers).toPrettyString());
        } else if (answers.stream().anyMatch(answer -> answer.value() != null)) {
            List<String> lines = new ArrayList<>(StatusTable.lines(answers, Ansi.AUTO));
            if (watch != null) {
                lines.add("");
                lines.addAll(ProgressChart.lines(answers));
                out.print(Ansi.AUTO.enabled() ? CLEAR_SCREEN : "");
            }
            lines.forEach(out::println);
        }
        out.flush();
        GroupIds.requireOne(answers);
        NodeRequests.requireAnyAnswer(answers);
        if (self) {
            requireHealth(answers.get(0).value());
        }
    }

    /** Fails if the node is not ready. An older node does not tell, and passes if it has a trusted instance. */
    static void requireHealth(@Nullable Status status) throws CommandException {
        if (status != null && status.hasReady() && !status.getReady()) {
            throw CommandException.failed(
                    "this node is not ready: node=" + status.getNode() + ", " + status.getReadyReason());
        }
        if (status == null || hasHealthyInstance(status)) {
            return;
        }
        String instances = status.getInstancesList().stream()
                .map(instance -> StatusTable.nameOf(instance) + " is " + instance.getState())
                .collect(Collectors.joining(", "));
        throw CommandException.failed("this node has no trusted instance: node=" + status.getNode() + ", " + instances
                + "; see its log for the cause");
    }

    static boolean hasHealthyInstance(Status status) {
        return status.getInstancesList().stream()
                .map(InstanceStatus::getState)
                .anyMatch(state -> state.equals("trusted") || state.isEmpty()); // older nodes send no state
    }

    private List<NodeAddress> nodes() throws Exception {
        if (!self) {
            try {
                return NodeRequests.members(group, group.deadline());
            } catch (CommandException e) {
                return group.nodes(); // no node answers, which the table will show
            }
        }
        NodeAddress own = group.self();
        if (own == null) {
            throw usageError("--self requires --config FILE to identify the node");
        }
        return List.of(own);
    }
}
