package io.dsfm.ratis.api.grpc;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;

/** A call that can be ended without its handler knowing. Whatever the handler sends afterwards is dropped. */
class EndableCall<Q, R> extends SimpleForwardingServerCall<Q, R> implements OpenStreams.Stream {

    private boolean isEnded;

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
            isEnded = true;
            super.close(status, trailers);
        }
    }

    @Override
    public void pump() {}

    @Override
    public void end(Status status) {
        close(status, new Metadata());
    }

    @Override
    public void onClosed() {
        isEnded = true;
    }
}
