package io.dsfm.ratis.cli.group;

import io.dsfm.ratis.cli.common.TextTable;
import io.dsfm.ratis.cli.connect.NodeAddress;
import io.dsfm.ratis.cli.connect.NodeAnswer;
import io.dsfm.ratis.proto.CandidateStatus;
import io.dsfm.ratis.proto.InstanceStatus;
import io.dsfm.ratis.proto.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Help.Ansi;

/**
 * Formats the status of a group: a table of nodes, a table of instances, and a list of problems.
 *
 * <p>Threading: stateless.
 */
final class StatusTable {

    private static final String NONE = "-";
    private static final String NODE_COLUMNS =
            "NODE ADDRESS ROLE >TERM LEADER >LOG >COMMIT >APPLIED >RELEASED >SEQUENCE >SNAPSHOT >SESSIONS >CLIENTS >UPTIME";
    private static final String INSTANCE_COLUMNS =
            "NODE ># VARIANT STATE >APPLIED >SEQUENCE DIGEST >WINS >DUPLICATES >LEAD-P50 >LEAD-P99 >BEHIND";

    private StatusTable() {}

    static List<String> lines(List<NodeAnswer<Status>> answers, Ansi ansi) {
        List<String> lines = new ArrayList<>();
        TextTable nodes = new TextTable(NODE_COLUMNS.split(" "));
        TextTable instances = new TextTable(INSTANCE_COLUMNS.split(" "));
        for (NodeAnswer<Status> answer : answers) {
            Status status = answer.value();
            if (status == null) {
                nodes.addPadded(
                        NONE, orNone(answer.address().node()), answer.address().address(), "unreachable");
            } else {
                addNode(nodes, answer.address(), status);
                status.getInstancesList().forEach(instance -> addInstance(instances, status.getNode(), instance));
            }
        }
        NodeAnswer.values(answers)
                .findFirst()
                .ifPresent(status -> lines.add("group " + status.getGroup() + ", application " + status.getApplication()
                        + ", specification version " + status.getSpecificationVersion() + identities(answers)));
        Iterator<String> rows = nodes.lines().iterator();
        lines.add(rows.next()); // the header
        answers.forEach(answer -> lines.add(coloured(rows.next(), answer.value(), ansi)));
        lines.add("");
        lines.addAll(instances.lines());
        List<String> ages = new ArrayList<>();
        DataAge.byKind(answers).forEach((kind, age) -> ages.add(kind + " " + ageText(age)));
        if (!ages.isEmpty()) {
            lines.add("oldest data: " + String.join(", ", ages));
        }
        addPriorities(lines, answers);
        addDsfmVersions(lines, answers);
        lines.addAll(PairTable.lines(NodeAnswer.values(answers)));
        lines.addAll(problems(answers, ansi));
        return lines;
    }

    static List<String> problems(List<NodeAnswer<Status>> answers, Ansi ansi) {
        List<String> lines = new ArrayList<>();
        addProblems(lines, answers, ansi);
        lines.addAll(FaultText.lines(answers, ansi));
        return lines;
    }

    /** Adds nothing for a group without priorities. */
    private static void addPriorities(List<String> lines, List<NodeAnswer<Status>> answers) {
        if (NodeAnswer.values(answers).anyMatch(status -> priority(status) > 0)) {
            lines.add(NodeAnswer.values(answers)
                    .map(status -> status.getNode() + "=" + priority(status))
                    .collect(Collectors.joining(", ", "leader priorities: ", "")));
        }
    }

    private static int priority(Status status) {
        return (int) status.getMetricsOrDefault("election.priority", 0);
    }

    /** Adds nothing if all nodes that answered run the same version. */
    private static void addDsfmVersions(List<String> lines, List<NodeAnswer<Status>> answers) {
        if (NodeAnswer.values(answers).map(Status::getDsfmVersion).distinct().count() > 1) {
            lines.add(NodeAnswer.values(answers)
                    .map(status -> status.getNode() + " " + dsfmVersion(status))
                    .collect(Collectors.joining(", ", "DSFM versions: ", "")));
        }
    }

