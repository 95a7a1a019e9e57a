package io.dsfm.ratis.cli.group;

import io.dsfm.ratis.cli.connect.NodeAnswer;
import io.dsfm.ratis.proto.Status;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Draws each node's progress as a text chart, like the one on the live page. The further left a letter is, the more
 * entries that index lags behind the newest entry in the group.
 *
 * <p>Threading: stateless.
 */
final class ProgressChart {

    private static final int WIDTH = 40;
    /** The scale is logarithmic, with this many columns per factor of ten. */
    private static final int COLUMNS_PER_DECADE = 8;

    private static final String LEGEND = "a appended, e executed, c committed, r released";

    private ProgressChart() {}

    /** Returns one line per reachable node, and a legend. */
    static List<String> lines(List<NodeAnswer<Status>> answers) {
        List<Status> statuses = NodeAnswer.values(answers).toList();
        long newest = statuses.stream().mapToLong(Status::getLastLogIndex).max().orElse(0);
        int nameWidth = statuses.stream()
                .mapToInt(status -> status.getNode().length())
                .max()
                .orElse(0);
        String line = "%-" + nameWidth + "s  |%s| %d results";
        List<String> lines = new ArrayList<>();
        for (Status status : statuses) {
            lines.add(String.format(
                    Locale.ROOT, line, status.getNode(), lane(status, newest), status.getReleasedSequence()));
        }
        lines.add(LEGEND);
        return lines;
    }

    private static String lane(Status status, long newest) {
        char[] lane = new char[WIDTH];
        Arrays.fill(lane, '.');
        long[] indexes = {
            status.getReleasedIndex(), status.getCommitIndex(), status.getAppliedIndex(), status.getLastLogIndex()
        };
        String letters = "rcea";
        for (int i = 0; i < indexes.length; i++) {
            double behind = Math.log10(1.0 + Math.max(0, newest - indexes[i]));
            int column = WIDTH - indexes.length + i - (int) Math.round(COLUMNS_PER_DECADE * behind);
            lane[Math.max(i, column)] = letters.charAt(i);
        }
        return new String(lane);
    }
}
