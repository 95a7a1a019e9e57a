package io.dsfm.ratis.cli.upgrade;

import io.dsfm.ratis.application.version.OutputText;
import io.dsfm.ratis.cli.common.TextTable;
import io.dsfm.ratis.proto.DifferenceKind;
import io.dsfm.ratis.proto.DifferenceSample;
import io.dsfm.ratis.proto.Differences;
import io.dsfm.ratis.proto.KindCount;
import io.dsfm.ratis.proto.VersionComparison;
import io.dsfm.ratis.proto.VersionOutput;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Formats the differences between two application versions. Nodes that compared the same versions executed the same
 * inputs, so their findings are merged.
 *
 * <p>Threading: stateless.
 */
public final class DifferencesText {

    private static final String INDENT = "    ";

    private DifferencesText() {}

    /** {@code where} is the node id, or the directory name in a replay. */
    public record Found(String where, VersionComparison comparison) {
        static Stream<Found> in(Stream<Differences> nodes) {
            return nodes.flatMap(
                    node -> node.getComparisonsList().stream().map(each -> new Found(node.getNode(), each)));
        }

        String title() {
            return comparison.getLater() + ", version " + comparison.getLaterVersion() + ", compared with "
                    + comparison.getEarlier() + ", version " + comparison.getEarlierVersion();
        }
    }

    public static List<String> lines(List<Found> all) {
        Map<String, List<Found>> byVersions =
                all.stream().collect(Collectors.groupingBy(Found::title, LinkedHashMap::new, Collectors.toList()));
        List<String> lines = new ArrayList<>();
        byVersions.forEach((title, found) -> {
            if (!lines.isEmpty()) {
                lines.add("");
            }
            lines.add(title);
            lines.addAll(summary(found));
            add(lines, found);
        });
        return lines;
    }

    private static List<String> summary(List<Found> found) {
        TextTable table =
                new TextTable("NODE", ">COMPARED", ">SKIPPED", ">UNINTENDED", ">INTENDED", ">FROM", ">TO", "PROBLEM");
        for (Found each : found) {
            VersionComparison comparison = each.comparison();
            table.add(
                    each.where(),
                    comparison.getCompared(),
                    comparison.getLeftOut(),
                    comparison.getUnintended(),
                    comparison.getIntended(),
                    comparison.getFirstSequence(),
                    comparison.getLastSequence(),
                    comparison.getTrouble().isEmpty() ? "-" : comparison.getTrouble());
        }
        return table.lines();
    }

    private static void add(List<String> lines, List<Found> found) {
        VersionComparison most = found.stream()
                .map(Found::comparison)
                .max(Comparator.comparingLong(VersionComparison::getCompared))
                .orElseThrow();
        if (most.getCompared() == 0) {
            return;
        }
        lines.add("");
        lines.addAll(counts("INPUT", most.getInputsList()));
        if (most.getEventsCount() > 0) {
            lines.add("");
            lines.addAll(counts("EVENT", most.getEventsList()));
        }
        for (DifferenceKind kind : kinds(found)) {
            lines.add("");
            addKind(lines, kind, most);
        }
    }

    private static List<String> counts(String heading, List<KindCount> counts) {
        TextTable table = new TextTable(heading, ">COMPARED", ">UNINTENDED", ">INTENDED");
        counts.forEach(
                count -> table.add(count.getKind(), count.getCompared(), count.getUnintended(), count.getIntended()));
        return table.lines();
    }

    /** Returns each kind of difference from the node that saw it most often. */
    private static List<DifferenceKind> kinds(List<Found> found) {
        Map<List<Object>, DifferenceKind> kinds = new LinkedHashMap<>();
        for (Found each : found) {
            for (DifferenceKind kind : each.comparison().getKindsList()) {
                kinds.merge(
                        List.of(kind.getIntended(), kind.getInputs(), kind.getDiffersIn()),
                        kind,
                        (one, other) -> weight(other) > weight(one) ? other : one);
            }
        }
        return kinds.values().stream()
                .sorted(Comparator.comparing(DifferenceKind::getIntended))
                .toList();
    }

    private static long weight(DifferenceKind kind) {
        return 2 * kind.getCount() + (kind.getSmallestCount() > 0 ? 1 : 0);
    }

    private static void addKind(List<String> lines, DifferenceKind kind, VersionComparison comparison) {
        lines.add((kind.getIntended() ? "intended, " : "unintended, ") + kind.getCount()
                + (kind.getCount() == 1 ? " time: " : " times: ") + kind.getInputs() + ", " + kind.getDiffersIn());
        for (DifferenceSample sample : kind.getSamplesList()) {
            lines.add("  sequence " + sample.getSequence() + ", client " + sample.getClientId() + ": "
                    + sample.getInput());
            addOutput(lines, comparison.getEarlier(), sample.getEarlier());
            addOutput(lines, comparison.getLater(), sample.getLater());
        }
        if (kind.getSmallestCount() > 0) {
            lines.add("  minimal counterexample, from an empty state:");
            for (String step : kind.getSmallestList()) {
                int text = step.indexOf("# ");
                lines.add(INDENT + (text < 0 ? step : step.substring(text + 2)));
            }
        }
    }

    private static void addOutput(List<String> lines, String who, VersionOutput output) {
        List<String> parts = OutputText.parts(output);
        lines.add(INDENT + who + ": " + parts.get(0));
        parts.stream().skip(1).forEach(part -> lines.add(INDENT + "  " + part));
    }
}
