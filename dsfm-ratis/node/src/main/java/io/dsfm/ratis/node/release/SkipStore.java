package io.dsfm.ratis.node.release;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.base.log.SkipKind;
import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.core.base.log.Skips.Skip;
import io.dsfm.ratis.core.fault.call.SkipTracker;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.ratis.proto.SkippedInput;
import io.dsfm.ratis.raft.LogReader;
import io.dsfm.ratis.stored.directory.SkipFile;
import io.dsfm.ratis.support.disk.DamagedFiles;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts the committed decisions about calls into effect, and copies them to the {@link SkipFile}. A reader meets a call before
 * its decision, and so needs the copy.
 *
 * <p>Threading: any thread. Ratis's log lock guards {@link #onAppended}.
 *
 * <p>Invariants: a skip is in effect and on disk before the log has a checkpoint that reflects it.
 */
public final class SkipStore {

    private static final Logger LOG = LoggerFactory.getLogger(SkipStore.class);

    /** A status lists only the latest skips. */
    private static final int LISTED_MAX = 100;

    private final EntryFeed feed;
    private final SkipTracker tracker;
    private final Path group;
    private final ThreadFactory threads = Daemons.named("skip");

    private volatile Skips stored;
    private boolean isClosed;

    /** Puts the stored skips into effect. {@code group} is the directory of their file. */
    public SkipStore(EntryFeed feed, LogReader log, Path group, Skips stored) {
        this.feed = feed;
        this.tracker = new SkipTracker(log::read, log::startIndex, this::add);
        this.group = group;
        this.stored = stored;
        feed.addSkips(stored);
    }

    public void onAppended(long term, long index, byte[] entry) throws IOException {
        tracker.onAppended(term, index, entry);
    }

    /** Call it before the release pipeline learns of the commit. */
    public void onCommitted(byte[] entry) {
        tracker.onCommitted(entry);
    }

    /** Takes over another node's skips. They take effect first, because a node that was away gets their entries next. */
    public CompletableFuture<Void> adopt(Skips others) {
        if (others.all().stream().allMatch(stored::covers)) {
            return CompletableFuture.completedFuture(null);
        }
        feed.addSkips(others);
        return CompletableFuture.runAsync(
                () -> others.all().forEach(this::store),
                task -> threads.newThread(task).start());
    }

    private void add(Skip skip) {
        feed.addSkips(Skips.NONE.with(skip));
        store(skip);
    }

    private synchronized void store(Skip skip) {
        if (stored.covers(skip) || isClosed) {
            return;
        }
        Skips next = stored.with(skip);
        try {
            SkipFile.write(group, next);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot store the skipped inputs: " + e, e);
        }
        stored = next;

        LOG.warn(
                "{}: sequence={}, term={}, index={}, position={}",
                switch (skip.kind()) {
                    case FAIL -> "the group has failed a call that exceeded a limit";
                    case LIFT_OUTPUT_LIMIT -> "the group repeats a call with a higher output limit";
                    case SKIP, SKIP_WITH_KEY -> "an operator has skipped an input";
                },
                skip.sequence(),
                skip.term(),
                skip.index(),
                skip.position());
    }

    /** Rewrites the file if it is damaged or lacks a skip, and returns whether it did. */
    public boolean repairFile(DamagedFiles damaged) throws IOException {
        Skips expected = stored; // read first, because the file changes before it
        try {
            if (expected.all().stream().allMatch(SkipFile.read(group)::covers)) {
                return false;
            }
        } catch (DamagedDataException e) {
            LOG.debug("the skipped inputs are damaged: {}", e.getMessage());
        }

        synchronized (this) {
            if (!isClosed) {
                damaged.keepCopy(SkipFile.in(group));
                SkipFile.write(group, stored);
            }
        }
        return true;
    }

    public Skips stored() {
        return stored;
    }

    public List<SkippedInput> status() {
        List<Skip> all = stored.all().stream()
                .filter(skip -> skip.kind() != SkipKind.LIFT_OUTPUT_LIMIT)
                .toList();
        return all.subList(Math.max(0, all.size() - LISTED_MAX), all.size()).stream()
                .map(skip -> SkippedInput.newBuilder()
                        .setTerm(skip.term())
                        .setIndex(skip.index())
                        .setPosition(skip.position())
                        .setSequence(skip.sequence())
                        .setSkipped(true)
                        .build())
                .toList();
    }

    /** Keeps the data directory from changing afterwards. Call it once the log is closed. */
    public synchronized void close() {
        isClosed = true;
    }
}
