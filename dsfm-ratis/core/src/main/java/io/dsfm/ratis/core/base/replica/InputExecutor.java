package io.dsfm.ratis.core.base.replica;

import io.dsfm.ratis.core.base.key.KeyRecord;
import io.dsfm.ratis.core.base.key.KeyTable;
import io.dsfm.ratis.core.base.log.ExpiredIds;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.InputReader;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.log.RequestKey;
import io.dsfm.ratis.core.base.log.Settings;
import io.dsfm.ratis.core.base.log.SkipKind;
import io.dsfm.ratis.core.base.machine.MachineCall;
import io.dsfm.ratis.core.base.machine.OutputLimit;
import io.dsfm.ratis.core.base.machine.PipelinedMachine;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeKind;
import io.dsfm.ratis.core.base.outcome.OutcomeListener;
import io.dsfm.ratis.core.base.outcome.Response;
import io.dsfm.ratis.core.base.outcome.ResultRun;
import io.dsfm.ratis.core.base.outcome.ResultWriter;
import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.internal.MachineInternals;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes the inputs, timers and queries on the parts of a {@link Replica}, and builds their outcomes.
 *
 * <p>Threading: the replica's thread.
 */
final class InputExecutor {

    private static final long STEP_ID = StateMachine.BACKGROUND_TIMER_ID;
    private static final long STEP_INTERVAL_NANOS = 3_000_000L;
    /** Steps get at most one part in this many of the time, however slow they are. */
    private static final int STEP_TIME_DIVISOR = 5;

    private static final long SKIPPED_STEP_PAUSE_NANOS = 600_000_000_000L;

    private final MachineSlot slot;
    private final ReplicaCursor cursor;
    private final SessionTable sessions;
    private final KeyTable keys;
    private final TimerTable timers;
    private final Output output;
    /** Applies until the log has a limit. */
    private final int configuredOutputBytes;

    private final CallRunner runner;
    private final ResultWriter results;
    private final Supplier<Settings> settings;
    /** Returns the state digest if one is due at the current sequence, otherwise 0. */
    private final LongSupplier dueDigest;
    /** The new keys of the inputs that are being announced. */
    private final Set<RequestKey> announcedKeys = new HashSet<>();
    /** The positions that the current entry skips. */
    private final Map<Long, SkipKind> skips = new HashMap<>();
    /** The positions in the current entry whose output limit is lifted. */
    private final Set<Long> lifted = new HashSet<>();

    /** When the leader should ask for a background step. Only whether there is such a time affects execution. */
    private long stepNanos = TimerTable.NO_DEADLINE;

    /**
     * No timer has been due since before this log time. One with an earlier deadline was scheduled in the past, and is not
     * late for that. It does not affect execution.
     */
    private long oldestDueNanos;

    /** Whether the last call was one that the group has failed. */
    boolean isFailureRecorded;

    private int timersFired;
    private int timersLimit;

    MachineCall.Listener calls = MachineCall.Listener.NONE;
    ReplicaObserver observer = ReplicaObserver.NONE;
    LongSupplier stepClock = () -> 0;

    InputExecutor(
            MachineSlot slot,
            ReplicaCursor cursor,
            SessionTable sessions,
            KeyTable keys,
            TimerTable timers,
            Output output,
            Supplier<Settings> settings,
            LongSupplier dueDigest) {
        this.slot = slot;
        this.cursor = cursor;
        this.sessions = sessions;
        this.keys = keys;
        this.timers = timers;
        this.output = output;
        this.configuredOutputBytes = output.limit().groupBytes();
        this.runner = new CallRunner(output, this::beginAttempt);
        this.results = new ResultWriter(cursor);
        this.settings = settings;
        this.dueDigest = dueDigest;
    }

    void onEntry() {
        results.endRun();
        oldestDueNanos = Math.max(oldestDueNanos, Math.min(timers.first().deadlineNanos(), cursor.timestampNanos()));
        if (hasSkips()) {
            skips.clear();
            lifted.clear();
        }
    }

    private void skip(Input.Skip skip) {
        if (skip.kind() == SkipKind.LIFT_OUTPUT_LIMIT) {
            lifted.add(skip.position());
        } else {
            skips.put(skip.position(), skip.kind());
        }
    }

    boolean hasSkips() {
        return !skips.isEmpty() || !lifted.isEmpty();
    }

    private @Nullable SkipKind nextSkip() {
        return hasSkips() ? skips.get(cursor.position() + 1) : null;
    }

    /** Whether the next call has no result. One that the group has failed does have one. */
    private boolean isNextSkipped() {
        return nextSkip() != null && nextSkip() != SkipKind.FAIL;
    }

