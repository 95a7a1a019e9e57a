package io.dsfm.ratis.bench;

/**
 * The endless stream of inputs that one client submits.
 *
 * <p>Threading: one thread at a time.
 */
@FunctionalInterface
public interface InputFlow {

    /** Returns the next input. The caller may keep the array. */
    byte[] next();
}
