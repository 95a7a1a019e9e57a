package io.dsfm.ratis.application.version;

import io.dsfm.ratis.application.version.Findings.Compared;
import io.dsfm.ratis.core.base.machine.MachineLostException;
import io.dsfm.statemachine.VersionDifference.Given;
import io.dsfm.statemachine.VersionDifference.Intent;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Turns verdicts into {@link Findings}, and keeps the recent inputs for counterexamples. It outlives the processes that
 * run the versions.
 *
 * <p>Threading: one thread, unless noted.
 */
public final class FindingsRecorder implements Verdicts {

    private final Findings findings;
    private final BiConsumer<String, List<String>> newKinds;
    private RecentInputs recent = new RecentInputs(true);
    /** The last input that is compared or skipped, here or in an earlier run. */
    private long sequence;

    /** The call that awaits its verdict. */
    private @Nullable Call call;

    /** Records a lost host process. Deferred until a new one runs, since the node may just be shutting down. */
    private Runnable lastLoss = () -> {};

    /** A loss between two calls. It counts against the next call, since the later version may have filled the heap. */
    private @Nullable MachineLostException unattributedLoss;

    private boolean isComparing;
    private volatile boolean isRestoring;

    /** {@code newKinds} receives each new kind of difference, with a recording of the inputs that led to it. */
    public FindingsRecorder(Findings findings, BiConsumer<String, List<String>> newKinds) {
        this.findings = findings;
        this.newKinds = newKinds;
    }

    /** Returns the last input that is compared or skipped. */
    public long sequence() {
        return sequence;
    }

    /** Whether the later version has the earlier one's state. */
    public boolean isComparing() {
        return isComparing;
    }

    /** Whether the later version is being restored from the earlier one's state. Any thread may ask. */
    public boolean isRestoring() {
        return isRestoring;
    }

    @Override
    public void onStart(long restoredSequence, long comparedThrough) {
        recordLastLoss();
        if (restoredSequence > sequence) {
            recent = new RecentInputs(false);
        }
        sequence = Math.max(restoredSequence, comparedThrough);
        isComparing = false;
        isRestoring = false;
    }

    @Override
    public void onSkipped(long skipped) {
        if (skipped > sequence) {
            sequence = skipped;
            findings.onSkipped(1);
        }
    }

    @Override
    public void onCall(Call next) {
        call = next;
        sequence = next.sequence();
        recent.add(next.index(), next.timestampNanos(), next.clientId(), next.caller(), next.input());
    }

    /** Passes on the call that has just got its verdict, unless a loss takes the place of that verdict. */
    private void settle(BiConsumer<Compared, Given> verdict) {
        Call settled = Objects.requireNonNull(call, "a verdict without a call");
        call = null;
        Compared compared = new Compared(
                settled.sequence(), settled.timestampNanos(), settled.clientId(), settled.number(), settled.input());
        Given earlier = OutputParts.read(settled.output(), settled.sentCalls());
        MachineLostException loss = unattributedLoss;
        unattributedLoss = null;
        if (loss == null) {
            verdict.accept(compared, earlier);
        } else {
            recordLoss(compared, earlier, loss);
        }
    }

    @Override
    public void onSame() {
        settle(findings::onSame);
    }

    @Override
    public void onDifference(byte[] output, byte[] sentCalls, Intent intent, String failure) {
        settle((compared, earlier) -> {
            String kind =
                    findings.onDifference(compared, earlier, OutputParts.read(output, sentCalls), intent, failure);
            if (kind != null && intent == Intent.UNINTENDED) {
                newKinds.accept(kind, recent.recording());
            }
        });
    }

    @Override
    public void onFallback(Throwable cause) {
        settle((compared, earlier) -> findings.onFailure(compared, earlier, "it fails", cause.toString()));
    }

    @Override
    public void onThrown(Throwable thrown) {
        if (thrown instanceof MachineLostException lost) {
            onLost(lost);
        } else {
            settle((compared, earlier) -> findings.onFailure(compared, earlier, "it throws", thrown.toString()));
        }
    }

    /** The later version's process is lost, during a call or between two. */
    public void onLost(MachineLostException lost) {
        if (call == null) {
            unattributedLoss = lost;
        } else {
            settle((compared, earlier) -> lastLoss = () -> recordLoss(compared, earlier, lost));
        }
        isComparing = false;
    }

    /** Whether a process was lost between two calls, and the later version has not begun a call since. */
    public boolean hasUnattributedLoss() {
        return unattributedLoss != null && call == null;
    }

    /** Call it when the versions get a process each. If the loss recurs, those show which version causes it. */
    public void forgetUnattributedLoss() {
        unattributedLoss = null;
    }

    private void recordLoss(Compared compared, Given earlier, MachineLostException lost) {
        findings.onFailure(compared, earlier, "its process is lost", String.valueOf(lost.getMessage()));
    }

    /** Records the call that lost the last process, if there is one. Call it once a new process runs. */
    public void recordLastLoss() {
        lastLoss.run();
        lastLoss = () -> {};
    }

    @Override
    public void onRestoring() {
        isComparing = false;
        isRestoring = true;
    }

    @Override
    public void onRestored() {
        isComparing = true;
        isRestoring = false;
        findings.onRestored();
        findings.onStalled("");
        recordLastLoss();
    }

    @Override
    public void onStalled(String why) {
        isRestoring = false;
        findings.onStalled(why);
    }
}
