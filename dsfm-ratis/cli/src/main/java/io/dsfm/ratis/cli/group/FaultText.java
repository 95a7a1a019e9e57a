package io.dsfm.ratis.cli.group;

import io.dsfm.ratis.cli.connect.NodeAnswer;
import io.dsfm.ratis.proto.InstanceFault;
import io.dsfm.ratis.proto.InstanceStatus;
import io.dsfm.ratis.proto.SkippedInput;
import io.dsfm.ratis.proto.Status;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Help.Ansi;

/** Formats the calls that instances are stuck in or have failed on, and the skips that are not complete. */
final class FaultText {

    private final List<String> lines = new ArrayList<>();
    /** Most faults occur on every node, and one copy of the stack is enough. */
    private final Set<List<String>> shownStacks = new HashSet<>();

    private FaultText() {}

    static List<String> lines(List<NodeAnswer<Status>> answers, Ansi ansi) {
        FaultText text = new FaultText();
        for (NodeAnswer<Status> answer : answers) {
            if (answer.value() != null) {
                text.add(ansi.string("@|red " + answer.address() + ": |@"), answer.value());
            }
        }
        return text.lines;
    }

    private void add(String node, Status status) {
        for (InstanceStatus instance : status.getInstancesList()) {
            if (instance.hasStuck()) {
                add(node + StatusTable.nameOf(instance) + " ", instance.getStuck());
            }
            if (instance.hasLastFallback()) {
                add(node + StatusTable.nameOf(instance) + " last ", instance.getLastFallback());
            }
        }
        for (SkippedInput input : status.getSkippedInputsList()) {
            if (!input.getSkipped()) {
                lines.add(node + "a skip is not complete; repeat 'dsfm skip --sequence " + input.getSequence() + "'");
            }
        }
    }

    private void add(String instance, InstanceFault fault) {
        lines.add(instance + fault.getDescription() + (fault.getCause().isEmpty() ? "" : ", " + fault.getCause()));
        if (shownStacks.add(fault.getStackList())) {
            fault.getStackList().forEach(frame -> lines.add("    at " + frame));
        }
    }
}
