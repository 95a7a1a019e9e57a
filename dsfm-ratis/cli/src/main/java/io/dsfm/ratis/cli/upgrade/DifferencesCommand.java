package io.dsfm.ratis.cli.upgrade;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.MessageJson;
import io.dsfm.ratis.cli.connect.GroupCommand;
import io.dsfm.ratis.cli.connect.NodeAnswer;
import io.dsfm.ratis.cli.connect.NodeRequests;
import io.dsfm.ratis.cli.upgrade.DifferencesText.Found;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.proto.Differences;
import io.dsfm.ratis.proto.VersionComparison;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "differences",
        description = {
            "Shows how a shadow's outputs differ from those of the active version.",
            "A shadow is an instance with 'role: shadow'. The report counts the inputs compared since this build was installed. For each kind of difference it shows the first few occurrences and a minimal counterexample. Differences that the shadow's provider declares as intended are counted separately.",
            "Exits with 5 if there are unintended differences."
        })
public final class DifferencesCommand extends GroupCommand {

    @Option(names = "--json", description = "Print the full report of each node as JSON.")
    private boolean json;

    @Override
    public Integer call() throws Exception {
        List<NodeAnswer<Differences>> answers =
                NodeRequests.ask(NodeRequests.currentMembers(group), group, NodeClient::differences);
        NodeRequests.requirePermitted(answers);
        answers.stream()
                .filter(answer -> !answer.isOk())
                .forEach(answer -> printError(answer.address() + " did not answer: " + answer.reason()));
        List<Found> found = Found.in(NodeAnswer.values(answers)).toList();
        NodeRequests.requireAnyAnswer(answers);
        if (found.isEmpty()) {
            throw CommandException.usage(
                    "no node runs a shadow; run 'dsfm deploy', or add an entry with 'role: shadow' to 'variants' in a node's configuration");
        }
        if (json) {
            ObjectNode root = JsonNodeFactory.instance.objectNode();
            ArrayNode nodes = root.putArray("nodes");
            NodeAnswer.values(answers).map(MessageJson::of).forEach(nodes::add);
            print(root.toPrettyString());
        } else {
            DifferencesText.lines(found).forEach(this::print);
        }
        return exitCode(found.stream().map(Found::comparison).toList()).code();
    }

    public static ExitCode exitCode(List<VersionComparison> comparisons) {
        return comparisons.stream().allMatch(comparison -> comparison.getUnintended() == 0)
                ? ExitCode.OK
                : ExitCode.DIVERGENCE;
    }
}
