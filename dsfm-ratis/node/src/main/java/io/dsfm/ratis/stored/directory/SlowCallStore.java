package io.dsfm.ratis.stored.directory;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.LimitVote;
import io.dsfm.ratis.core.MachineCall;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * This node's promises and votes in each {@link LimitVote}, in a file beside the log. A line has a stage, the kind of call,
 * and its term, index, position and sequence.
 *
 * <p>Threading: one thread writes, and any thread may read.
 */
public final class SlowCallStore {

    private static final String NAME = "slow-calls";
    /** An older call that was kept is long since covered by a checkpoint. */
    private static final int KEPT_MAX = 256;

    /** Until a call is {@link #KEPT}, the node withholds its outcome. A failed call moves to the {@link SkipFile}. */
    public enum Stage {
        WITHHELD,
        VOTED_KEEP,
        VOTED_FAIL,
        KEPT
    }

    private final Path group;
    /** Never modified once it is published. Oldest first. */
    private volatile Map<MachineCall, Stage> stages = Map.of();

    private volatile long lastPosition;
    private volatile boolean hasWithheld;

    private SlowCallStore(Path group) {
        this.group = group;
    }

    /** Reads the file, which exists only after a slow call. */
    public static SlowCallStore open(Path group) throws IOException, DamagedDataException {
        String text = CheckedText.read(group.resolve(NAME), "start this node with an empty data directory");
        Map<MachineCall, Stage> stages = new LinkedHashMap<>();
        for (String line : text.lines().toList()) {
            String[] fields = line.toUpperCase(Locale.ROOT).split(" ", -1);
            MachineCall call = new MachineCall(
                    MachineCall.Kind.valueOf(fields[1]),
                    Long.parseLong(fields[2]),
                    Long.parseLong(fields[3]),
                    Long.parseLong(fields[4]),
                    Long.parseLong(fields[5]));
            stages.put(call, Stage.valueOf(fields[0]));
        }
        SlowCallStore store = new SlowCallStore(group);
        store.publish(stages);
        return store;
    }

    /** Returns the highest position of any call here, or 0. */
    public long lastPosition() {
        return lastPosition;
    }

    public boolean hasWithheld() {
        return hasWithheld;
    }

    public @Nullable Stage stageOf(MachineCall call) {
        return stages.get(call);
    }

    public boolean isWithheld(MachineCall call) {
        Stage stage = stageOf(call);
        return stage != null && stage != Stage.KEPT;
    }

    public boolean hasVotedToFail(long term, long position) {
        return withheld().stream()
                .anyMatch(call ->
                        call.term() == term && call.position() == position && stageOf(call) == Stage.VOTED_FAIL);
    }

    /** Returns the calls that are undecided. */
    public List<MachineCall> withheld() {
        return stages.keySet().stream().filter(this::isWithheld).toList();
    }

    /**
     * Starts to withhold a call's outcome, unless the call turns out to have a result.
     *
     * @param hasResult runs when no instance can finish the call unnoticed any more
     * @return whether the call is withheld
     */
    public boolean tryWithhold(MachineCall call, Predicate<MachineCall> hasResult) {
        Map<MachineCall, Stage> before = stages;
        boolean isStored = false;
        publish(with(call, Stage.WITHHELD));
        try {
            if (!hasResult.test(call)) {
                store(stages);
                isStored = true;
            }
        } finally {
            if (!isStored) {
                publish(before);
            }
        }
        return isStored;
    }

    public void advance(MachineCall call, Stage stage) {
        store(with(call, stage));
    }

    /** Forgets a call that is skipped, or that no leader can have. */
    public void remove(MachineCall call) {
        Map<MachineCall, Stage> next = new LinkedHashMap<>(stages);
        next.remove(call);
        store(next);
    }

    private Map<MachineCall, Stage> with(MachineCall call, Stage stage) {
        Map<MachineCall, Stage> next = new LinkedHashMap<>(stages);
        next.put(call, stage);
        List<MachineCall> kept = next.keySet().stream()
                .filter(each -> next.get(each) == Stage.KEPT)
                .toList();
        kept.subList(0, Math.max(0, kept.size() - KEPT_MAX)).forEach(next::remove);
        return next;
    }

    private void store(Map<MachineCall, Stage> next) {
        StringBuilder text = new StringBuilder();
        next.forEach((call, stage) -> text.append(stage + " " + call.kind() + " " + call.term() + " " + call.index()
                + " " + call.position() + " " + call.sequence() + "\n"));
        try {
            CheckedText.write(group, NAME, text.toString().toLowerCase(Locale.ROOT));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot store the vote on a slow call: " + e, e);
        }
        publish(next);
    }

    private void publish(Map<MachineCall, Stage> next) {
        stages = next;
        lastPosition =
                next.keySet().stream().mapToLong(MachineCall::position).max().orElse(0);
        hasWithheld = !withheld().isEmpty();
    }
}
