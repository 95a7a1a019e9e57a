package io.dsfm.service;

import com.google.protobuf.Message;
import io.dsfm.statemachine.Audience;
import java.time.Duration;
import java.time.Instant;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;

/**
 * What a command, timer or reply handler can use besides its tables. Every value is the same on every node. Events, timers,
 * sent calls and ids are part of the call's transaction, and are undone with it.
 *
 * <p>Threading: usable only during the call, and only on its thread. Any other use throws {@link IllegalStateException}.
 */
public interface Context {

    /** The log time: the leader's clock when it received the input. It never decreases, and is constant during a call. */
    Instant now();

    /** The positive id of the caller's session, or 0 in a timer handler. */
    long clientId();

    /**
     * Who made the call, as the node authenticated it: the name in a client's certificate, or {@code token:} and the subject of
     * a bearer token. Empty in a timer handler, and for an anonymous client.
     * For a call from a group, and in the handler of its reply, it is always {@code dsfm:} and the other group's name.
     * A query can use only this method, {@link #requireCaller}, {@link #isLocal} and {@link #shard}.
     */
    default String caller() {
        return "";
    }

    /** Like {@link #caller}, but rejects a call without one. Use it for ownership, since all empty callers are equal. */
    default String requireCaller() {
        String name = caller();
        if (name.isEmpty()) {
            throw new Rejection(
                    Code.PERMISSION_DENIED,
                    "the call is anonymous: use a bearer token, or a client certificate that the nodes require");
        }
        return name;
    }

    /** The input's sequence. All inputs of a group, including timers and rejected calls, are numbered 1, 2, 3 and so on. */
    long sequence();

    /**
     * Returns the service's next id: 1, 2, 3 and so on. A call that is undone uses up no ids. Unlike sequences, ids are not
     * reused after a restore or a forced recovery: they jump to a number of 16 digits. A shard skips the ids that, as a
     * {@link ShardKey}, belong to other shards.
     */
    long nextId();

    /**
     * Returns this call's random numbers, which are the same on every JDK. They are derived from the sequence and the log
     * time, so they are predictable: do not use them for secrets.
     */
    RandomGenerator random();

    /**
     * Returns the logger of the service class, or a silent one while the input is replayed. Every instance on every node
     * logs, and a rollback does not remove a line. Use events for side effects.
     */
    Logger log();

    /**
     * Publishes an event without an audience. The caller can read it, and so can every client with the right {@code follow}.
     *
     * @param event a message from the service's .proto file, or from a file that it imports
     */
    void emit(Message event);

    /**
     * Publishes an event that only its audience and the clients with the right {@code follow} can read. Name recipients as
     * {@link #caller} does. Do not use {@link #clientId}, which all callers on one API port share.
     *
     * @param audience {@link Audience#named}, {@link Audience#EVERYBODY}, or {@link Audience#FOLLOWERS} for a worker
     * @param event a message from the service's .proto file, or from a file that it imports
     */
    default void emit(Audience audience, Message event) {
        throw new UnsupportedOperationException("this context does not implement audiences: " + getClass());
    }

    /**
     * Schedules a call of the {@link OnTimer} handler for the message's type. The timer fires once, as an input of its
     * own, at or after the deadline. It survives restarts, failovers and upgrades.
     *
     * @param deadline a log time; if it has passed, the timer fires soon
     * @return the timer's id, which is positive and never reused
     */
    long schedule(Instant deadline, Message timer);

    /** Like {@link #schedule(Instant, Message)}, with a deadline relative to {@link #now}. */
    long schedule(Duration delay, Message timer);

    /** Cancels a timer. Returns false if it has already fired or been cancelled, or never existed. */
    boolean cancel(long timerId);

    /**
     * Calls a method of this service, on the shard that owns the request's key, or in this group if it is no shard. The call
     * is executed later, as an input of its own: exactly once, and after this group's earlier calls to the same receiver.
     * Its outcome goes to the {@link OnReply} handler of the method.
     *
     * @param method the name of the rpc, such as {@code Credit}
     * @param request at most 30 KiB, like the response
     * @throws Rejection {@link Code#RESOURCE_EXHAUSTED} if the request is too large, or if the {@linkplain Service#backlog
     *     backlog} to the receiver is full
     */
    default void send(String method, Message request) {
        throw new UnsupportedOperationException("this context does not implement send: " + getClass());
    }

    /**
     * Like {@link #send(String, Message)}, for a method of any service.
     *
     * @param group the name of a shard, or of a group in the nodes' {@code calls} setting; calls wait until it is known
     */
    default void send(String group, String method, Message request) {
        throw new UnsupportedOperationException("this context does not implement send: " + getClass());
    }

    /**
     * Whether this group owns a request's {@link ShardKey}, so that the handler can do the work in its own transaction instead
     * of sending it. Always true in a group that is no shard.
     *
     * @throws IllegalArgumentException if the method's key is {@link ShardKey#NONE}
     */
    default boolean isLocal(String method, Message request) {
        return true;
    }

    /** This shard's name in the shard map, or an empty string if the group is no shard. */
    default String shard() {
        return "";
    }
}
