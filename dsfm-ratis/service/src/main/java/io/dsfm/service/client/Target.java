package io.dsfm.service.client;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.ShardedClient;
import io.dsfm.ratis.client.SubmitOptions;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Where a {@link ServiceClient} sends its calls. A null deadline means the client's default. */
sealed interface Target {

    long clientId();

    CompletableFuture<Result> submit(byte[] input, SubmitOptions options);

    CompletableFuture<Result> submit(byte[] input, @Nullable Duration deadline);

    CompletableFuture<byte[]> query(byte[] query, @Nullable Duration deadline);

    /** One group, which may be a shard. */
    record Group(GroupClient client) implements Target {
        @Override
        public long clientId() {
            return client.clientId();
        }

        @Override
        public CompletableFuture<Result> submit(byte[] input, SubmitOptions options) {
            return client.submit(input, options);
        }

        @Override
        public CompletableFuture<Result> submit(byte[] input, @Nullable Duration deadline) {
            return deadline == null ? client.submit(input) : client.submit(input, deadline);
        }

        @Override
        public CompletableFuture<byte[]> query(byte[] query, @Nullable Duration deadline) {
            return deadline == null ? client.query(query) : client.query(query, deadline);
        }
    }

    /** The shard that owns each call's key. */
    record Shards(ShardedClient client) implements Target {
        @Override
        public long clientId() {
            return client.clientId();
        }

        @Override
        public CompletableFuture<Result> submit(byte[] input, SubmitOptions options) {
            return client.submit(input, options);
        }

        @Override
        public CompletableFuture<Result> submit(byte[] input, @Nullable Duration deadline) {
            return deadline == null
                    ? client.submit(input)
                    : client.submit(input, SubmitOptions.DEFAULT.withDeadline(deadline));
        }

        @Override
        public CompletableFuture<byte[]> query(byte[] query, @Nullable Duration deadline) {
            return deadline == null ? client.query(query) : client.query(query, deadline);
        }
    }
}
