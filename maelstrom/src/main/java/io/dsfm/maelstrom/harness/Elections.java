package io.dsfm.maelstrom.harness;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The elections of a run, according to the nodes' logs. {@code maelstrom/results.sh} reads the same lines under Maelstrom.
 *
 * @param won the terms that had a leader, including the first
 * @param leaderChanges the elections won by a node other than the previous leader
 * @param failovers the leader changes without a leadership transfer that have an acknowledged operation before and after
 *     them. Several changes between the same two operations are one failover
 */
public record Elections(int won, int leaderChanges, int failovers) {

    /** The logs name no leader, as with another node program or a log level above INFO. */
    static final Elections UNKNOWN = new Elections(0, 0, 0);

    private static final Pattern LEADS = Pattern.compile("this node leads: .* term=(\\d+)");
    private static final Pattern TIME = Pattern.compile("[\\d-]{10}T[\\d:.]{12}(Z|[+-]\\d\\d:\\d\\d)");
    private static final String TRANSFERS = "to=TRANSFERRING";

    private record Term(long number, Instant start, Path leaderLog, boolean hasTransfer) {}

    /** Takes one log per node, and the times at which operations were acknowledged. */
    static Elections read(List<Path> logs, NavigableSet<Instant> acknowledged) throws IOException {
        List<Term> terms = new ArrayList<>();
        for (Path log : logs) {
            terms.addAll(termsLed(log));
        }
        terms.sort(Comparator.comparingLong(Term::number));
        int leaderChanges = 0;
        Set<Instant> outageStarts = new HashSet<>();
        for (int i = 1; i < terms.size(); i++) {
            Term previous = terms.get(i - 1);
            Term next = terms.get(i);
            if (!previous.leaderLog().equals(next.leaderLog())) {
                leaderChanges++;
                Instant before = acknowledged.lower(next.start());
                Instant after = acknowledged.ceiling(next.start());
                if (!previous.hasTransfer() && before != null && after != null) {
                    outageStarts.add(before);
                }
            }
        }
        return new Elections(terms.size(), leaderChanges, outageStarts.size());
    }

    private static List<Term> termsLed(Path log) throws IOException {
        List<Term> terms = new ArrayList<>();
        // This charset accepts any bytes, such as half a character from a killed node.
        try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
            lines.forEachOrdered(line -> {
                Matcher leads = LEADS.matcher(line);
                if (leads.find()) {
                    terms.add(new Term(Long.parseLong(leads.group(1)), timeOf(line), log, false));
                } else if (line.contains(TRANSFERS) && !terms.isEmpty()) {
                    Term last = terms.remove(terms.size() - 1);
                    terms.add(new Term(last.number(), last.start(), log, true));
                }
            });
        }
        return terms;
    }

    /** A line in another log format counts as earlier than every operation. */
    private static Instant timeOf(String line) {
        Matcher time = TIME.matcher(line);
        return time.find() ? OffsetDateTime.parse(time.group()).toInstant() : Instant.MIN;
    }

    /** Whether one term lasted for the whole run, so that no log was truncated. */
    boolean isSingleTerm() {
        return won == 1;
    }

    String summary() {
        if (won == 0) {
            return "leader changes: unknown, because the node logs name no leader";
        }
        return "leader changes: " + leaderChanges + "; "
                + (failovers == 0 ? "no failover was tested" : "failovers: " + failovers);
    }
}
