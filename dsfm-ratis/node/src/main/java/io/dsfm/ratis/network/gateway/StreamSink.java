package io.dsfm.ratis.network.gateway;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.proto.StreamEnded;
import io.dsfm.ratis.proto.Subscribed;
import io.dsfm.ratis.tls.Caller;

/**
 * Receives the result stream for the subscriptions of one connection.
 *
 * <p>Threading: called by one thread of the node. No method blocks.
 */
public interface StreamSink {

    /** Returns the client, as it was when its subscriptions were authorized. */
    default Caller subscriber() {
        return Caller.ANYBODY;
    }

    void onSubscribed(Subscribed subscribed);

    /**
     * Delivers results, within the subscription's credit.
     *
     * @param records zero or more whole records
     * @param throughSequence every result up to this sequence, inclusive, has been sent or filtered out
     * @param chainDigest the chain digest at that sequence
     */
    void onResults(long subscriptionId, ByteString records, long throughSequence, long chainDigest);

    /** Reports that a subscription has ended or was refused. */
    void onEnded(StreamEnded ended);
}
