package io.dsfm.ratis.stored.snapshot;

import io.dsfm.ratis.support.disk.SmallFile;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * What restores have shown: which of this node's snapshots are known to restore, and which variants fail to restore theirs.
 *
 * <p>The {@link Outcomes} are shared with the group. They can be merged in any order, so every node arrives at the same. A
 * failure stands until any variant has restored a snapshot of a later entry, or has later restored one of the same entry. A fallback
 * to an earlier snapshot therefore does not end it.
 *
 * <p>Threading: any thread. Only {@link #load} and {@link #save} use the disk.
 *
 * <p>Failure: a damaged file counts as empty. The other members still have the outcomes, and the next restore shows what is known.
 */
public final class RestoreRecord {

    private static final Logger LOG = LoggerFactory.getLogger(RestoreRecord.class);

    /** A restore of a snapshot that ends at {@code index}. The time only orders the attempts at one index. */
    public record Attempt(long index, long millis) {
        static final Attempt NONE = new Attempt(0, 0);

        boolean follows(Attempt other) {
            return index == other.index ? millis > other.millis : index > other.index;
        }

        Attempt orLater(Attempt other) {
            return other.follows(this) ? other : this;
        }
    }

    /** The newest success, and by variant, a failure that follows it. */
    public record Outcomes(Attempt success, Map<String, Attempt> failures) {
        static final Outcomes NONE = new Outcomes(Attempt.NONE, Map.of());

        public Outcomes {
            failures = Map.copyOf(failures);
        }

        Outcomes merge(Outcomes other) {
            Attempt newest = success.orLater(other.success);
            Map<String, Attempt> all = new HashMap<>(failures);
            other.failures.forEach((variant, attempt) -> all.merge(variant, attempt, Attempt::orLater));
            all.values().removeIf(failure -> !failure.follows(newest));
            return new Outcomes(newest, all);
        }
    }

    private final Path directory;
    private final RateLimitedWarning warning = new RateLimitedWarning();
    private final Object fileLock = new Object();

    /** The variants that have restored each file on this node. */
    private final Map<SnapshotMark, Set<String>> restoredBy = new HashMap<>();

    private volatile Outcomes outcomes = Outcomes.NONE;
    private final AtomicLong changes = new AtomicLong();

    /** Guarded by {@link #fileLock}. */
    private long savedChanges;

    RestoreRecord(Path directory) {
        this.directory = directory;
    }

    /** Whether the file in a stopped node's Raft directory has a failure that stands. */
    public static boolean hasFailures(Path directory) throws IOException {
        RestoreRecord stored = new RestoreRecord(directory);
        stored.load();
        return !stored.outcomes.failures.isEmpty();
    }

    public Outcomes outcomes() {
        return outcomes;
    }

    /** Counts the changes, so that a reader can tell whether to look again. */
    public long changes() {
        return changes.get();
    }

    /** Returns how many variants have restored the file here. */
    public synchronized int readersOf(SnapshotMark snapshot) {
        return restoredBy.getOrDefault(snapshot, Set.of()).size();
    }

    /** A variant has restored a snapshot to its recorded digest. */
    public synchronized void onRestored(SnapshotMark snapshot, String variant) {
        restoredBy.computeIfAbsent(snapshot, key -> new TreeSet<>()).add(variant);
        set(outcomes.merge(new Outcomes(now(snapshot), Map.of())));
    }

    /** A variant has failed on an intact snapshot. Only its first failure counts, so that a fixed build can end it with that same file. */
    public synchronized void onRefused(SnapshotMark snapshot, String variant) {
        if (!outcomes.failures.containsKey(variant)) {
            learn(new Outcomes(Attempt.NONE, Map.of(variant, now(snapshot))));
        }
    }

    /** Merges what another member knows. */
    public synchronized void learn(Outcomes others) {
        Outcomes merged = outcomes.merge(others);
        if (!merged.equals(outcomes)) {
            set(merged);
        }
    }

    /** Forgets the snapshots before this index, which the node no longer needs. */
    public synchronized void forgetBefore(long index) {
        restoredBy.keySet().removeIf(snapshot -> snapshot.index() < index);
    }

    private synchronized void set(Outcomes next) {
        outcomes = next;
        changes.incrementAndGet();
    }

    /** It follows every attempt that this node knows of, even if another node's clock is ahead. */
    private Attempt now(SnapshotMark snapshot) {
        long lastMillis = outcomes.failures.values().stream()
                .mapToLong(Attempt::millis)
                .reduce(outcomes.success.millis, Math::max);
        return new Attempt(snapshot.index(), Math.max(System.currentTimeMillis(), lastMillis + 1));
    }

    void load() throws IOException {
        SmallFile.RESTORES.readUnlessDamaged(directory).lines().forEach(this::parse);
    }

    private synchronized void parse(String line) {
        String[] fields = line.split(" ", -1);
        long index = Long.parseLong(fields[1]);
        long value = Long.parseLong(fields[2]);
        switch (fields[0]) {
            case "success" -> learn(new Outcomes(new Attempt(index, value), Map.of()));
            case "failure" -> learn(new Outcomes(Attempt.NONE, Map.of(fields[3], new Attempt(index, value))));
            case "restored" ->
                restoredBy
                        .computeIfAbsent(new SnapshotMark(index, value), key -> new TreeSet<>())
                        .add(fields[3]);
            default -> LOG.debug("ignoring a line of a later version: {}", line);
        }
    }

    /** Writes the file if anything has changed. After a failure, the next call tries again. */
    public void save() {
        synchronized (fileLock) {
            long current = changes.get();
            try {
                if (current != savedChanges) {
                    SmallFile.RESTORES.write(directory, text());
                    savedChanges = current;
                }
            } catch (IOException e) {
                warning.log(LOG, Level.WARN, "not saved", "cannot save the record of restores, will retry: " + e);
            }
        }
    }

    private synchronized String text() {
        StringBuilder text =
                new StringBuilder("success " + outcomes.success.index + " " + outcomes.success.millis + "\n");
        outcomes.failures.forEach((variant, attempt) ->
                text.append("failure " + attempt.index + " " + attempt.millis + " " + variant + "\n"));
        restoredBy.forEach((snapshot, variants) -> variants.forEach(variant ->
                text.append("restored " + snapshot.index() + " " + snapshot.checksum() + " " + variant + "\n")));
        return text.toString();
    }
}
