package io.dsfm.ratis.core.base.replica;

import io.dsfm.ratis.core.base.key.KeyStorage;
import io.dsfm.ratis.core.base.key.KeyTable;
import io.dsfm.ratis.core.base.key.KeyUsage;
import io.dsfm.ratis.core.base.log.ExpiredIds;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.InputReader;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.RequestKey;
import io.dsfm.ratis.core.base.log.Settings;
import io.dsfm.ratis.core.base.machine.ExecutionException;
import io.dsfm.ratis.core.base.machine.MachineCall;
import io.dsfm.ratis.core.base.machine.MachineLostException;
import io.dsfm.ratis.core.base.machine.OutputLimit;
import io.dsfm.ratis.core.base.machine.PipelinedMachine;
import io.dsfm.ratis.core.base.machine.VersionException;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeListener;
import io.dsfm.ratis.core.base.outcome.Response;
import io.dsfm.ratis.core.base.state.SnapshotFormat;
import io.dsfm.ratis.core.base.state.UndoLog;
import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Revertible;
import io.dsfm.statemachine.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of one instance: the state machine plus sessions, idempotency keys, timers and settings. It executes the log one
 * batch at a time, and its state depends on the log alone.
 *
 * <p>Threading: one thread at a time.
 *
 * <p>Failure: {@link #execute} wraps anything that the state machine throws, even an undeclared checked exception, in
 * an {@link ExecutionException}. Any method may throw {@link MachineLostException}. After either, the replica is
 * unusable.
 */
public final class Replica implements AutoCloseable {

    private final MachineSlot slot;
    private final UndoLog undo;
    private final TimerTable timers;
    private final SessionTable sessions;
    private final KeyTable keys;
    private final KeyStorage keyStorage;
    private final Output output;
    final ReplicaCursor cursor = new ReplicaCursor(this::version);
    private final InputExecutor inputs;
    public final StateHistory states = new StateHistory(this, cursor.chain);
    private Settings settings = Settings.INITIAL;
    private StateDigests digests = StateDigests.ALL;

    /** The index of the last activation that this object executed, and the sequence before it. Not replicated. */
    private long activationIndex;

    private long activationSequence;
    /** The rest of the entry in which execution has stopped at a sequence. */
    private @Nullable InputReader rest;

    /** What is left of the next entry, if the state is {@linkplain #suspendEntry in the middle} of it. */
    private @Nullable EntryRest suspended;

    /** Creates a replica in the initial state, which accepts {@code outputBytesMax} of output per input until the log has a limit. */
    public Replica(StateMachine machine, int outputBytesMax) {
        this(machine, Versions.ANY, Versions.NONE, outputBytesMax, KeyStorage.HEAP);
    }

    /**
     * Creates a replica that can switch versions.
     *
     * @param version the version of {@code machine}
     * @param versions creates the machines of other versions
     * @param storage holds the idempotency keys, and is closed with the replica
     */
    public Replica(StateMachine machine, int version, Versions versions, int outputBytesMax, KeyStorage storage) {
        this(new MachineSlot(machine, version, versions), outputBytesMax, new UndoLog(), null, storage);
    }

    Replica(StateMachine machine, int outputBytesMax, UndoLog undo, SessionTable sessions) {
        this(new MachineSlot(machine, Versions.ANY, Versions.NONE), outputBytesMax, undo, sessions, KeyStorage.HEAP);
    }

    private Replica(
            MachineSlot slot, int outputBytesMax, UndoLog undo, @Nullable SessionTable sessions, KeyStorage storage) {
        this.slot = slot;
        this.undo = undo;
        this.timers = new TimerTable(undo);
        this.sessions = sessions == null ? new SessionTable(undo) : sessions;
        this.keys = new KeyTable(undo, storage, cursor::withDowntime);
        this.keyStorage = storage;
        this.output = new Output(outputBytesMax, timers);
        this.inputs =
                new InputExecutor(slot, cursor, this.sessions, keys, timers, output, this::settings, this::dueDigest);
    }

    /** Sets {@link InputContext#isReplay} for the entries that follow. It is true until a serving instance clears it. */
    public void replay(boolean isReplay) {
        cursor.isReplay = isReplay;
    }

    public void versions(Versions others) {
        slot.versions(others);
    }

    public void digests(StateDigests schedule) {
        digests = schedule;
    }

    public void observe(ReplicaObserver observer) {
        inputs.observer = observer;
        slot.observe(observer);
    }

    /** Continues with another machine, outside the log. Both machines are closed with the replica. */
    public void replaceMachine(StateMachine next, int version) {
        slot.run(next, version);
    }

    /** Returns the running state machine, for a caller that is done with the replica. */
    public StateMachine machine() {
        return slot.machine();
    }

    /**
     * Executes the inputs of one entry.
     *
     * @param batch must have a higher index than every earlier batch
     * @param outcomes receives the outcomes in order; housekeeping inputs such as keep-alives have none
     * @return the first checkpoint in the batch that differs from this replica's outputs, or null
     * @throws ExecutionException if the state machine throws
     * @throws VersionException if the entry needs a version that is not installed; such an entry has no other inputs
     */
    public @Nullable CheckpointMismatch execute(InputBatch batch, Consumer<Outcome> outcomes) {
        return execute(batch, Long.MAX_VALUE, outcomes);
    }

    /**
     * Executes an entry only up to a sequence, as if the entry ended there.
     *
     * @param throughSequence the last input to execute; must be above the current sequence
     */
    public @Nullable CheckpointMismatch execute(InputBatch batch, long throughSequence, Consumer<Outcome> outcomes) {
        return executeThrough(batch, throughSequence, OutcomeListener.of(outcomes));
    }

    /** Like {@link #execute(InputBatch, Consumer)}, but without creating objects for ordinary results. */
    public @Nullable CheckpointMismatch executePacked(InputBatch batch, OutcomeListener listener) {
        return executeThrough(batch, Long.MAX_VALUE, listener);
    }

    private @Nullable CheckpointMismatch executeThrough(
            InputBatch batch, long throughSequence, OutcomeListener listener) {
        if (batch.index() <= cursor.index()) {
            throw new IllegalStateException(
                    "entry already executed: index=" + batch.index() + ", lastIndex=" + cursor.index());
        }
        undo.onExecute(batch.index());
        cursor.nextEntry(batch);
        if (suspended != null) {
            InputReader reader = batch.reader();
            inputs.onEntry();
            inputs.seek(suspended, batch, reader);
            suspended = null;
            inputs.resumeTimers(throughSequence, listener);
            return executeInputs(batch, reader, throughSequence, listener);
        }
        slot.onEntry(batch, undo);
        Input.Downtime downtime = batch.downtime();
        if (downtime != null) {
            onDowntime(downtime);
        }
        sessions.expire(cursor.timestampNanos(), cursor.withDowntime(settings.sessionTimeoutNanos()));
        keys.expire(cursor.timestampNanos());
        inputs.onEntry();
        return executeInputs(batch, batch.reader(), throughSequence, listener);
    }

    private void onDowntime(Input.Downtime downtime) {
        // Stored replies last longest.
        long neededNanos = settings.sessionTimeoutNanos() + keys.limits().retentionNanos();
        cursor.outages = cursor.outages.add(cursor.timestampNanos(), downtime.lengthNanos(), neededNanos);
        sessions.expired.enable();
        keys.onDowntime();
    }

    /** Continues the last entry, if its execution has stopped at a sequence. */
    public @Nullable CheckpointMismatch resume(InputBatch batch, long throughSequence, Consumer<Outcome> outcomes) {
        inputs.resumeTimers(throughSequence, OutcomeListener.of(outcomes));
        return rest == null ? null : executeInputs(batch, rest, throughSequence, OutcomeListener.of(outcomes));
    }

    /**
     * Leaves the rest of an entry in which execution has stopped at a sequence to the next {@code execute}, on this replica or on one
     * that restores its snapshot. The entry must be committed, and does not count for {@link #lastIndex} until then.
     */
    public void suspendEntry() {
        if (rest != null) {
            suspended = inputs.suspend(EntryRest.count(rest));
            rest = null;
            cursor.reopenEntry();
        }
    }

    /** Whether the state is in the middle of an entry, so that its snapshot cannot replace the log. */
    public boolean isSuspended() {
        return suspended != null;
    }

    /** Compares recent outputs with a checkpoint from an entry that is not executed. */
    public @Nullable CheckpointMismatch compare(Input.Checkpoint checkpoint) {
        return cursor.chain.compare(checkpoint, null);
    }

    private @Nullable CheckpointMismatch executeInputs(
            InputBatch batch, InputReader reader, long throughSequence, OutcomeListener listener) {
        rest = throughSequence == Long.MAX_VALUE ? null : reader;
        ByteBuffer bytes = reader.entryView();
        CheckpointMismatch mismatch = null;
        Input.Checkpoint ahead = null; // covers inputs of this entry that have yet to be executed
        int announced = 0; // the number of inputs, from the current one on, that need no announcement
        for (; cursor.sequence() < throughSequence && reader.next(); announced--) {
            PipelinedMachine pipelined = slot.pipelined();
            if (pipelined != null && announced <= 0 && !inputs.hasSkips() && !cursor.isEraNew) {
                announced = inputs.announce(pipelined, reader, batch.bytes(), throughSequence);
            }
            if (reader.isSubmit()) {
                inputs.submit(reader, batch.bytes(), bytes, listener);
            } else if (reader.input() instanceof Input.Checkpoint checkpoint) {
                mismatch = cursor.chain.compare(checkpoint, mismatch);
                ahead = checkpoint.sequence() > cursor.sequence() ? checkpoint : null;
            } else {
                executeOther(reader.input(), throughSequence, listener);
                mismatch = states.compare(reader.input(), mismatch);
            }
            if (ahead != null && ahead.sequence() <= cursor.sequence()) {
                mismatch = cursor.chain.compare(ahead, mismatch);
                ahead = null;
            }
        }
        if (mismatch == null && ahead != null && cursor.sequence() < throughSequence) {
            // The leader has more results for the same entries, for example because it has fired a timer.
            return new CheckpointMismatch(cursor.sequence(), cursor.chain.last(), ahead.chainDigest());
        }
        return mismatch;
    }

    private void executeOther(Input input, long throughSequence, OutcomeListener listener) {
        if (input instanceof Input.ChangeSettings change) {
            settings = change.settings();
        } else if (input instanceof Input.Running running) {
            int before = version();
            slot.repeatMigration(running.version(), cursor, undo);
            slot.continueWith(running.version(), cursor.sequence() == 0, cursor.index(), undo);
            if (version() != before) {
                inputs.askForWork();
            }
        } else if (input instanceof Input.Activate activate) {
            inputs.calls.onEnter(MachineCall.Kind.MIGRATION);
            activationIndex = cursor.index();
            activationSequence = cursor.sequence();
            slot.activate(activate, cursor, undo);
            inputs.askForWork();
            inputs.calls.onExit();
        } else {
            inputs.execute(input, throughSequence, listener);
        }
    }

    /**
     * Marks the current state as a target for {@link #revertTo}. Call it before each entry that is executed
     * speculatively. Does nothing unless the state machine is {@link Revertible}.
     */
    public void mark() {
        Revertible revertible = slot.revertible();
        if (revertible != null && undo.mark(cursor.index())) {
            recordMarked();
            try {
                revertible.mark(cursor.index());
            } catch (Throwable e) {
                throw MachineSlot.failure("the state machine threw in mark(" + cursor.index() + ")", e);
            }
        }
    }

    private void recordMarked() {
        Settings marked = settings;
        undo.record(cursor.rollback());
        undo.record(() -> settings = marked);
        sessions.onMarked();
        keys.onMarked();
    }

    /** Whether {@link #revertTo} is possible. If not, restore a snapshot and replay the log. */
    public boolean canRevertTo(long index) {
        return index >= cursor.index() || undo.canRevertTo(index);
    }

    /** Rolls back all entries above {@code index}. Marks up to that index remain. */
    public void revertTo(long index) {
        if (index >= cursor.index()) {
            return;
        }
        if (!undo.canRevertTo(index)) {
            throw new IllegalStateException("cannot roll back: index=" + index + ", lastIndex=" + cursor.index()
                    + ", machine=" + slot.machine());
        }
        long point = undo.revertTo(index); // also reinstates the machine that was running at the mark
        slot.revertTo(point);
        states.forgetAfter(cursor.sequence());
        inputs.askForWork();
        recordMarked();
    }

    /** Frees the undo information needed to roll back below {@code index}. */
    public void forgetBefore(long index) {
        if (!undo.isRecording()) {
            return;
        }
        long oldest = undo.forgetBefore(index);
        Revertible revertible = slot.revertible();
        if (revertible != null) {
            try {
                revertible.forgetBefore(oldest);
            } catch (Throwable e) {
                throw MachineSlot.failure("the state machine threw in forgetBefore(" + oldest + ")", e);
            }
        }
        slot.forgetBefore(oldest);
    }

    /** Runs a query against the current state. Exceptions from the state machine propagate unwrapped. */
    public byte[] query(String caller, byte[] query) {
        return inputs.query(caller, query);
    }

    /** Like {@link #query}, but returns null if the state machine finds the query too long for this thread. */
    public byte @Nullable [] tryQuery(String caller, byte[] query) {
        return inputs.tryQuery(caller, query);
    }

    /** Spaces background steps by how long they take on this clock. It affects only when the leader asks for one. */
    public void paceSteps(LongSupplier nanoClock) {
        inputs.stepClock = nanoClock;
    }

    public void calls(MachineCall.Listener listener) {
        inputs.calls = listener;
    }

    /** Describes the call that is in progress or has just thrown. Another thread may ask, if the call outlasts that. */
    public MachineCall call(MachineCall.Kind kind) {
        return new MachineCall(kind, cursor.term(), cursor.index(), cursor.position() + 1, cursor.sequence());
    }

    /** Returns the digest of the input that is in progress, or 0 for a timer. Another thread may ask, as for {@link #call}. */
    public long inputDigest() {
        return cursor.inputDigest;
    }

    private long dueDigest() {
        boolean isDue = cursor.sequence() % settings.digestInterval() == 0 && digests.isDue(cursor.sequence());
        return isDue ? digest(states.take(true)) : 0;
    }

    /** Returns the cause of the {@linkplain Outcome#isFallback fallback} that {@link #execute} is delivering. */
    public Throwable fallbackCause() {
        return Objects.requireNonNull(output.failure());
    }

    public byte[] lastSentCalls() {
        return output.sentCalls();
    }

    /** Whether that fallback follows the group's recorded decision, and so needs no other confirmation. */
    public boolean isFallbackRecorded() {
        return inputs.isFailureRecorded;
    }

    /**
     * Returns a digest of the machine's state, the timers and all outputs. It is equal on all replicas at the same
     * sequence, even if some have since executed housekeeping inputs.
     */
    public long resultDigest() {
        long digest = Digest64.append(Digest64.mix(digests.measure(() -> slot.digest(cursor))), timers.digest());
        return Digest64.append(Digest64.append(digest, cursor.sequence()), cursor.chain.last());
    }

    /** Returns a digest of the whole replicated state: {@link #resultDigest} plus sessions, keys, settings and counters. */
    public long digest() {
        return digest(resultDigest());
    }

    private long digest(long resultDigest) {
        long digest = Digest64.append(resultDigest, sessions.digest());
        digest = Digest64.append(Digest64.append(digest, cursor.position()), cursor.timestampNanos());
        digest = Digest64.append(digest, settings.digest());
        if (hasDowntime()) {
            digest = Digest64.append(digest, cursor.outages.digest());
        }
        if (cursor.outputBytes > 0) {
            digest = Digest64.append(digest, cursor.outputBytes);
        }
        if (cursor.expiredIds != ExpiredIds.UNLOGGED) {
            digest = Digest64.append(digest, cursor.expiredIds.code());
        }
        return keys.isUsed() ? Digest64.append(digest, keys.digest()) : digest;
    }

    /** Whether {@link #digest}, which every snapshot includes, is known to take long enough to delay results. */
    public boolean isDigestSlow() {
        return digests.areSlow();
    }

    /** Like {@link #isDigestSlow}, for other threads. It does not keep the state in memory. */
    public BooleanSupplier slowDigests() {
        return digests::areSlow;
    }

    public void writeSnapshot(OutputStream stream) throws IOException {
        DataOutputStream out = new DataOutputStream(stream);
        writePreamble(out);
        try (KeyTable.Frozen frozen = keys.freeze()) {
            frozen.writeTo(out);
        }
        slot.machine().writeSnapshot(out);
        out.flush();
    }

    /** Writes the part of a snapshot that precedes the idempotency keys and the state machine's part. */
    void writePreamble(DataOutputStream out) throws IOException {
        if (suspended != null) {
            suspended.writeTo(out);
        }
        SnapshotFormat format = SnapshotFormat.oldestFor(sessions.hasOwners(), keys.isUsed(), keys.limits());
        slot.jars().writeTo(out);
        format.writeTo(out, cursor.flags());
        cursor.writeTo(out);
        out.writeLong(snapshotDigest());
        settings.writeTo(out);
        sessions.writeTo(out, format);
        sessions.expired.writeTo(out);
        timers.writeTo(out);
    }

    /** Deletes the file of the idempotency keys, for a replica that its hung thread cannot close. Any thread may call this. */
    public void unlinkKeys() {
        keyStorage.unlink();
    }

    KeyTable keys() {
        return keys;
    }

    /** Returns the digest that any variant must reproduce after restoring the snapshot. */
    private long snapshotDigest() {
        return Digest64.append(Digest64.append(digest(states.take(false)), cursor.index()), cursor.term());
    }

    /**
     * Switches to the version that wrote a snapshot, then restores the snapshot.
     *
     * @throws VersionException if that version is not installed
     */
    public void restoreSnapshot(int writtenBy, InputStream stream) throws IOException {
        PushbackInputStream start = new PushbackInputStream(stream, EntryRest.MARKER_BYTES);
        suspended = EntryRest.readFrom(start);
        DataInputStream in = new DataInputStream(start);
        restore(writtenBy, in, format -> {
            keys.readFrom(in, format, cursor.timestampNanos());
            slot.machine().restoreSnapshot(in);
        });
    }

    /** Reads the idempotency keys and the state machine's part, in which the kinds of snapshot differ. */
    interface Body {
        void read(SnapshotFormat format) throws IOException;
    }

    void restore(int writtenBy, DataInputStream in, Body body) throws IOException {
        SnapshotFormat format = SnapshotFormat.readFrom(in, slot::jars, cursor::flags);
        slot.use(writtenBy);
        long expectedDigest = readPreamble(in, format);
        body.read(format);
        if (in.read() >= 0) {
            throw new IOException("the state machine did not read its whole snapshot: sequence=" + cursor.sequence());
        }
        inputs.askForWork();
        long restoredDigest = snapshotDigest();
        if (restoredDigest != expectedDigest) {
            throw new IOException("the restored state does not match the snapshot's digest: index=" + cursor.index()
                    + ", sequence=" + cursor.sequence() + ", digest=" + Long.toHexString(restoredDigest) + ", expected="
                    + Long.toHexString(expectedDigest));
        }
    }

    /**
     * Replaces the whole replicated state with a snapshot from {@link #writeSnapshot}.
     *
     * @throws IOException if the snapshot is malformed or restores to a different digest; the replica is then unusable
     */
    public void restoreSnapshot(InputStream stream) throws IOException {
        restoreSnapshot(version(), stream);
    }

    /** Returns a stand-in for an instance that has no state machine. */
    public static Replica empty(int version) {
        return new Replica(new ClosedMachine(), version, Versions.NONE, 1 << 10, KeyStorage.HEAP);
    }

    /** Reads a snapshot up to the state machine's part. Returns a closed replica, whose getters work. */
    public static Replica withoutMachine(int version, InputStream snapshot, KeyStorage storage) throws IOException {
        try (Replica replica = new Replica(new ClosedMachine(), version, Versions.NONE, 1 << 10, storage)) {
            DataInputStream in = new DataInputStream(snapshot);
            SnapshotFormat format = SnapshotFormat.readFrom(in, jars -> {}, replica.cursor::flags);
            replica.readPreamble(in, format);
            replica.keys.readFrom(in, format, replica.timestampNanos());
            return replica;
        }
    }

    /** Restores all but the keys and the state machine, and returns the digest recorded in the snapshot. */
    private long readPreamble(DataInputStream in, SnapshotFormat format) throws IOException {
        undo.clear();
        slot.forgetBefore(Long.MAX_VALUE);
        cursor.readFrom(in);
        states.forgetAfter(0);
        long digest = in.readLong();
        settings = Settings.readFrom(in);
        sessions.readFrom(in, format);
        sessions.expired.readFrom(in, hasDowntime(), cursor.expiredIds == ExpiredIds.FORGOTTEN);
        timers.readFrom(in);
        return digest;
    }

    /** Passes all machines to {@link Versions#close}, unless it has done so before. Only the getters work afterwards. */
    @Override
    public void close() {
        undo.clear();
        keys.close();
        slot.close();
    }

    /** Returns the index of the last executed entry, or 0. */
    public long lastIndex() {
        return cursor.index();
    }

    /** Returns the running specification version, or {@link Versions#ANY} if there is only one. */
    public int version() {
        return slot.version();
    }

    /** Returns the sequence that follows the activation at this index, or 0 if that is not the last one executed here. */
    public long sequenceAfterActivation(long index) {
        return index == activationIndex ? activationSequence + 1 : 0;
    }

    /** Whether this object has executed an activation after the entry at {@code index}. */
    public boolean hasActivatedAfter(long index) {
        return activationIndex > index;
    }

    /** Returns the context of the last input. */
    public InputContext context() {
        return cursor;
    }

    public long lastTerm() {
        return cursor.term();
    }

    /** Returns the position of the last outcome, or 0. */
    public long position() {
        return cursor.position();
    }

    /** Returns the sequence of the last executed input, or 0. */
    public long sequence() {
        return cursor.sequence();
    }

    /** Returns the digest of all outputs so far. */
    public long chainDigest() {
        return cursor.chain.last();
    }

    /** Returns the last sequence through which the outputs are known to match the checkpoints. */
    public long matchedSequence() {
        return cursor.chain.matched();
    }

    /** Returns the log time: the highest timestamp of any executed entry. */
    public long timestampNanos() {
        return cursor.timestampNanos();
    }

    /** Returns the earliest deadline of a timer or a background step, or {@link Long#MAX_VALUE} if there is none. */
    public long nextDeadlineNanos() {
        return Math.min(timers.first().deadlineNanos(), inputs.nextStepNanos());
    }

    /** Tells a copy of the machine about lost history, if the machine itself is about to be told. */
    public void announceEra(StateMachine copy) {
        MachineSlot.announceEra(copy, cursor);
    }

    public TimerTable.Timer nextTimer() {
        return timers.first();
    }

    /** Returns pending timers in firing order, from the given one on, as deadline, id, deadline, id. */
    public long[] timers(long deadlineNanos, long timerId, int countMax) {
        return timers.list(new TimerTable.Timer(deadlineNanos, timerId), countMax);
    }

    /** Returns the number of pending timers. */
    public int timerCount() {
        return timers.size();
    }

    /** Returns the number of open sessions. */
    public int sessionCount() {
        return sessions.size();
    }

    /** Whether the log has had an {@link Input.Downtime}. */
    public boolean hasDowntime() {
        return cursor.outages.isRecorded();
    }

    public ExpiredIds expiredIds() {
        return cursor.expiredIds;
    }

    public IdleSessions idleSessions() {
        boolean hasNoWayBack = cursor.outputBytes > 0; // a logged output limit has the same feature level as downtime
        return sessions.idle(settings.sessionsMax(), hasNoWayBack);
    }

    /** Whether any client id has ever had an owner. */
    public boolean hasOwners() {
        return sessions.hasOwners();
    }

    /** Whether this replica has executed an input with a caller since it was created. */
    public boolean hasSeenCaller() {
        return cursor.hasSeenCaller;
    }

    public boolean hasEmittedAudiences() {
        return cursor.hasAudiences;
    }

    /** Whether the sender has this session open, and the session has not used the request number yet. */
    public boolean isUnused(long clientId, long sessionId, Owner sender, long requestNumber) {
        Session session = sessions.find(clientId, sessionId, sender);
        return session != null && requestNumber > session.lastNumber;
    }

    /** Returns the index of the entry that executed an idempotency key, or 0 if the key is not retained. */
    public long indexOf(RequestKey key) {
        Response first = keys.find(key);
        return first == null ? 0 : first.resultIndex();
    }

    public KeyUsage keyUsage() {
        return keys.usage(cursor.timestampNanos());
    }

    /** Returns a log time that no stored reply precedes, or {@link Long#MAX_VALUE} if there is none. */
    public long oldestReplyNanos() {
        return Math.min(sessions.oldestNanos, keys.oldestNanos());
    }

    /** Returns the group's output limit, or 0 if the log has had none. */
    public int loggedOutputBytes() {
        return cursor.outputBytes;
    }

    /** Returns the room for an output that the active version declares. */
    public int declaredOutputBytes() {
        return slot.declaredOutputBytes();
    }

    /** Returns the limit of the call that is in progress or was the last. */
    public OutputLimit outputLimit() {
        return output.limit();
    }

    public Settings settings() {
        return settings;
    }
}
