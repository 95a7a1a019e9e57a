package io.dsfm.ratis.api.grpc;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;

/** A call that can be ended without its handler knowing. Whatever the handler sends afterwards is dropped. */
class EndableCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    boolean isEnded;

    EndableCall(ServerCall<Q, R> call) {
        super(call);
    }

    @Override
    public void sendHeaders(Metadata headers) {
        if (!isEnded) {
            super.sendHeaders(headers);
        }
    }

    @Override
    public void sendMessage(R message) {
        if (!isEnded) {
            super.sendMessage(message);
        }
    }

    @Override
    public void close(Status status, Metadata trailers) {
        if (!isEnded) {
            onClosed();
            super.close(status, trailers);
        }
    }

    /** The request was accepted. */
    void onOpened() {
        sendHeaders(new Metadata());
    }

    /** Sends what the caller has room for. Called when that may have changed, and at every tick. */
    void pump() {}

    void end(Status status) {
        close(status, new Metadata());
    }

    /** The call is over, so nothing more may be sent. */
    void onClosed() {
        isEnded = true;
    }
}
