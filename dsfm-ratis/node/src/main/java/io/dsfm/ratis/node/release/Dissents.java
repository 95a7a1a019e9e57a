package io.dsfm.ratis.node.release;

import io.dsfm.ratis.core.base.log.Decisions;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.fault.dispute.Stance;
import io.dsfm.ratis.core.race.Arbiter;
import io.dsfm.ratis.core.release.ResultCheck;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which instances contradict a result. A dissenter keeps its state, and is not rebuilt, until the group has upheld
 * that result.
 *
 * <p>Threading: the release duty cycle. Any thread may call the public methods.
 */
public final class Dissents {

    /** Bounds the outputs that are kept as evidence. It covers the entries in flight at the default limits. */
    static final int OUTPUTS_MAX = 16_384;

    private final List<Instance> instances;
    private final EntryFeed feed;
    private final Arbiter arbiter;
    private final ResultCheck check;
    /** By instance: its last new result that the arbiter has seen. */
    private final long[] offeredSequence;

    private volatile List<Dissent> open = List.of();
    private volatile boolean hasLostAll;

    Dissents(List<Instance> instances, EntryFeed feed, Arbiter arbiter, ResultCheck check) {
        this.instances = instances;
        this.feed = feed;
        this.arbiter = arbiter;
        this.check = check;
        offeredSequence = new long[instances.size()];
    }

    /** Returns the dissents that the group has not settled. */
    public List<Dissent> open() {
        return open;
    }

    public boolean isOpen(Instance instance) {
        return of(instance.ordinal()) != null;
    }

    /** Whether this node has no trusted instance after a dissent, even a settled one, or one that awaits the ruling on a fallback. */
    public boolean hasLostAll() {
        return hasLostAll
                || instances.stream().noneMatch(Instance::isTrusted)
                        && instances.stream().anyMatch(each -> each.life().isDissenting());
    }

    private @Nullable Dissent of(int instance) {
        return open.stream()
                .filter(each -> each.instance() == instance)
                .findAny()
                .orElse(null);
    }

    void onOffered(int instance, long sequence) {
        offeredSequence[instance] = sequence;
    }

    void onReadmitted(Instance instance) {
        hasLostAll = false;
        onOffered(
                instance.ordinal(),
                Math.min(instance.progress().sequence(), check.decided().sequence()));
    }

    /** An instance was quarantined for its state. Its node may still have the longest log. */
    void onOutvoted() {
        hasLostAll = arbiter.countedInstances() == 0;
    }

    void onQuarantined() {
        hasLostAll = (hasLostAll || !open.isEmpty()) && arbiter.countedInstances() == 0;
    }

    /** Adds a dissent from a checkpoint. Call it before the quarantine, which discards the instance's outputs. */
    void add(int instance, CheckpointAt result, Input.Checkpoint own, long matchedSequence) {
        List<Outcome> outputs = unconfirmedOf(instance)
                .filter(each -> each.sequenceAt(each.position()) > matchedSequence)
                .takeWhile(each -> each.sequenceAt(each.position()) <= own.sequence())
                .limit(OUTPUTS_MAX)
                .toList();
        add(traceToChoice(new Dissent(instance, result, own, matchedSequence, outputs)));
    }

    /**
     * An instance that has lost a tie may reach a later checkpoint before its output is compared with the chosen one. Its dissent
     * is then only a consequence of what the operator has settled, and must not start another dispute.
     */
    private Dissent traceToChoice(Dissent dissent) {
        Decisions decisions = feed.decisions();
        for (Outcome output : dissent.outputs()) {
            Input.Checkpoint own = new Input.Checkpoint(output.sequenceAt(output.position()), output.chainDigest());
            Input.Checkpoint chosen = decisions.chosenAt(own.sequence());
            if (chosen != null && !chosen.equals(own)) {
                CheckpointAt result = new CheckpointAt(dissent.result().entry(), chosen);
                return new Dissent(dissent.instance(), result, own, dissent.matchedSequence(), dissent.outputs());
            }
        }
        return dissent;
    }

    void add(Dissent dissent) {
        if (of(dissent.instance()) == null) {
            open = Stream.concat(open.stream(), Stream.of(dissent)).toList();
            onQuarantined();
        }
    }

    /** Returns a trusted instance's new results after the last checked one. */
    Stream<Outcome> unconfirmedOf(int instance) {
        if (!arbiter.isCounted(instance)) {
            return Stream.empty();
        }
        Stream<Outcome> decided =
                check.unchecked().takeWhile(each -> each.position() <= arbiter.offeredPosition(instance));
        return Stream.concat(decided, arbiter.undecidedOf(instance));
    }

    /** The group has upheld the results through this sequence. */
    void onUpheld(long sequence) {
        open = open.stream().filter(each -> each.result().sequence() > sequence).toList();
    }

    /** A dissent from a truncated choice is void, and its instance may have been right. */
    void onTruncated(long toIndex) {
        for (Dissent dissent : open) {
            if (dissent.result().entry().index() > toIndex) {
                instances.get(dissent.instance()).allowAnySnapshot();
            }
        }
        open = open.stream()
                .filter(each -> each.result().entry().index() <= toIndex)
                .toList();
        Arrays.setAll(
                offeredSequence,
                i -> arbiter.undecidedOf(i).count()
                        + Math.min(offeredSequence[i], check.decided().sequence()));
    }

    void restart(long sequence) {
        open = List.of();
        hasLostAll = false;
        Arrays.fill(offeredSequence, sequence);
    }

    /** Whether an instance contradicts only a result of this node that no checkpoint has confirmed. It may be the right one. */
    boolean isAnyFromOwnResult() {
        return open.stream().anyMatch(this::isFromOwnResult);
    }

    private boolean isFromOwnResult(Dissent dissent) {
        CheckpointAt result = dissent.result();
        return result.sequence() > check.checked().sequence() && result.equals(check.resultAt(result.sequence()));
    }

    /**
     * Returns each instance's stance. A dissent counts once its result is committed.
     *
     * @param awaitsState whether the node waits for a snapshot. An instance that has shown no fault then counts as missing
     */
    List<Stance> stances(boolean awaitsState) {
        return instances.stream().map(each -> stance(each, awaitsState)).toList();
    }

    private Stance stance(Instance instance, boolean awaitsState) {
        Dissent dissent = of(instance.ordinal());
        if (dissent == null) {
            long agreed = Math.min(
                    offeredSequence[instance.ordinal()], check.checked().sequence());
            boolean isCounted = arbiter.isCounted(instance.ordinal());
            boolean isAwaited = !isCounted && awaitsState && instance.life().mayBeRight();
            return new Stance(isAwaited ? 0 : agreed, null, isAwaited || isCounted);
        }
        CheckpointAt result = dissent.result();
        boolean isCommitted = feed.committed().index() >= result.entry().index()
                && check.lastCommitted().sequence() >= result.sequence()
                && !isFromOwnResult(dissent);
        return new Stance(dissent.matchedSequence(), isCommitted ? result : null, !isCommitted);
    }
}
