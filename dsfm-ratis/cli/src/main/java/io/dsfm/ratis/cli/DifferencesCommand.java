package io.dsfm.ratis.cli;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.ratis.cli.DifferencesText.Found;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.proto.Differences;
import io.dsfm.ratis.proto.VersionComparison;
import java.util.ArrayList;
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
final class DifferencesCommand extends GroupCommand {

    @Option(names = "--json", description = "Print the full report of each node as JSON.")
    private boolean json;

    @Override
    public Integer call() throws Exception {
        List<NodeAnswer<Differences>> answers =
                NodeRequests.ask(NodeRequests.currentMembers(group), group, NodeClient::differences);
        NodeRequests.requirePermitted(answers);
        List<Found> found = new ArrayList<>();
        for (NodeAnswer<Differences> answer : answers) {
            Differences differences = answer.value();
            if (differences == null) {
                printError(answer.address() + " did not answer: " + answer.reason());
            } else {
                differences
                        .getComparisonsList()
                        .forEach(comparison -> found.add(new Found(differences.getNode(), comparison)));
            }
        }
        NodeRequests.requireAnyAnswer(answers);
        if (found.isEmpty()) {
            throw CommandException.usage(
                    "no node runs a shadow; add an entry with 'role: shadow' to 'variants' in a node's configuration");
        }
        report(answers, found);
        return exitCode(found.stream().map(Found::comparison).toList()).code();
    }

    private void report(List<NodeAnswer<Differences>> answers, List<Found> found) throws Exception {
        if (json) {
            ObjectNode root = JsonNodeFactory.instance.objectNode();
            ArrayNode nodes = root.putArray("nodes");
            NodeAnswer.values(answers).map(MessageJson::of).forEach(nodes::add);
            print(root.toPrettyString());
        } else {
            DifferencesText.lines(found).forEach(this::print);
        }
    }

    static ExitCode exitCode(List<VersionComparison> comparisons) {
        return comparisons.stream().allMatch(comparison -> comparison.getUnintended() == 0)
                ? ExitCode.OK
                : ExitCode.DIVERGENCE;
    }
}
