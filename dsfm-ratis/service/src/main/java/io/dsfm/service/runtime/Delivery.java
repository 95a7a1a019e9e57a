package io.dsfm.service.runtime;

import io.dsfm.service.Rejection;
import org.jspecify.annotations.Nullable;

/**
 * One input that may run a handler on behalf of another group. Each method returns the response to the input. {@link CallInputs}
 * calls them in one transaction:
 *
 * <pre>
 * admit --a response--> done
 * admit --null--> run --returns--> done
 *                 run --needs an index that is not ready--> undo, postpone
 *                 run --throws, or the group fails the input--> undo, admit, fail
 * </pre>
 */
interface Delivery {

    /** Uses up the input and returns null, or responds without a handler. After an undo, it does the same again. */
    byte @Nullable [] admit();

    /** The name of the handler, which is empty if there is none. Valid once admitted. */
    String method();

    /** The group that the handler sees as its caller. */
    String peer();

    /** Runs the handler, under the guard. */
    byte[] run() throws Throwable;

    /** Says that the input must be sent again. */
    byte[] postpone(Rejection cause);

    /** Records that the handler has had no effect. */
    byte[] fail(Rejection cause);
}