    /**
     * Precedes an attempt to execute a call, and returns whether to fail the call instead. A repeated attempt counts as a
     * replay, for which a service has wider limits.
     *
     * @param aborted why the previous attempt was aborted; null before the first
     */
    private boolean beginAttempt(@Nullable Throwable aborted) {
        boolean isFailed = calls.isFailed(aborted) || nextSkip() == SkipKind.FAIL;
        isFailureRecorded = isFailed;
        cursor.isRepeated = aborted != null && !isFailed;
        MachineSlot.announceEra(slot.machine(), cursor);
        cursor.isEraNew = false;
        output.limit(nextOutputLimit());
        return isFailed;
    }

    /** Returns the limit of the next call. It allocates only if that differs from the last call's. */
    private OutputLimit nextOutputLimit() {
        boolean isLogged = cursor.outputBytes > 0;
        int groupBytes = isLogged ? cursor.outputBytes : configuredOutputBytes;
        int declaredBytes = slot.declaredOutputBytes();
        boolean isLifted = !lifted.isEmpty() && lifted.contains(cursor.position() + 1);
        OutputLimit last = output.limit();
        boolean isUnchanged = last.groupBytes() == groupBytes
                && last.isLogged() == isLogged
                && last.declaredBytes() == declaredBytes
                && last.isLifted() == isLifted;
        return isUnchanged ? last : new OutputLimit(groupBytes, isLogged, declaredBytes, isLifted);
    }

    /**
     * Announces the inputs from the reader's current one up to the next input that could affect later ones.
     *
     * @return the number of inputs examined, at least 1
     */
    int announce(PipelinedMachine machine, InputReader current, byte[] bytes, long throughSequence) {
        output.limit(nextOutputLimit());
        machine.limitOutput(output.limit());
        sessions.beginAnnouncement();
        announcedKeys.clear();
        long next = cursor.sequence();
        int count = 0;
        for (InputReader ahead = current.fork(); next < throughSequence && ahead.next(); count++) {
            if (!ahead.isSubmit()) {
                if (affectsLaterInputs(ahead.input())) {
                    break;
                }
                continue;
            }
            RequestKey key = ahead.key();
            if (key != null && !announcedKeys.isEmpty() && !hasRoomAfterAnnounced()) {
                break; // whether it is executed may depend on the size of the earlier outputs
            }
            if (sessions.announce(ahead) && !ahead.skip() && (key == null || announce(key))) {
                next++;
                machine.announce(
                        cursor.index(),
                        next,
                        cursor.timestampNanos(),
                        ahead.clientId(),
                        ahead.caller(),
                        bytes,
                        ahead.offset(),
                        ahead.length(),
                        cursor.isReplay);
                if (next % settings.get().digestInterval() == 0) {
                    return count + 1; // a digest may follow
                }
            }
        }
        return Math.max(count, 1);
    }

    /** Whether an input may change sessions, their replies, settings or the machine, or fire timers. */
    private boolean affectsLaterInputs(Input input) {
        return !(input instanceof Input.KeepAlive
                || input instanceof Input.Checkpoint
                || input instanceof Input.Running && cursor.sequence() > 0 && !slot.isUnsettled());
    }

    /** Predicts whether the next input with this key will be executed. */
    private boolean announce(RequestKey key) {
        return !keys.contains(key) && keys.room() > 0 && announcedKeys.add(key);
    }

    /** Whether another key will fit even if every announced one gets the largest output. */
    private boolean hasRoomAfterAnnounced() {
        return keys.room() > announcedKeys.size() * (keys.limits().keyBytes() + output.encodedBytesMax());
    }

    /** Executes the reader's current request, unless it is rejected or a retry. */
    void submit(InputReader submit, byte[] bytes, ByteBuffer view, OutcomeListener listener) {
        Session session = sessions.find(submit.clientId());
        long inputDigest = submit.skip() ? 0 : Digest64.append(Digest64.EMPTY, bytes, submit.offset(), submit.length());
        Outcome other = screen(submit, session, inputDigest);
        if (other != null) {
            listener.onOutcome(other);
        } else {
            cursor.nextInput(submit.clientId(), submit.caller());
            cursor.inputDigest = inputDigest;
            calls.onEnter(MachineCall.Kind.INPUT);
            runner.execute(slot.machine(), cursor, view, submit.offset(), submit.length());
            calls.onExit();
            cursor.hasAudiences |= output.hasAudiences();
            onExecuted(submit, Objects.requireNonNull(session), inputDigest, listener);
        }
    }

