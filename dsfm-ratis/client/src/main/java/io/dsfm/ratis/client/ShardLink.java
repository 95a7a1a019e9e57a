package io.dsfm.ratis.client;

import io.dsfm.ratis.config.NamedGroup;
import io.dsfm.ratis.config.ShardMap;
import io.dsfm.ratis.proto.Calls.Description;
import io.dsfm.ratis.wire.Transport;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Internal: the client of one shard, which holds its requests until the group has proved to be that shard.
 *
 * <pre>
 * held -- the group is open, and matches the map and the other shards --> released
 * held -- it does not match -------------------------------------------> abandoned: every request is refused
 * </pre>
 *
 * <p>One proof is enough, because a client keeps to the group that has first answered it.
 *
 * <p>Threading: the client's event loop.
 */
public final class ShardLink {

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(10);
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Hears the answers to {@link #describe}. */
    interface Listener {
        /** The query that asks for the description. */
        default byte[] query() {
            return ShardDescriptions.query();
        }

        /** The shard is open and matches the map. */
        void onDescribed(ShardLink link, Description description);

        /** The shard cannot be asked, for a reason that waiting is unlikely to change. */
        void onFailed(ShardLink link, RefusedException failure);

        /** The reason with which the requests for a wrong group are refused. */
        RefusedException.Reason mismatchReason();
    }

    /** A node knows its deployment from its own shard. */
    private record NodeListener(Description own, NamedGroup entry) implements Listener {
        /** A restored copy has the group ids of its original, so only the other shard's map can tell them apart. */
        @Override
        public byte[] query() {
            return ShardDescriptions.query(entry);
        }

        @Override
        public void onDescribed(ShardLink link, Description description) {
            if (description.getGroupIdsList().equals(own.getGroupIdsList())) {
                link.release();
            } else {
                link.abandon(ShardDescriptions.otherDeployment(
                        link.name(), own.getFounded().getName()));
            }
        }

        @Override
        public void onFailed(ShardLink link, RefusedException failure) {
            // The held requests fail by themselves.
        }

        /** A node's wrong file does not make its caller's request invalid. */
        @Override
        public RefusedException.Reason mismatchReason() {
            return RefusedException.Reason.OTHER;
        }
    }

    private final ShardMap map;
    private final int shard;
    private final PipelinedClient client;
    private final Listener listener;
    private final Backoff pause = new Backoff(FIRST_PAUSE_NANOS, 2, LONGEST_PAUSE_NANOS);
    private boolean isHeld = true;
    private boolean isAsking;
    private boolean isRetryScheduled;

    /** Connects with {@code options}, but to the shard's addresses and group. Any thread. */
    ShardLink(ShardMap map, int shard, ClientOptions options, Transport transport, Listener listener) {
        this.map = map;
        this.shard = shard;
        this.listener = listener;
        NamedGroup group = map.shards().get(shard);
        ClientOptions own = new ClientOptions(
                group.addresses(),
                group.group(),
                options.clientId(),
                options.window(),
                options.deadline(),
                options.tls(),
                "",
                options.token());
        RandomId.link(own, RandomId.of(options));
        client = PipelinedClient.startHeld(own, transport, waitingFor("has not been verified yet"));
    }

    /**
     * Starts a client of a shard for a node of another shard. Any thread.
     *
     * @param own the description of the node's own shard, which must be open
     */
    public static GroupClient connect(
            ShardMap map, int shard, Description own, ClientOptions options, Transport transport) {
        NamedGroup entry = map.shards().get(map.names().indexOf(own.getFounded().getName()));
        ShardLink link = new ShardLink(map, shard, options, transport, new NodeListener(own, entry));
        link.client.eventLoop().execute(link::describe);
        return link.client;
    }

    PipelinedClient client() {
        return client;
    }

    String name() {
        return map.shards().get(shard).name();
    }

    /** Whether an earlier {@link #describe} still waits for the shard to respond, or to open. */
    boolean isAsking() {
        return isAsking;
    }

    /** Asks the shard until the listener has an answer. */
    void describe() {
        if (!isAsking) {
            isAsking = true;
            probe();
        }
    }

    void release() {
        if (isHeld) {
            isHeld = false;
            client.agent().release();
        }
    }

    void abandon(String why) {
        client.agent().abandon(listener.mismatchReason(), why);
    }

    private void probe() {
        PendingQuery probe = new PendingQuery(listener.query(), "", null, ClientClock.after(PROBE_TIMEOUT));
        probe.isProbe = true;
        // The agent completes the query in the middle of its own work, so it must not be entered from here.
        var unused = client.ask(probe).whenCompleteAsync(this::onProbed, client.eventLoop());
    }

    private void onProbed(byte @Nullable [] reply, @Nullable Throwable failure) {
        if (reply != null) {
            onReply(reply);
        } else if (failure instanceof RefusedException refused && !isTemporary(refused)) {
            isAsking = false;
            listener.onFailed(this, refused);
            if (isHeld && client.agent().isUsable()) { // for example, its token may be replaced
                retryLater();
            }
        } else {
            retryLater();
        }
    }

    private static boolean isTemporary(RefusedException refused) {
        return refused.reason() == RefusedException.Reason.DEADLINE
                || refused.reason() == RefusedException.Reason.OVERLOADED;
    }

    private void onReply(byte[] reply) {
        Description description;
        try {
            description = ShardDescriptions.decode(reply);
        } catch (IOException e) {
            keepWaiting("runs an application that does not support shards");
            return;
        }
        String mismatch = ShardDescriptions.mismatch(description, map, shard);
        if (mismatch != null) {
            isAsking = false;
            abandon(mismatch);
            listener.onFailed(this, new RefusedException(listener.mismatchReason(), mismatch));
        } else if (description.getGroupIdsCount() == 0) {
            keepWaiting(description.hasFounded() ? "waits for the other shards" : "has not been founded as a shard");
        } else {
            isAsking = false;
            pause.reset();
            listener.onDescribed(this, description);
        }
    }

    private void keepWaiting(String why) {
        if (isHeld) {
            client.agent().hold(waitingFor(why));
        }
        retryLater();
    }

    private String waitingFor(String why) {
        return "shard " + name() + " " + why;
    }

    private void retryLater() {
        if (isRetryScheduled) {
            return;
        }
        isRetryScheduled = true;
        Runnable retry = () -> {
            isRetryScheduled = false;
            isAsking = true;
            probe();
        };
        var unused = client.eventLoop().schedule(retry, pause.nextNanos(), TimeUnit.NANOSECONDS);
    }
}
