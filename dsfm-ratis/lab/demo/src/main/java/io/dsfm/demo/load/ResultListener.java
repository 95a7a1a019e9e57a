package io.dsfm.demo.load;

/** Receives each order's first result, on a client thread, one call at a time. */
@FunctionalInterface
public interface ResultListener {

    /** Reports a result; {@code order} is the order's position in the flow, from 1. */
    void onResult(long order, long nowNanos);
}
