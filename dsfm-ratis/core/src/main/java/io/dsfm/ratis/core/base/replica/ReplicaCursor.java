package io.dsfm.ratis.core.base.replica;

import io.dsfm.ratis.core.base.log.Eras;
import io.dsfm.ratis.core.base.log.ExpiredIds;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.Outages;
import io.dsfm.ratis.core.base.outcome.Response;
import io.dsfm.ratis.core.base.outcome.ResultWriter;
import io.dsfm.ratis.core.base.state.SnapshotFormat;
import io.dsfm.statemachine.InputContext;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.function.IntSupplier;

/**
 * How far a {@link Replica} has executed the log. The state machine sees it as its {@link InputContext}.
 *
 * <p>Threading: the replica's thread.
 *
 * <p>Invariants: {@code index}, {@code position}, {@code sequence} and {@code timestampNanos} never decrease, except in
 * a rollback or when a snapshot is restored.
 */
final class ReplicaCursor implements InputContext, ResultWriter.Cursor {

    final ChainHistory chain = new ChainHistory();
    private final IntSupplier activeVersion;
    private long index;
    private long term;
    private long position;
    private long sequence;
    private long timestampNanos;
    private long clientId;
    private String caller = "";

    /** The digest of the current input's payload, or 0 for a timer. Not replicated state. */
    long inputDigest;

    /** Whether any input so far had a caller. Not replicated state. */
    boolean hasSeenCaller;

    /** Whether an {@linkplain Eras era} has begun since the last input. The digest at a sequence must not change yet. */
    boolean isEraNew;

    /** Whether any event so far had an audience. Snapshots record it, so that version 1.0 cannot open them. */
    boolean hasAudiences;
    /** The group's output limit, or 0 until the log has one. */
    int outputBytes;

    ExpiredIds expiredIds = ExpiredIds.UNLOGGED;

    /** The parts of log time so far that were downtime. */
    Outages outages = Outages.UNRECORDED;

    /** Not replicated state, so snapshots and rollbacks leave it alone. */
    boolean isReplay = true;
    /** Whether the current call is being attempted again, after it was aborted. Not replicated state either. */
    boolean isRepeated;

    ReplicaCursor(IntSupplier activeVersion) {
        this.activeVersion = activeVersion;
    }

    /** Moves to the next entry. Log time never goes backwards, even if a new leader's clock is behind. */
    void nextEntry(InputBatch batch) {
        isEraNew |= Eras.beginsWith(batch, term);
        index = batch.index();
        term = batch.term();
        timestampNanos = Math.max(timestampNanos, batch.timestampNanos());
    }

    /** Returns the age in log time of something that has existed for {@code uptimeNanos} of uptime. */
    long withDowntime(long uptimeNanos) {
        return outages.extend(timestampNanos, uptimeNanos);
    }

    /** Counts the current entry as not executed. The one before it has the same term, since no term starts with inputs. */
    void reopenEntry() {
        index--;
    }

    /** Moves to the next input that the state machine executes. */
    void nextInput(long client, String name) {
        caller = name;
        hasSeenCaller |= !name.isEmpty();
        sequence++;
        clientId = client;
    }

    /** Appends the current input's output to the chain, and returns its response. */
    Response respond(long number, long inputDigest, byte[] output) {
        long outputDigest = chain.append(sequence, output, output.length);
        return new Response(number, index, sequence, timestampNanos, inputDigest, outputDigest, output);
    }

    long nextOutcome() {
        return ++position;
    }

    /** Returns an action that moves the cursor back to where it is now. */
    Runnable rollback() {
        SnapshotHeader marked = new SnapshotHeader(index, term, sequence, timestampNanos, position, chain.last());
        SnapshotFormat.Flags markedFlags = flags();
        return () -> {
            flags(markedFlags);
            moveTo(marked);
            chain.revertTo(sequence, marked.chainDigest());
        };
    }

    SnapshotFormat.Flags flags() {
        return new SnapshotFormat.Flags(isEraNew, hasAudiences, outages, outputBytes, expiredIds);
    }

    void flags(SnapshotFormat.Flags flags) {
        isEraNew = flags.isEraNew();
        hasAudiences = flags.hasAudiences();
        outages = flags.outages();
        outputBytes = flags.outputBytes();
        expiredIds = flags.expiredIds();
    }

    private void moveTo(SnapshotHeader target) {
        index = target.index();
        term = target.term();
        position = target.position();
        sequence = target.sequence();
        timestampNanos = target.timestampNanos();
    }

    void writeTo(DataOutputStream out) throws IOException {
        out.writeLong(index);
        out.writeLong(term);
        out.writeLong(position);
        out.writeLong(sequence);
        out.writeLong(timestampNanos);
        out.writeLong(chain.last());
    }

    void readFrom(DataInputStream in) throws IOException {
        SnapshotHeader header = SnapshotHeader.readFields(in);
        moveTo(header);
        chain.restart(sequence, header.chainDigest());
    }

    @Override
    public long term() {
        return term;
    }

    @Override
    public long chainDigest() {
        return chain.last();
    }

    @Override
    public long position() {
        return position;
    }

    @Override
    public long index() {
        return index;
    }

    @Override
    public long sequence() {
        return sequence;
    }

    @Override
    public long timestampNanos() {
        return timestampNanos;
    }

    @Override
    public long clientId() {
        return clientId;
    }

    @Override
    public String caller() {
        return caller;
    }

    @Override
    public boolean isReplay() {
        return isReplay || isRepeated;
    }

    @Override
    public int activeVersion() {
        return activeVersion.getAsInt();
    }
}
