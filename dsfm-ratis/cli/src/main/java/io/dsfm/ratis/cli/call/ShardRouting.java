package io.dsfm.ratis.cli.call;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.connect.Formats;
import io.dsfm.ratis.cli.connect.GroupAnswers;
import io.dsfm.ratis.cli.connect.GroupOptions;
import io.dsfm.ratis.cli.connect.NodeRequests;
import io.dsfm.ratis.cli.connect.Shards;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.FailureCode;
import io.dsfm.ratis.client.RefusedException;
import io.dsfm.ratis.client.ShardedClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the shard of each call of {@code submit} and {@code query}. Only that shard has to be up.
 *
 * <p>Threading: the main thread, except for {@link #resultFormats}, which is for the thread that prints results.
 */
final class ShardRouting implements AutoCloseable {

    private final TextOptions text;
    private final Map<String, GroupOptions> shards = new HashMap<>();
    /** Each shard has its own history of versions. */
    private final Map<String, Formats> formats = new HashMap<>();

    private final GroupOptions any;
    private final ShardedClient client;

    ShardRouting(GroupOptions all, TextOptions text, long clientId, int window) throws Exception {
        this.text = text;
        all.shards().forEach(shard -> shards.put(shard.shardName(), shard));
        // With options of their own, because the slower shards' threads outlive this call.
        any = shards.get(
                Shards.askAny(all.shards(), NodeRequests::application).shard().shardName());
        formats.put(any.shardName(), text.formats(any));
        ClientOptions options = any.clientOptions(clientId, window, all.deadline());
        client = ShardedClient.connect(
                all.shardMap(),
                builder -> builder.clientId(clientId)
                        .window(window)
                        .deadline(options.deadline())
                        .tls(options.tls())
                        .token(options.token()));
    }

    ShardedClient client() {
        return client;
    }

    /** Returns a shard that is up, whose formats can parse a call before its owner is known. */
    GroupOptions any() {
        return any;
    }

    /** Fails with a usage error if the map is wrong, or the call's method has no key. */
    GroupOptions ownerOf(byte[] call) throws Exception {
        try {
            any.restartDeadline();
            return shards.get(GroupAnswers.await(client.shardOf(call), any, "no shard is open"));
        } catch (RefusedException e) {
            if (e.reason() != RefusedException.Reason.INVALID) {
                throw e;
            }
            String message = String.valueOf(e.getMessage());
            throw CommandException.usage(
                    message + (FailureCode.of(e) == FailureCode.NO_SHARD_KEY ? "; add --shard NAME" : ""), e);
        }
    }

    synchronized Formats formats(GroupOptions shard) throws CommandException {
        if (!formats.containsKey(shard.shardName())) {
            shard.restartDeadline();
            Formats found =
                    Shards.values(List.of(Shards.run(shard, text::formats))).get(0);
            formats.put(shard.shardName(), found);
        }
        return formats.get(shard.shardName());
    }

    /** Returns the formats for a shard's result, which is printed even if the shard has gone since. */
    synchronized Formats resultFormats(GroupOptions shard) {
        try {
            return formats(shard);
        } catch (CommandException gone) {
            Formats likely = Formats.of(formats.get(any.shardName()).active());
            formats.put(shard.shardName(), likely);
            return likely;
        }
    }

    @Override
    public synchronized void close() {
        client.close();
        formats.values().forEach(Formats::close);
    }
}
