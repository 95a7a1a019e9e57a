package io.dsfm.ratis.network.gateway;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.proto.Submit;
import io.dsfm.ratis.proto.SubmitBatch;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayList;
import java.util.List;

/** Converts between generated messages and the gateway's flyweights. */
public final class Submits {

    private Submits() {}

    /** Returns requests in heap memory, which need not be released. */
    public static Requests requests(Submit... messages) {
        Requests requests = new Requests(new UnpooledByteBufAllocator(false, true));
        for (SubmitReader request = reader(messages); request.next(); ) {
            requests.add(request);
        }
        return requests;
    }

    static SubmitReader reader(Submit... messages) {
        return SubmitReader.of(
                SubmitBatch.newBuilder().addAllRequests(List.of(messages)).build());
    }

    /** Returns a reader whose current request is the message. */
    static SubmitReader at(Submit message) {
        SubmitReader reader = reader(message);
        reader.next();
        return reader;
    }

    /** Returns the reader's remaining requests. */
    static List<Submit> messages(SubmitReader request) {
        List<Submit> messages = new ArrayList<>();
        while (request.next()) {
            byte[] input = new byte[request.inputBytes()];
            request.copyInput(input, 0);
            messages.add(Submit.newBuilder()
                    .setClientId(request.clientId())
                    .setSessionId(request.sessionId())
                    .setRequestNumber(request.requestNumber())
                    .setAcknowledgedThrough(request.acknowledgedThrough())
                    .setInput(ByteString.copyFrom(input))
                    .setTimed(request.isTimed())
                    .setResent(request.isResent())
                    .setSkip(request.skip())
                    .setReleaseValue(request.release())
                    .setIdempotencyKey(request.idempotencyKey())
                    .setKeyOwner(request.keyOwner())
                    .setVoucher(request.voucher())
                    .build());
        }
        return messages;
    }
}
