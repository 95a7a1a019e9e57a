package io.dsfm.ratis.support.thread;

/**
 * Handles errors after which the node must stop, such as a broken invariant.
 *
 * <p>Threading: any thread; does not block.
 */
@FunctionalInterface
public interface Fatal {

    /** Stops the node; {@code what} describes the error for the operator. */
    void onFatal(String what, Throwable cause);
}