    /** Renews the session, and returns the request's outcome, or null if the state machine has to execute it. */
    private @Nullable Outcome screen(InputReader submit, @Nullable Session session, long inputDigest) {
        if (session == null) {
            return rejected(OutcomeKind.SESSION_EXPIRED, submit, 0);
        }
        if (!session.owner.agreesWith(submit.owner())) {
            return rejected(OutcomeKind.FOREIGN_CLIENT, submit, 0);
        }
        if (session.sessionId != submit.sessionId()) {
            return rejected(OutcomeKind.SESSION_SUPERSEDED, submit, 0);
        }
        sessions.touch(session, cursor.timestampNanos(), submit.acknowledgedThrough());
        if (session.owner.isNone()) {
            sessions.setOwner(session, submit.owner()); // the session predates client authentication
        }
        long number = submit.requestNumber();
        if (number > session.lastNumber + 1) {
            return rejected(OutcomeKind.OUT_OF_ORDER, submit, session.lastNumber + 1);
        }
        if (number <= session.lastNumber) {
            return repeated(submit, session.responses.find(number), inputDigest);
        }
        RequestKey key = submit.key();
        if (submit.skip() || isNextSkipped()) {
            if (key != null && nextSkip() == SkipKind.SKIP_WITH_KEY) {
                keys.add(KeyRecord.ofSkipped(key, cursor.index(), cursor.timestampNanos(), inputDigest));
            }
            return consumed(OutcomeKind.SKIPPED, submit, session, skipped(number, null));
        }
        if (key != null) {
            Response first = keys.find(key);
            if (first != null && first.inputDigest() == inputDigest) {
                return first.isSkipped()
                        ? consumed(OutcomeKind.SKIPPED, submit, session, skipped(number, null))
                        : consumed(OutcomeKind.KEY_REPEATED, submit, session, first.repeatedAs(number, cursor.index()));
            }
            if (first != null || keys.room() <= 0) {
                OutcomeKind refusal = first != null ? OutcomeKind.KEY_REUSED : OutcomeKind.KEY_TABLE_FULL;
                return consumed(refusal, submit, session, skipped(number, refusal));
            }
        }
        return null;
    }

    private void onExecuted(InputReader submit, Session session, long inputDigest, OutcomeListener listener) {
        if (!output.isSmall() || output.failure() != null || submit.key() != null) {
            listener.onOutcome(executed(submit, session, inputDigest));
            return;
        }
        long outputDigest = cursor.chain.append(cursor.sequence(), output.encoded(), output.encodedBytes());
        sessions.recordExecuted(session, cursor, inputDigest, outputDigest, output, settings.get());
        if (cursor.sequence() % settings.get().digestInterval() == 0) { // may carry a state digest
            Response response = Objects.requireNonNull(session.responses.find(submit.requestNumber()));
            listener.onOutcome(responded(OutcomeKind.EXECUTED, submit, response));
        } else {
            long position = cursor.nextOutcome();
            listener.onResult(
                    results.append(submit, inputDigest, outputDigest, output.encoded(), output.encodedBytes()),
                    position);
        }
    }

    /** Builds the outcome of an executed request whose result is not {@linkplain ResultRun ordinary}. */
    private Outcome executed(InputReader submit, Session session, long inputDigest) {
        Response response = cursor.respond(submit.requestNumber(), inputDigest, output.toByteArray());
        RequestKey key = submit.key();
        if (key != null) {
            keys.add(new KeyRecord(key, response));
        }
        return consumed(OutcomeKind.EXECUTED, submit, session, response);
    }

    private Response skipped(long number, @Nullable OutcomeKind refusal) {
        return new Response(
                number, cursor.index(), 0, cursor.timestampNanos(), 0, 0, new byte[0], cursor.index(), refusal);
    }

    /** Consumes the request's number, and caches the response for a resend within the session. */
    private Outcome consumed(OutcomeKind kind, InputReader submit, Session session, Response response) {
        sessions.record(session, response, settings.get());
        return responded(kind, submit, response);
    }

    private Outcome repeated(InputReader submit, @Nullable Response response, long inputDigest) {
        if (response == null) {
            return rejected(OutcomeKind.ANSWER_FORGOTTEN, submit, 0);
        }
        if (response.isSkipped()) {
            return responded(Objects.requireNonNullElse(response.refusal(), OutcomeKind.SKIPPED), submit, response);
        }
        if (!submit.skip() && response.inputDigest() != inputDigest) {
            return rejected(OutcomeKind.NUMBER_REUSED, submit, 0);
        }
        return responded(OutcomeKind.REPEATED, submit, response);
    }

