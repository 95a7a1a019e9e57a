package io.dsfm.ratis.node.release.stream;

import io.dsfm.ratis.core.base.log.Decisions;
import io.dsfm.ratis.proto.StreamRecipient;
import io.dsfm.ratis.proto.Subscribe;
import io.dsfm.ratis.stored.results.ResultStore;
import io.dsfm.ratis.stream.ResultCodec;
import io.dsfm.ratis.stream.ResultFilter;
import io.dsfm.ratis.stream.ResultViews;
import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.Recipient;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What one subscriber sees of the stored results.
 *
 * <p>A recipient gets no chain digest, which would confirm a guess at another client's output. Its substitute covers only
 * the position and time of an input, and whether an operator has chosen its result. That still detects another history.
 *
 * <p>Threading: the stream thread.
 *
 * @param readsAudiences whether the client decodes audiences, which one of version 1.0 does not
 * @param lastChoice supplies the operator's last choice in a dispute
 */
record StreamView(ResultFilter filter, boolean readsAudiences, Supplier<Decisions.Choice> lastChoice) {

    static StreamView of(Subscribe request, Supplier<Decisions.Choice> lastChoice) {
        StreamRecipient wanted = request.getRecipient();
        ResultFilter filter = new ResultFilter(
                Set.copyOf(request.getClientsList()),
                Set.copyOf(request.getEventTypesList()),
                request.hasRecipient() ? new Recipient(wanted.getCaller(), wanted.getClientId()) : null);
        return new StreamView(filter, request.getReadsAudiences(), lastChoice);
    }

    boolean isOfRecipient() {
        return filter.recipient() != null;
    }

    /** Returns the record to send, or null if the subscriber gets nothing of it. */
    byte @Nullable [] apply(byte[] record) {
        byte[] wanted = filter.apply(record);
        if (wanted != null && isOfRecipient()) {
            ResultCodec.setChainDigest(wanted, digest(record)); // a recipient's record is always a copy
        }
        return wanted == null || readsAudiences ? wanted : ResultViews.withoutAudiences(wanted);
    }

    /** Returns the digest with which the subscriber resumes after this record. */
    long digest(byte[] record) {
        if (!isOfRecipient()) {
            return ResultCodec.chainDigest(record);
        }
        long index = ResultCodec.index(record);
        long digest = Digest64.append(Digest64.mix(index), ResultCodec.timestampNanos(record));
        Decisions.Choice choice = lastChoice.get();
        return choice.revokes(index, ResultCodec.sequence(record)) ? Digest64.append(digest, choice.index()) : digest;
    }

    /** Returns the {@link #digest} at a sequence up to the store's last, or null if that result is not retained. */
    @Nullable
    Long digestAt(ResultStore store, long sequence) {
        if (!isOfRecipient()) {
            return store.chainDigest(sequence);
        }
        List<byte[]> found = new ArrayList<>();
        store.read(sequence, record -> {
            found.add(record);
            return false;
        });
        return found.isEmpty() ? null : digest(found.get(0));
    }
}
