package io.dsfm.ratis.cli.pairs;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.proto.Calls.Item;
import io.dsfm.ratis.proto.Calls.Outcome;
import io.dsfm.ratis.stream.StreamResult;
import org.jspecify.annotations.Nullable;

/**
 * What is still known of a call.
 *
 * @param request null if no log has it
 * @param outcome null if no result has it
 * @param result the result that has the outcome, if any
 */
record PastCall(
        long stream,
        long number,
        String method,
        @Nullable ByteString request,
        @Nullable Outcome outcome,
        @Nullable StreamResult result) {

    static PastCall of(Item item, @Nullable Outcome outcome, @Nullable StreamResult result) {
        return new PastCall(item.getStream(), item.getNumber(), item.getMethod(), item.getRequest(), outcome, result);
    }

    PastCall withRequest(ByteString known) {
        return new PastCall(stream, number, method, known, outcome, result);
    }
}