    private Outcome open(Input.OpenSession open) {
        if (!sessions.isOpenTo(open.clientId(), open.owner())) {
            return ofOpening(OutcomeKind.FOREIGN_CLIENT, open, 0, 0, 0);
        }
        int sessionsMax = settings.get().sessionsMax();
        if (cursor.expiredIds == ExpiredIds.FORGOTTEN) {
            // Downtime keeps a session for its running client, but a new process must get the answer of version 1.1.
            sessions.dropIfIdle(open, cursor.timestampNanos(), settings.get().sessionTimeoutNanos());
        }
        Session session = sessions.open(open, cursor.timestampNanos(), sessionsMax);
        if (session == null) {
            return ofOpening(OutcomeKind.SESSIONS_FULL, open, 0, 0, sessionsMax);
        }
        long detail = sessions.mayHaveForgotten(session) ? Outcome.MAY_BE_FORGOTTEN : 0;
        return ofOpening(OutcomeKind.SESSION_OPENED, open, session.sessionId, session.lastNumber, detail);
    }

    private Outcome ofOpening(OutcomeKind kind, Input.OpenSession open, long sessionId, long number, long detail) {
        return outcome(
                kind,
                open.clientId(),
                sessionId,
                number,
                detail,
                open.correlationId(),
                null,
                ReleaseLevel.LOCAL,
                open.owner());
    }

    private void keepAlive(Input.KeepAlive keepAlive) {
        Session session = sessions.find(keepAlive.clientId(), keepAlive.sessionId(), keepAlive.owner());
        if (session != null) {
            sessions.touch(session, cursor.timestampNanos(), 0);
        }
    }

    private void close(Input.CloseSession close) {
        Session session = sessions.find(close.clientId(), close.sessionId(), close.owner());
        if (session != null) {
            sessions.close(session, cursor.timestampNanos(), settings.get().sessionsMax());
        }
    }

    /** Call after anything that may change {@link StateMachine#hasBackgroundWork}. */
    void askForWork() {
        stepNanos = slot.hasBackgroundWork() ? cursor.timestampNanos() + STEP_INTERVAL_NANOS : TimerTable.NO_DEADLINE;
    }

    long nextStepNanos() {
        return stepNanos != TimerTable.NO_DEADLINE && timers.contains(STEP_ID) ? TimerTable.NO_DEADLINE : stepNanos;
    }

    /** Takes at most one background step, and fires the timers that are due. */
    private void fireTimers(int limit, long throughSequence, OutcomeListener listener) {
        timersFired = 0;
        timersLimit = limit;
        resumeTimers(throughSequence, listener);
    }

    EntryRest suspend(int inputsLeft) {
        return new EntryRest(inputsLeft, timersFired, timersLimit);
    }

    /** Moves a new reader past the inputs that were executed before {@link #suspend}. */
    void seek(EntryRest rest, InputBatch batch, InputReader reader) {
        for (int left = EntryRest.count(batch.reader()); left > rest.inputs() && reader.next(); left--) {
            if (!reader.isSubmit() && reader.input() instanceof Input.Skip skip) {
                skip(skip);
            }
        }
        timersFired = rest.timersFired();
        timersLimit = rest.timersLimit();
    }

    /** Fires the timers that the last {@link #fireTimers} has left because of its last sequence. */
    void resumeTimers(long throughSequence, OutcomeListener listener) {
        for (; timersFired < timersLimit && cursor.sequence() < throughSequence; timersFired++) {
            TimerTable.Timer timer = timersFired == 0 && nextStepNanos() != TimerTable.NO_DEADLINE
                    ? new TimerTable.Timer(cursor.timestampNanos(), STEP_ID)
                    : timers.pollDue(cursor.timestampNanos());
            if (timer == null) {
                timersLimit = 0;
                return;
            }
            boolean isStep = timer.timerId() == STEP_ID && stepNanos != TimerTable.NO_DEADLINE;
            if (isNextSkipped()) {
                if (isStep) {
                    pauseSteps();
                }
                listener.onOutcome(ofTimer(OutcomeKind.SKIPPED, timer, null));
                continue;
            }
            if (timer.timerId() != STEP_ID && !cursor.isReplay) {
                long dueNanos = Math.max(timer.deadlineNanos(), oldestDueNanos);
                observer.onTimer(Math.max(0, cursor.timestampNanos() - dueNanos)); // a rollback can turn log time back
            }
            cursor.nextInput(InputContext.NO_CLIENT, "");
            cursor.inputDigest = 0;
            calls.onEnter(MachineCall.Kind.TIMER);
            long startNanos = isStep ? stepClock.getAsLong() : 0;
            boolean isFailed = runner.fire(slot.machine(), cursor, timer);
            if (isStep && isFailed) {
                pauseSteps();
            }
            if (isStep) {
                askForWork();
                stepNanos = Math.max(
                        stepNanos, cursor.timestampNanos() + STEP_TIME_DIVISOR * (stepClock.getAsLong() - startNanos));
            }
            calls.onExit();
            cursor.hasAudiences |= output.hasAudiences();
            Response response = cursor.respond(timer.timerId(), 0, output.toByteArray());
            listener.onOutcome(ofTimer(OutcomeKind.TIMER_FIRED, timer, response));
        }
    }

