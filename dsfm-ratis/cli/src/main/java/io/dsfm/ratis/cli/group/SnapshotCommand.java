package io.dsfm.ratis.cli.group;

import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.connect.GroupCommand;
import io.dsfm.ratis.cli.connect.NodeAddress;
import io.dsfm.ratis.cli.connect.NodeAnswer;
import io.dsfm.ratis.cli.connect.NodeRequests;
import io.dsfm.ratis.proto.SnapshotTaken;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "snapshot",
        description = {
            "Makes nodes take a snapshot, so that they restart quickly.",
            "Waits as long as the nodes make progress, and succeeds only if every selected node ends up with a snapshot."
        })
public final class SnapshotCommand extends GroupCommand {

    @Parameters(arity = "0..*", paramLabel = "NODE", description = "The node ids (default: all members).")
    private List<String> chosen = new ArrayList<>();

    @Option(
            names = "--portable",
            description = "Write the whole state and compact the log, even on a node that could take a local snapshot.")
    private boolean isPortable;

    @Override
    public Integer call() throws Exception {
        Set<String> asked = ConcurrentHashMap.newKeySet();
        List<NodeAnswer<SnapshotTaken>> answers = NodeRequests.ask(nodes(), group, client -> {
            asked.add(client.welcome().getNode());
            return group.progress().follow(client).snapshot(!isPortable);
        });
        if (asked.isEmpty()) {
            throw NodeRequests.noneReachable(answers);
        }
        Set<ExitCode> problems = EnumSet.noneOf(ExitCode.class);
        for (NodeAnswer<SnapshotTaken> answer : answers) {
            SnapshotTaken taken = answer.value();
            if (taken != null) {
                print(answer.address().node() + " took a snapshot: index=" + taken.getIndex() + ", sequence="
                        + taken.getSequence() + ", sizeBytes=" + taken.getSizeBytes() + ", file=" + taken.getFile()
                        + (taken.getLocal() ? ", local=true" : ""));
            } else if (answer.exitCode() == ExitCode.UNREACHABLE
                    && asked.contains(answer.address().node())) {
                problems.add(ExitCode.UNREACHABLE);
                printError(answer.address() + " has reported no progress, and may still complete its snapshot; 'dsfm"
                        + " status' shows the newest one: " + answer.reason());
            } else {
                problems.add(answer.exitCode() == ExitCode.NOT_PERMITTED ? ExitCode.NOT_PERMITTED : ExitCode.FAILED);
                printError(answer.address() + " took no snapshot: " + answer.reason());
            }
        }
        return Stream.of(ExitCode.NOT_PERMITTED, ExitCode.FAILED, ExitCode.UNREACHABLE)
                .filter(problems::contains)
                .findFirst()
                .orElse(ExitCode.OK)
                .code();
    }

    private List<NodeAddress> nodes() throws Exception {
        if (chosen.isEmpty()) {
            return NodeRequests.currentMembers(group);
        }
        List<NodeAddress> nodes = new ArrayList<>();
        for (String node : chosen) {
            nodes.add(NodeRequests.locate(group, node));
        }
        return nodes;
    }
}
