package io.dsfm.ratis.node.calls;

import io.dsfm.ratis.proto.Calls;
import org.jspecify.annotations.Nullable;

/**
 * Everything that a {@link Courier} does to the outside.
 *
 * <p>Threading: one thread, which also runs the callbacks. Each callback runs exactly once, after its request has returned.
 */
interface Routes {

    /** Receives a committed answer, or why there is none. After a failure, an input may still have been executed. */
    @FunctionalInterface
    interface Answer<T> {

        /** Exactly one of the arguments is null. */
        void onDone(@Nullable T answer, @Nullable Failure failure);
    }

    record Failure(Kind kind, String message) {

        enum Kind {
            /** A permission denies the input, which was not executed. */
            DENIED,
            /** The service library does not know the protocol. */
            UNIMPLEMENTED,
            OTHER
        }
    }

    /** Reads the own outbox. */
    void read(Calls.OutboxRequest request, Answer<Calls.Pairs> answer);

    /** Submits {@code $Found} to the own group. */
    void found(Answer<Calls.Description> answer);

    /** Submits {@code $Reply} to the own group. */
    void reply(Calls.Reply reply, Answer<Calls.Receipt> answer);

    /** Submits {@code $Call} to the group that it names, which must be the own group or {@linkplain #hasAddress known}. */
    void call(Calls.Call call, Answer<Calls.Receipt> answer);

    boolean hasAddress(String peer);
}
