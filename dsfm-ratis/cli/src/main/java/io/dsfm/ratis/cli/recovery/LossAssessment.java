package io.dsfm.ratis.cli.recovery;

import io.dsfm.ratis.stored.backup.RecoverableData;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Assesses what a group may have lost, given the data directories that survive.
 *
 * @param isMajority whether the surviving nodes form a quorum and can simply be restarted
 * @param describe the assessment, for the operator
 */
record LossAssessment(boolean isMajority, String describe) {

    /** A directory whose log ends this much earlier than another's may be an old copy. */
    private static final Duration SUSPICIOUS = Duration.ofMinutes(1);

    /** Assesses the directories; {@code best} is the one with the most up-to-date log. */
    static LossAssessment of(List<RecoverableData> found, RecoverableData best) {
        Set<String> members = new TreeSet<>();
        if (!best.owner().members().isEmpty()) { // the oldest format does not record the members
            members.addAll(List.of(best.owner().members().split(",")));
        }
        Set<String> intact = new TreeSet<>();
        Set<String> missing = new TreeSet<>(members);
        for (RecoverableData data : found) {
            missing.remove(data.owner().node());
            if (data.isIntact() && members.contains(data.owner().node())) {
                intact.add(data.owner().node());
            }
        }
        int majority = members.size() / 2 + 1;
        boolean isMajority = intact.size() >= majority;
        if (!members.isEmpty() && intact.size() > members.size() - majority) {
            String verdict = isMajority
                    ? "These nodes are a majority of the group. Start them and the group resumes"
                    : "Every majority includes one of these nodes, so no committed entry is lost";
            String proviso = ", provided that these are their current directories and not older copies.";
            return new LossAssessment(isMajority, verdict + proviso + staleCopyWarnings(found, best));
        }
        String others = missing.isEmpty() ? "other nodes" : String.join(", ", missing);
        return new LossAssessment(
                false,
                "May be lost: all entries after index " + best.last().index() + " (" + RecoverCommand.time(best)
                        + ") that only " + others + " had.");
    }

    private static String staleCopyWarnings(List<RecoverableData> found, RecoverableData best) {
        return found.stream()
                .filter(data -> best.timestampNanos() - data.timestampNanos() > SUSPICIOUS.toNanos())
                .map(data -> "\nWARNING: " + data.directory() + " ends at " + RecoverCommand.time(data)
                        + ", long before the data of " + best.owner().node() + ": is it an older copy?")
                .collect(Collectors.joining());
    }
}