    private static String dsfmVersion(Status status) {
        return status.getDsfmVersion().isEmpty() ? "before 1.0.0" : status.getDsfmVersion();
    }

    /** The group id, or all ids if they differ. */
    private static String identities(List<NodeAnswer<Status>> answers) {
        String identities = NodeAnswer.values(answers)
                .map(Status::getGroupIdentity)
                .filter(identity -> !identity.isEmpty())
                .distinct()
                .collect(Collectors.joining(" and "));
        return identities.isEmpty() ? "" : ", group id " + identities;
    }

    private static String ageText(DataAge age) {
        return age.millis() == 0 ? "none" : uptime(Duration.ofMillis(age.millis())) + " on " + age.node();
    }

    private static String orNone(String text) {
        return text.isEmpty() ? NONE : text;
    }

    private static boolean isReadyLeader(Status status) {
        boolean isReady = status.getReady() || !status.hasReady();
        return status.getLeaderReady() && isReady && !status.getCaretaker() && !status.getHalted();
    }

    private static String roleDetail(Status status) {
        if (status.getCaretaker()) {
            return ", caretaker";
        }
        if (status.getHalted()) {
            return ", halted";
        }
        if (!status.getLeaderReady()) {
            return "";
        }
        if (isReadyLeader(status)) {
            return ", ready";
        }
        return status.getInstancesList().stream().anyMatch(InstanceStatus::hasStuck) ? ", stuck" : ", not ready";
    }

    private static void addNode(TextTable table, NodeAddress address, Status status) {
        String role = status.getRole().toLowerCase(Locale.ROOT);
        table.add(
                status.getNode(),
                address.address(),
                role + roleDetail(status),
                status.getTerm(),
                orNone(status.getLeader().getNode()),
                status.getLastLogIndex() < 0 ? NONE : status.getLastLogIndex(),
                status.getCommitIndex(),
                status.getAppliedIndex(),
                status.getReleasedIndex(),
                status.getReleasedSequence(),
                status.getSnapshotIndex() < 0 ? NONE : status.getSnapshotIndex(),
                status.getSessions(),
                status.getConnections(),
                uptime(Duration.ofMillis(status.getUptimeMillis())));
    }

    /** Returns the instance's name, or its variant for older nodes, which report no name. */
    static String nameOf(InstanceStatus instance) {
        return instance.getName().isEmpty() ? instance.getVariant() : instance.getName();
    }

    /** A shadow has no wins, and its digest may belong to another version, so those columns stay empty. */
    private static void addInstance(TextTable table, String node, InstanceStatus instance) {
        boolean isShadow = instance.hasCandidate();
        boolean hasLead = !isShadow && instance.getWins() != 0;
        String shadowState = instance.getState().equals("in use") ? "activated" : "shadow";
        table.add(
                node,
                instance.getOrdinal(),
                nameOf(instance),
                isShadow ? shadowState : orNone(instance.getState()),
                instance.getAppliedIndex(),
                instance.getSequence(),
                isShadow || instance.getDigest() == 0 ? NONE : HexFormat.of().toHexDigits(instance.getDigest()),
                isShadow ? NONE : instance.getWins(),
                isShadow ? NONE : instance.getDuplicates(),
                hasLead ? micros(instance.getLeadMedianNanos()) : NONE,
                hasLead ? micros(instance.getLeadP99Nanos()) : NONE,
                instance.getBehindInputs());
    }

