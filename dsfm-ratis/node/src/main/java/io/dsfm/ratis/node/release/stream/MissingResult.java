package io.dsfm.ratis.node.release.stream;

import io.dsfm.ratis.proto.StreamEndReason;
import io.dsfm.ratis.stored.results.ResultStore;

/**
 * What a subscriber is told about a result that this node cannot read. With either reason, a client tries the other nodes. It fails only
 * if all of them say that the result is permanently lost.
 */
record MissingResult(StreamEndReason reason, long nextRetained, String detail) {

    static MissingResult at(long sequence, ResultStore store) {
        long next = store.nextRetained(sequence);
        return store.isLost(sequence)
                ? new MissingResult(
                        StreamEndReason.STREAM_TOO_OLD, next, "results are no longer retained: sequence=" + sequence)
                : new MissingResult(
                        StreamEndReason.STREAM_TOO_MANY,
                        next,
                        "this node is refilling missing results: sequence=" + sequence);
    }
}
