package io.dsfm.ratis.api.method;

import com.google.protobuf.Descriptors.MethodDescriptor;
import io.dsfm.ratis.api.call.Answer;
import io.dsfm.ratis.api.call.CallOptions;
import io.dsfm.ratis.api.call.Refusal;
import io.dsfm.ratis.api.call.UnaryMethod;
import io.dsfm.service.text.JsonMessages;
import io.grpc.Status.Code;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns whatever a method's body throws into an answer, so that its caller always releases the call's permit. */
record CheckedMethod(MethodDescriptor descriptor, JsonMessages json, Body body) implements UnaryMethod {

    private static final Logger LOG = LoggerFactory.getLogger(CheckedMethod.class);

    CheckedMethod(MethodDescriptor descriptor, Body body) {
        this(descriptor, new JsonMessages(descriptor.getFile()), body);
    }

    interface Body {
        CompletableFuture<Answer> call(byte[] request, CallOptions options) throws Refusal;
    }

    @Override
    public CompletableFuture<Answer> call(byte[] request, CallOptions options) {
        try {
            return body.call(request, options);
        } catch (Refusal refusal) {
            return CompletableFuture.completedFuture(refusal.answer());
        } catch (RuntimeException e) {
            LOG.warn("a call on the API port failed: method={}", descriptor.getFullName(), e);
            return CompletableFuture.completedFuture(
                    Answer.unknown(Code.INTERNAL, "the API port failed, see the node's log: " + e));
        }
    }
}