    private static String describe(InstanceStatus instance) {
        CandidateStatus shadow = instance.getCandidate();
        long differing = shadow.getUnintended() + shadow.getIntended();
        return nameOf(instance) + ", version " + instance.getSpecificationVersion() + ": " + shadow.getCompared()
                + " inputs compared, " + differing + " differ, " + shadow.getIntended() + " of them as intended; "
                + shadow.getLeftOut() + " skipped"
                + (shadow.getProcessorMillis() == 0
                        ? ""
                        : "; CPU time " + shadow.getProcessorMillis() / 1_000 + "s, heap " + shadow.getHeapPercent()
                                + "% full")
                + (shadow.getTrouble().isEmpty() ? "" : "; " + shadow.getTrouble());
    }

    private static void addProblems(List<String> lines, List<NodeAnswer<Status>> answers, Ansi ansi) {
        for (NodeAnswer<Status> answer : answers) {
            Status status = answer.value();
            UnaryOperator<String> red = what -> ansi.string("@|red " + answer.address() + what + ": |@");
            if (status == null) {
                lines.add(red.apply(" cannot be reached") + answer.reason());
                continue;
            }
            status.getWarningsList().forEach(warning -> lines.add(red.apply("") + warning));
            if (status.getCaretaker()) {
                lines.add(red.apply(" is only a caretaker") + "it has no healthy instance, so it serves no client");
            }
            if (status.hasReady() && !status.getReady()) {
                lines.add(red.apply(" is not ready") + status.getReadyReason());
            }
            status.getInstancesList().stream()
                    .filter(InstanceStatus::hasCandidate)
                    .forEach(instance -> lines.add(answer.address() + " has a shadow: " + describe(instance)));
            if (status.getVotersChanging() && status.getRole().equals("LEADER")) {
                lines.add(answer.address()
                        + ": the set of voters is changing; meanwhile results are released only when committed");
            }
            if (status.getDivergences() > 0) {
                String count = status.getDivergences() == 1
                        ? "1 divergence"
                        : status.getDivergences() + " divergences, the last";
                lines.add(red.apply(" saw " + count)
                        + status.getLastDivergence()
                        + (status.getLastDivergenceInput().isEmpty()
                                ? ""
                                : ", input=" + status.getLastDivergenceInput()));
                if (!status.getLastDivergenceOutputs().isEmpty()) {
                    lines.add("  outputs as text: " + status.getLastDivergenceOutputs());
                }
            }
            if (!status.getSnapshotTrouble().isEmpty()) {
                lines.add(red.apply(" has a snapshot problem") + status.getSnapshotTrouble());
            }
            if (status.hasSnapshotKnownToRestore() && !status.getSnapshotKnownToRestore()) {
                lines.add(answer.address() + " has a snapshot that is not known to restore, and " + fallbackOf(status));
            }
            if (status.getDenials() > 0) {
                lines.add(answer.address() + " denied " + status.getDenials()
                        + " requests for lack of permission, the last: " + status.getLastDenial());
            }
        }
    }

    private static String fallbackOf(Status status) {
        if (!status.hasKnownSnapshotIndex()) {
            return "no earlier one that is";
        }
        return status.getKnownSnapshotIndex() < 0
                ? "keeps the whole log"
                : "keeps snapshot " + status.getKnownSnapshotIndex() + ", which is, and the log since then";
    }

    private static String coloured(String row, @Nullable Status status, Ansi ansi) {
        if (status == null) {
            return ansi.string("@|red " + row + "|@");
        }
        return isReadyLeader(status) ? ansi.string("@|bold,green " + row + "|@") : row;
    }

    private static String uptime(Duration uptime) {
        if (uptime.toDays() > 0) {
            return uptime.toDays() + "d" + uptime.toHoursPart() + "h";
        }
        return uptime.toHours() > 0
                ? uptime.toHours() + "h" + uptime.toMinutesPart() + "m"
                : uptime.toMinutes() + "m" + uptime.toSecondsPart() + "s";
    }

    private static String micros(long nanos) {
        return String.format(Locale.ROOT, "%.1fus", nanos / 1_000.0);
    }
}
