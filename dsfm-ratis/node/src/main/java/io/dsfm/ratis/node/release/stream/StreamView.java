package io.dsfm.ratis.node.release.stream;

import io.dsfm.ratis.core.base.log.Decisions;
import io.dsfm.ratis.proto.StreamRecipient;
import io.dsfm.ratis.proto.Subscribe;
import io.dsfm.ratis.stored.results.ResultStore;
import io.dsfm.ratis.stream.ResultCodec;
import io.dsfm.ratis.stream.ResultFilter;
import io.dsfm.ratis.stream.ResultViews;
import io.dsfm.ratis.tls.Caller;
import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.Recipient;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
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
 * @param actsFor the callers whose events the filter's recipient gets as well; null for none
 * @param readsAudiences whether the client decodes audiences, which one of version 1.0 does not
 * @param choices supplies the operators' choices in disputes, newest first
 */
record StreamView(
        ResultFilter filter,
        @Nullable Predicate<String> actsFor,
        boolean readsAudiences,
        Supplier<List<Decisions.Choice>> choices) {

    static StreamView of(Subscribe request, Caller subscriber, Supplier<List<Decisions.Choice>> choices) {
        StreamRecipient wanted = request.getRecipient();
        ResultFilter filter = new ResultFilter(
                Set.copyOf(request.getClientsList()),
                Set.copyOf(request.getEventTypesList()),
                request.hasRecipient() ? new Recipient(wanted.getCaller(), wanted.getClientId()) : null);
        Predicate<String> actsFor = request.getDelegated() ? subscriber::mayActFor : null;
        return new StreamView(filter, actsFor, request.getReadsAudiences(), choices);
    }

    boolean isOfRecipient() {
        return filter.recipient() != null;
    }

    /** Returns the record to send, or null if the subscriber gets nothing of it. */
    byte @Nullable [] apply(byte[] record) {
        byte[] wanted = actsFor == null
                ? filter.apply(record)
                : ResultViews.forRecipients(record, this::isShown, filter.eventTypes());
        if (wanted != null && isOfRecipient()) {
            ResultCodec.setChainDigest(wanted, digest(record)); // a recipient's record is always a copy
        }
        return wanted == null || readsAudiences ? wanted : ResultViews.withoutAudiences(wanted);
    }

    private boolean isShown(Recipient recipient) {
        String name = recipient.caller();
        return recipient.equals(filter.recipient()) || (actsFor != null && !name.isEmpty() && actsFor.test(name));
    }

    /** Returns the digest with which the subscriber resumes after this record. */
    long digest(byte[] record) {
        if (!isOfRecipient()) {
            return ResultCodec.chainDigest(record);
        }
        long index = ResultCodec.index(record);
        long digest = Digest64.append(Digest64.mix(index), ResultCodec.timestampNanos(record));
        for (Decisions.Choice choice : choices.get()) {
            if (choice.revokes(index, ResultCodec.sequence(record))) {
                return Digest64.append(digest, choice.index());
            }
        }
        return digest;
    }

    /** Whether a result that a subscriber has read at this sequence may have been revoked since. */
    boolean mayBeRevoked(long sequence) {
        return choices.get().stream().anyMatch(choice -> choice.chosen().sequence() <= sequence);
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
