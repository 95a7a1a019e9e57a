package io.dsfm.ratis.network.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;

/**
 * An encoded frame of outcomes on its way to a client. To save objects, it is also the task that sends it and the
 * listener of that write. Either {@link #run} or {@link #discard} must be called, once.
 *
 * @param bytes a pooled buffer with the frame, including its length prefix
 * @param reservedBytes what the outcomes count towards the send buffer's limits
 */
record OutcomeFrame(ConnectionPublisher publisher, ByteBuf bytes, int outcomes, long reservedBytes)
        implements Runnable, ChannelFutureListener {

    @Override
    public void run() {
        publisher.sendReserved(this);
    }

    @Override
    public void operationComplete(ChannelFuture written) {
        publisher.onWritten(reservedBytes, written.isSuccess());
    }

    void discard() {
        bytes.release();
    }
}