    /** The next step would hang as well, so this leaves time to activate another version. */
    private void pauseSteps() {
        timers.schedule(STEP_ID, cursor.timestampNanos() + SKIPPED_STEP_PAUSE_NANOS);
    }

    private Outcome ofTimer(OutcomeKind kind, TimerTable.Timer timer, @Nullable Response response) {
        return outcome(
                kind, InputContext.NO_CLIENT, 0, timer.timerId(), 0, 0, response, ReleaseLevel.LOCAL, Owner.NONE);
    }

    private Outcome responded(OutcomeKind kind, InputReader submit, Response response) {
        return ofRequest(kind, submit, 0, response);
    }

    private Outcome rejected(OutcomeKind kind, InputReader submit, long detail) {
        return ofRequest(kind, submit, detail, null);
    }

    private Outcome ofRequest(OutcomeKind kind, InputReader submit, long detail, @Nullable Response response) {
        return outcome(
                kind,
                submit.clientId(),
                submit.sessionId(),
                submit.requestNumber(),
                detail,
                0,
                response,
                submit.level(),
                submit.owner());
    }

    private Outcome outcome(
            OutcomeKind kind,
            long clientId,
            long sessionId,
            long number,
            long detail,
            long correlationId,
            @Nullable Response response,
            ReleaseLevel level,
            Owner owner) {
        results.endRun();
        boolean isNew = kind == OutcomeKind.EXECUTED || kind == OutcomeKind.TIMER_FIRED;
        return new Outcome(
                kind,
                cursor.nextOutcome(),
                cursor.term(),
                cursor.index(),
                clientId,
                sessionId,
                number,
                detail,
                correlationId,
                response,
                cursor.chain.last(),
                isNew ? dueDigest.getAsLong() : 0,
                level,
                owner,
                isNew && output.failure() != null);
    }

    /** Executes an input about sessions, keys, timers, the output limit or a skip. Ignores any other. */
    void execute(Input input, long throughSequence, OutcomeListener listener) {
        if (input instanceof Input.OpenSession open) {
            listener.onOutcome(open(open));
        } else if (input instanceof Input.KeepAlive keepAlive) {
            keepAlive(keepAlive);
        } else if (input instanceof Input.CloseSession close) {
            close(close);
        } else if (input instanceof Input.FireTimers fire) {
            fireTimers(fire.limit(), throughSequence, listener);
        } else if (input instanceof Input.ExpireReplies expire) {
            sessions.expireResponses(cursor.timestampNanos(), cursor.withDowntime(expire.ageNanos()));
            keys.eraseEvicted();
        } else if (input instanceof Input.Skip skip) {
            skip(skip);
        } else if (input instanceof Input.ChangeOutputLimit change) {
            cursor.outputBytes = change.bytes();
        } else if (input instanceof Input.ChangeExpiredIds change) {
            cursor.expiredIds = change.rule();
            sessions.expired.forget(change.rule() == ExpiredIds.FORGOTTEN);
        } else if (input instanceof Input.ChangeKeyLimits change) {
            keys.limit(change.limits(), cursor.timestampNanos());
        }
    }

    byte[] query(String caller, byte[] query) {
        calls.onEnter(MachineCall.Kind.QUERY);
        try {
            return copy(slot.machine().query(caller, ByteBuffer.wrap(query).asReadOnlyBuffer()));
        } finally {
            calls.onExit();
        }
    }

    byte @Nullable [] tryQuery(String caller, byte[] query) {
        calls.onEnter(MachineCall.Kind.QUERY);
        try {
            return copy(MachineInternals.of(slot.machine())
                    .tryQuery(caller, ByteBuffer.wrap(query).asReadOnlyBuffer()));
        } finally {
            calls.onExit();
        }
    }

    /** An answer may be the machine's scratch buffer, which its next call overwrites before another thread has sent it. */
    private static byte @Nullable [] copy(byte @Nullable [] answer) {
        return answer == null ? null : answer.clone();
    }
}
