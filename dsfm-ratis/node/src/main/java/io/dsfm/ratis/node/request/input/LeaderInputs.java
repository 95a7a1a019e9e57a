package io.dsfm.ratis.node.request.input;

import io.dsfm.ratis.core.base.log.CallerMark;
import io.dsfm.ratis.core.base.log.ExpiredIds;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.KeyLimits;
import io.dsfm.ratis.core.base.log.Settings;
import io.dsfm.ratis.core.base.machine.OutputLimit;
import io.dsfm.ratis.node.instance.Progress;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides what the leader itself puts into an entry: the timestamp, changed settings and due timers.
 *
 * <p>Threading: the input path's duty cycle; any thread may call {@link #onAppended}.
 */
public final class LeaderInputs {

    private final Settings settings;
    private final Supplier<KeyLimits> keyLimits;
    private final ExecutionView execution;
    private final LongSupplier logTime;
    private final TimerTrigger timers;
    private final InFlightInput settingsChange = new InFlightInput();
    private final InFlightInput outputLimitChange = new InFlightInput();
    private final InFlightInput expiredIdsChange = new InFlightInput();
    private final InFlightInput keyLimitsChange = new InFlightInput();
    /** Whether the last limits that this node appended record the text of keys. */
    private boolean hasAppendedTextLimits;

    private int outputBytes;
    private BooleanSupplier mayLogOutputLimit = () -> false;
    private BooleanSupplier isWayBackClosed = () -> false;
    /** Whether this node has led the group before its first input, so that no earlier version of DSFM has served it. */
    private boolean hasLedNewGroup;

    private boolean forgetsExpiredIds;
    private BooleanSupplier mayLogExpiredIds = () -> false;
    private Supplier<@Nullable CallerMark> callers = () -> CallerMark.NONE;

    /**
     * Creates the source of the leader's inputs.
     *
     * @param settings appended to the log whenever they differ from the replicated settings
     * @param keyLimits likewise, but only in a group that uses idempotency keys
     * @param logTime the timestamp for entries, in nanoseconds since the epoch
     */
    public LeaderInputs(
            Settings settings, Supplier<KeyLimits> keyLimits, ExecutionView execution, LongSupplier logTime) {
        this.settings = settings;
        this.keyLimits = keyLimits;
        this.execution = execution;
        this.logTime = logTime;
        this.timers = new TimerTrigger(execution, logTime);
    }

    /**
     * Makes this node's output limit the group's if it leads, and while {@code isAllowed}. Call it before the start.
     *
     * @param isClosed whether the log already rules out the versions of DSFM that cannot read a limit
     */
    public void logOutputLimit(int bytes, BooleanSupplier isAllowed, BooleanSupplier isClosed) {
        outputBytes = bytes;
        mayLogOutputLimit = isAllowed;
        isWayBackClosed = isClosed;
    }

    /** Makes this node's rule for expired client ids the group's if it leads, and while {@code isAllowed}. Call it before the start. */
    public void logExpiredIds(boolean isForgetting, BooleanSupplier isAllowed) {
        forgetsExpiredIds = isForgetting;
        mayLogExpiredIds = isAllowed;
    }

    /** Puts a mark into the settings, which wait while it is null. Call it before the start. */
    public void markCallers(Supplier<@Nullable CallerMark> mark) {
        callers = mark;
    }

    boolean forgetsExpiredIds() {
        return forgetsExpiredIds;
    }

    TimerTrigger timers() {
        return timers;
    }

    long nextTimestampNanos(long previousNanos) {
        return Math.max(previousNanos, logTime.getAsLong());
    }

    /** Returns the shorter of the timeout in effect and this leader's, which an entry in flight may already have set. */
    long sessionTimeoutNanos(Progress reached) {
        return Math.min(settings.sessionTimeoutNanos(), reached.settings().sessionTimeoutNanos());
    }

    void addDue(List<Input> own) {
        Progress reached = execution.progress();
        CallerMark mark = callers.get();
        // The output limit waits too, because without a mark it shows a group that names its clients.
        if (mark != null) {
            addLimits(own, reached, mark);
        }
        // A log without downtime forgets anyway, and earlier versions can still read it.
        Input rule = reached.hasDowntime() ? dueExpiredIds(reached) : null;
        if (rule != null && expiredIdsChange.tryBegin(reached.index())) {
            own.add(rule);
        }
        timers.addIfDue(own, reached);
    }

