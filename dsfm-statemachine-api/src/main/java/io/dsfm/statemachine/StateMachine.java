package io.dsfm.statemachine;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * An instance of a deterministic application: it executes inputs, answers queries, and saves and restores its state.
 *
 * <p>Threading: DSFM calls an instance from one thread at a time, and each call sees the effects of the previous one. An
 * instance needs no locks and must not start threads.
 *
 * <p>Determinism: the output and the new state must depend only on the previous state, the input and the context. Do not
 * use anything that can differ between nodes: clocks, random numbers, threads, files, the network, the default locale,
 * time zone or charset, identity hash codes, the iteration order of hash collections, or floating point. Get the time
 * from {@link InputContext#timestampNanos()}. To keep the state in files, implement {@link OnDiskProvider}.
 *
 * <p>Failure: to reject an input, reply with an error code and leave the state unchanged. An exception signals a bug. If
 * {@link #execute}, {@link #onTimer} or {@link #digest} throws, DSFM quarantines the instance and does not call it
 * again. If {@link #query} throws, only that query fails. If {@link #writeSnapshot} throws, only that snapshot fails.
 *
 * <p>An instance that holds a store or native memory should implement {@link AutoCloseable}. DSFM closes an instance that
 * it no longer needs, unless the instance hangs or the process exits. A {@linkplain Freezable frozen view} may outlive it.
 *
 * <p>A minimal counter:
 *
 * <pre>{@code
 * public final class Counter implements StateMachine {
 *     private long value;
 *
 *     public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
 *         value += input.remaining();
 *         outputs.reply(ByteBuffer.allocate(8).putLong(0, value).array());
 *     }
 *
 *     public byte[] query(ByteBuffer query) {
 *         return ByteBuffer.allocate(8).putLong(0, value).array();
 *     }
 *
 *     public void writeSnapshot(OutputStream out) throws IOException {
 *         new DataOutputStream(out).writeLong(value);
 *     }
 *
 *     public void restoreSnapshot(InputStream in) throws IOException {
 *         value = new DataInputStream(in).readLong();
 *     }
 *
 *     public long digest() {
 *         return Digest64.mix(value);
 *     }
 * }
 * }</pre>
 */
public interface StateMachine {

    /** The timer id of a step of {@linkplain #hasBackgroundWork background work}. */
    long BACKGROUND_TIMER_ID = -1;

    /**
     * Executes one input. Updates the state, and emits exactly one reply and any number of events and timer changes.
     * The arguments are valid only during this call.
     *
     * @param context the input's metadata
     * @param input the bytes that the client submitted, from position to limit, big-endian and read-only. DSFM does not
     *     validate them, so they can have any content, and can be empty
     * @param outputs collects the reply, events and timer changes, in the order of the calls
     */
    void execute(InputContext context, ByteBuffer input, Outputs outputs);

    /**
     * Handles an expired timer. The expiry is an input in the log, with its own sequence and timestamp. Each timer that
     * was not cancelled fires once, at or after its deadline, and is no longer scheduled during this call. Timers that
     * are due together fire in order of deadline, then of {@code timerId}.
     *
     * <p>This method may emit events and timer changes, but no reply, since no client is waiting.
     *
     * @param context the input's metadata; the client id is {@link InputContext#NO_CLIENT}
     * @param timerId the id that was passed to {@link Outputs#scheduleTimer}
     * @param outputs collects events and timer changes
     */
    default void onTimer(InputContext context, long timerId, Outputs outputs) {
        throw new UnsupportedOperationException(
                "a timer fired, but the state machine does not implement onTimer: timerId=" + timerId + ", machine="
                        + getClass());
    }

    /**
     * Answers a read-only query. It must not change anything that affects the digest, the snapshot or later calls.
     *
     * @param query the bytes that the client sent, from position to limit, big-endian and read-only; they can have any
     *     content
     * @return the answer; for a malformed query, return an error code instead of throwing
     */
    byte[] query(ByteBuffer query);

    /** Like {@link #query(ByteBuffer)}, for answers that depend on the {@linkplain InputContext#caller caller}. */
    default byte[] query(String caller, ByteBuffer query) {
        return query(query);
    }

    /**
     * Writes the whole state in the application's snapshot format. Equal states must produce equal bytes in every
     * variant. DSFM saves sessions and timers separately. The instance executes nothing meanwhile, unless it is
     * {@link Freezable}.
     *
     * @param out a buffered stream; do not close it
     * @throws IOException only if {@code out} throws it, as it does when the disk is full or the snapshot is cancelled
     */
    void writeSnapshot(OutputStream out) throws IOException;

    /**
     * Replaces the whole state with a snapshot, and drops all {@link Revertible} points.
     *
     * @param in a buffered stream of exactly the bytes that some variant of this application wrote; do not close it
     * @throws IOException if {@code in} throws it, or if the bytes are not a valid snapshot. DSFM then discards the
     *     instance
     */
    void restoreSnapshot(InputStream in) throws IOException;

    /**
     * Replaces the whole state by converting a snapshot of another specification version. Every variant must convert it
     * to the same state. Called only if {@link StateMachineProvider#readsSnapshotsOf} returns true for that version.
     * Scheduled timers are kept.
     *
     * @param specificationVersion the version that wrote the snapshot, which differs from the active version
     * @param in as in {@link #restoreSnapshot(InputStream)}
     * @throws IOException as in {@link #restoreSnapshot(InputStream)}
     */
    default void restoreSnapshot(int specificationVersion, InputStream in) throws IOException {
        throw new IOException("this version cannot read snapshots of version " + specificationVersion);
    }

    /**
     * Announces the version whose rules and formats apply to all later calls. Implement it if queries, snapshots or
     * digests differ between the versions that the provider {@linkplain StateMachineProvider#minSpecificationVersion
     * executes}. A new instance starts at the provider's own version.
     *
     * <p>DSFM calls this method when the group activates a version, when an activation is rolled back, and before it
     * restores a snapshot of another version. Results wait for it, so it must not scan the state. Switching to a later
     * version and straight back must leave the state unchanged. A {@linkplain Freezable frozen view} keeps the format
     * of the version at which it was frozen.
     *
     * @param version the same value that {@link InputContext#activeVersion} returns from now on
     */
    default void onActiveVersion(int version) {}

    /**
     * Announces that the group was restored from a backup, or recovered by force. Later inputs may have been lost, and
     * their ids and sequences may be known outside. Raise every id counter to at least {@code idFloor}.
     *
     * <p>Every instance gets this call before the same input: the first one after the loss. The change is part of that
     * input, so a {@link Revertible} must be able to undo it. A version change before that input causes an extra call.
     *
     * @param idFloor the log time in microseconds since the Unix epoch, which is below 2<sup>53</sup> until 2255
     */
    default void onHistoryLost(long idFloor) {}

    /**
     * Returns a canonical digest of the whole state. Equal states must have equal digests in every variant. States that
     * could ever produce different outputs must have different digests, with overwhelming probability.
     *
     * <p>A node calls this method every 1,000 inputs by default, and less often if it is slow. The test kit calls it
     * after every input. If the state is large, maintain the digest incrementally, for example with {@link Digest64}.
     *
     * @return any 64-bit value
     */
    long digest();

    /**
     * Whether the state needs more work after a version change, such as filling an index. As long as it does, DSFM calls
     * {@link #onTimer} with {@link #BACKGROUND_TIMER_ID} every few milliseconds. Each such step must be short, and have no
     * output. The answer must depend only on the state, be false at first, and not change with any other input.
     */
    default boolean hasBackgroundWork() {
        return false;
    }

    // Applications need nothing below this line. The jars of services override these methods, so they must stay.

    /**
     * Internal.
     *
     * @deprecated moved to {@code MachineInternals}
     */
    @Deprecated
    default byte[] tryQuery(String caller, ByteBuffer query) {
        return query(caller, query);
    }

    /**
     * Internal.
     *
     * @deprecated moved to {@code MachineInternals}
     */
    @Deprecated
    default byte[] readTables(ByteBuffer request) {
        return new byte[0];
    }

    /**
     * Internal.
     *
     * @deprecated moved to {@code MachineInternals}
     */
    @Deprecated
    default <T> Optional<T> internalCapability(Class<T> type) {
        return Optional.empty();
    }

    /**
     * Internal.
     *
     * @deprecated moved to {@code MachineInternals}
     */
    @Deprecated
    default void failInput(InputContext context, ByteBuffer input, Outputs outputs) {
        throw new UnsupportedOperationException(
                "the group has failed this input, but this build cannot: " + getClass());
    }

    /**
     * Internal.
     *
     * @deprecated moved to {@code MachineInternals}
     */
    @Deprecated
    default void failTimer(InputContext context, long timerId, Outputs outputs) {
        throw new UnsupportedOperationException(
                "the group has failed this timer, but this build cannot: " + getClass());
    }

    /**
     * Internal.
     *
     * @deprecated moved to {@code MachineInternals}
     */
    @Deprecated
    default boolean watchCall() {
        return false;
    }

    /**
     * Internal.
     *
     * @deprecated moved to {@code MachineInternals}
     */
    @Deprecated
    default void abortCall() {}
}
