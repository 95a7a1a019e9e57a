package io.dsfm.ratis.node.group.join;

import io.dsfm.ratis.peer.Claim;
import io.dsfm.ratis.support.disk.SmallFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * When a node bootstrapped its group, and which nodes it has been in contact with. Other nodes, restored data and data
 * from older versions have no such record.
 *
 * @param foundedMillis milliseconds since the epoch, or {@link Claim#ESTABLISHED} for no record
 */
record FoundingRecord(long foundedMillis, Set<String> met) {

    static final FoundingRecord NONE = new FoundingRecord(Claim.ESTABLISHED, Set.of());

    long sinceMillis(String node) {
        return met.contains(node) ? Claim.ESTABLISHED : foundedMillis;
    }

    /**
     * Whether this node's group must give way to the group of {@code node}. That is so if it was bootstrapped without
     * that node, whose group has already included this node or, failing that, is older. It is never so for both groups.
     */
    boolean yieldsTo(String node, Claim claim) {
        return claim.sinceMillis() < sinceMillis(node);
    }

    FoundingRecord with(Set<String> nodes) {
        if (foundedMillis == Claim.ESTABLISHED || met.containsAll(nodes)) {
            return this;
        }
        Set<String> all = new TreeSet<>(met);
        all.addAll(nodes);
        return new FoundingRecord(foundedMillis, all);
    }

    /** Reads the record. A missing or damaged one counts as none, with which a node never gives way. */
    static FoundingRecord read(Path directory) {
        try {
            String text = SmallFile.FOUNDING.readOrIgnore(directory);
            List<String> lines =
                    text.lines().filter(line -> !line.startsWith("#")).toList();
            return lines.isEmpty()
                    ? NONE
                    : new FoundingRecord(Long.parseLong(lines.get(0)), Set.copyOf(lines.subList(1, lines.size())));
        } catch (IllegalArgumentException e) {
            return NONE;
        }
    }

    /** Earlier versions skip exactly one line, so the checksum is the only comment. */
    void write(Path directory) throws IOException {
        StringBuilder text = new StringBuilder().append(foundedMillis).append('\n');
        met.forEach(node -> text.append(node).append('\n'));
        SmallFile.FOUNDING.write(directory, text.toString());
    }
}
