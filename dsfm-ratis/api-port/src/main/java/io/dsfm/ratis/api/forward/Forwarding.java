package io.dsfm.ratis.api.forward;

import io.dsfm.ratis.api.call.Answer;
import io.dsfm.ratis.api.call.CallOptions;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.proto.TablePage;
import io.dsfm.ratis.proto.TableRequest;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Takes a call to the leader that executes it.
 *
 * <p>Threading: thread-safe; only {@link #close} blocks. Futures never fail.
 */
public interface Forwarding extends AutoCloseable {

    /** Submits an input, and turns its result into the answer with {@code decoder}. */
    CompletableFuture<Answer> submit(byte[] input, CallOptions options, Function<Result, Answer> decoder);

    /** Runs a linearizable query, and turns its bytes into the answer with {@code decoder}. */
    CompletableFuture<Answer> query(byte[] query, CallOptions options, Function<byte[], Answer> decoder);

    /** Reads tables, and continues with {@code next} off the client's thread, which all calls share. */
    CompletableFuture<Answer> readTables(
            TableRequest.Builder request, CallOptions options, Function<TablePage, CompletableFuture<Answer>> next);

    /** Like {@link #submit}, for an input whose idempotency key the node has found in its own group. */
    default CompletableFuture<Answer> repeat(byte[] input, CallOptions options, Function<Result, Answer> decoder) {
        return submit(input, options, decoder);
    }

    /** Answers the calls in flight, as unknown unless they were never sent, and refuses all later ones. */
    @Override
    void close();
}
