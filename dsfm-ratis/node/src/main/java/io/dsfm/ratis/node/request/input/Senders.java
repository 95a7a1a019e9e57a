package io.dsfm.ratis.node.request.input;

import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import io.dsfm.ratis.network.gateway.OutcomeSink;
import io.dsfm.ratis.proto.Refusal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which connection sent each of an entry's inputs, in case the entry is refused. Consecutive inputs from one
 * connection share a slot.
 *
 * <p>Threading: one thread at a time.
 */
final class Senders {

    private @Nullable OutcomeSink[] sinks = new OutcomeSink[2];
    /** The number of consecutive inputs of each sink. */
    private int[] counts = new int[2];

    private int slots;

    /** Records the sender of the next input; null if no client is waiting for it. */
    void add(@Nullable OutcomeSink sink) {
        if (slots == 0 || sinks[slots - 1] != sink) {
            if (slots == sinks.length) {
                sinks = Arrays.copyOf(sinks, 2 * slots);
                counts = Arrays.copyOf(counts, 2 * slots);
            }
            sinks[slots++] = sink;
        }
        counts[slots - 1]++;
    }

    /** Whether a client waits for the outcome of any input. A keep-alive, for example, has no outcome. */
    boolean isAnyWaiting() {
        return Arrays.stream(sinks).anyMatch(Objects::nonNull);
    }

    /**
     * Tells the senders, in order, that their inputs did not enter the log.
     *
     * @param leaderInputs the number of the leader's own inputs, which come first in the entry
     * @return the inputs for which no client waits
     */
    List<Input> refuse(byte[] entry, int leaderInputs, Refusal why) {
        List<Input> unawaited = new ArrayList<>();
        List<Input> inputs = InputBatchCodec.decode(0, 0, entry).inputs();
        int first = leaderInputs;
        for (int slot = 0; slot < slots; slot++) {
            OutcomeSink sink = sinks[slot];
            List<Input> own = inputs.subList(first, first + counts[slot]);
            if (sink == null) {
                unawaited.addAll(own);
            } else {
                own.forEach(input -> sink.onRefused(refusal(input, why)));
            }
            first += counts[slot];
        }
        return unawaited;
    }

    private static Refusal refusal(Input input, Refusal why) {
        Refusal.Builder refusal = why.toBuilder();
        if (input instanceof Input.Submit submit) {
            refusal.setClientId(submit.clientId()).setRequestNumber(submit.requestNumber());
        } else if (input instanceof Input.OpenSession open) {
            refusal.setClientId(open.clientId()).setCorrelationId(open.correlationId());
        }
        return refusal.build();
    }
}