    /** Returns the rule for expired client ids that a log with downtime lacks, or null. */
    @Nullable
    Input dueExpiredIds(Progress reached) {
        boolean isInEffect = forgetsExpiredIds == (reached.expiredIds() == ExpiredIds.FORGOTTEN);
        if (isInEffect || !mayLogExpiredIds.getAsBoolean()) {
            return null;
        }
        return new Input.ChangeExpiredIds(forgetsExpiredIds ? ExpiredIds.FORGOTTEN : ExpiredIds.REMEMBERED);
    }

    private void addLimits(List<Input> own, Progress reached, CallerMark mark) {
        Settings wanted = mark.applyTo(
                settings.keepingAtLeast(OutputLimit.bufferBytesMin(outputBytes, reached.declaredOutputBytes())));
        boolean needsSettings = reached.index() == 0 || !reached.settings().equals(wanted);
        if (needsSettings && settingsChange.tryBegin(reached.index())) {
            own.add(new Input.ChangeSettings(wanted));
        }
        hasLedNewGroup |= reached.index() == 0;
        if (needsOutputLimit(reached) && outputLimitChange.tryBegin(reached.index())) {
            own.add(new Input.ChangeOutputLimit(outputBytes));
        }
    }

    /** An upgrade alone logs no limit, so that the operator can still go back. */
    private boolean needsOutputLimit(Progress reached) {
        if (reached.outputBytes() == outputBytes) {
            return false;
        }
        boolean isWanted =
                hasLedNewGroup || reached.declaredOutputBytes() > outputBytes || isWayBackClosed.getAsBoolean();
        return isWanted && mayLogOutputLimit.getAsBoolean();
    }

    /**
     * Puts the limits ahead of the waiting inputs. A log without keys gets none, so that older versions can read it.
     *
     * @return whether the limits that apply to this entry record the text of keys
     */
    boolean addKeyLimits(List<Input> own, boolean entryHasKey) {
        Progress reached = execution.progress();
        boolean usesKeys = entryHasKey || reached.keys().isUsed();
        boolean needsLimits = usesKeys && !reached.keys().limits().equals(keyLimits.get());
        if (needsLimits && keyLimitsChange.tryBegin(reached.index())) {
            KeyLimits changed = keyLimits.get();
            boolean mayGoBack = execution.decisionIndex() == 0; // a decision has already ruled out version 1.0
            own.add(new Input.ChangeKeyLimits(changed, mayGoBack));
            hasAppendedTextLimits = changed.recordsText();
        }
        // While limits are needed, the last ones that were appended are in this entry, or not executed yet.
        return reached.keys().limits().recordsText() || (needsLimits && hasAppendedTextLimits);
    }

    /** The entry is in this node's log. The next timers wait for its execution, but not for Ratis to report its commit. */
    void onLogged(List<Input> own, long index) {
        for (int i = 0; i < own.size(); i++) {
            if (own.get(i) instanceof Input.FireTimers) {
                timers.onAppended(index);
            }
        }
    }

    /** The append has finished; see {@link InFlightInput#end}. Returns whether one of the inputs may be due again. */
    boolean onAppended(List<Input> own, long index, boolean isLogged) {
        boolean mayBeDueAgain = false;
        for (int i = 0; i < own.size(); i++) {
            Input input = own.get(i);
            if (input instanceof Input.FireTimers) {
                if (index == 0 || !isLogged) {
                    timers.onAppended(index);
                }
                mayBeDueAgain = true;
            } else if (input instanceof Input.ChangeSettings) {
                settingsChange.end(index);
                mayBeDueAgain = true;
            } else if (input instanceof Input.ChangeOutputLimit) {
                outputLimitChange.end(index);
                mayBeDueAgain = true;
            } else if (input instanceof Input.ChangeExpiredIds) {
                expiredIdsChange.end(index);
                mayBeDueAgain = true;
            } else if (input instanceof Input.ChangeKeyLimits) {
                keyLimitsChange.end(index);
            }
        }
        return mayBeDueAgain;
    }
}
