package io.dsfm.demo.load;

import io.dsfm.ratis.client.Result;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/**
 * A trader's connection to the group. Inputs carry their request numbers, so the session can be resumed after a crash.
 *
 * <p>Threading: one thread calls the methods; the receiver is called on other threads, one at a time.
 */
public interface OrderEntry extends AutoCloseable {

    /**
     * Opens the session, or resumes it after a crash. Recovers the results of outstanding inputs that were executed,
     * and resubmits the others without waiting for their results.
     *
     * @return the highest request number that was already executed
     * @throws IOException if the client cannot be started
     * @throws ExecutionException if the client failed
     * @throws TimeoutException if the group does not respond
     */
    long resume(Outstanding outstanding) throws IOException, InterruptedException, ExecutionException, TimeoutException;

    /** Submits an input. Request numbers must be consecutive. */
    void submit(long requestNumber, byte[] input);

    /** Closes the connection. Inputs still in flight get no result. */
    @Override
    void close();

    interface Receiver {

        /** A result was released. It may be provisional. */
        void onReleased(long requestNumber, Result result);

        /** The final result arrived. */
        void onSettled(long requestNumber, Result result);

        /** The request failed, and will get no result. */
        void onFailed(long requestNumber, Throwable cause);

        /** The connection ended unexpectedly, and no more results will arrive. */
        void onEnded(Throwable cause);
    }
}
