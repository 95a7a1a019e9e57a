package io.dsfm.ratis.api.call;

import com.google.protobuf.Descriptors.MethodDescriptor;
import io.dsfm.service.text.JsonMessages;
import io.grpc.Status.Code;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A method with one request and one response.
 *
 * <p>Threading: thread-safe.
 */
public record UnaryMethod(MethodDescriptor descriptor, JsonMessages json, Body body) {
    private static final Logger LOG = LoggerFactory.getLogger(UnaryMethod.class);

    /** Whatever this throws becomes an answer, so that the call's permit is always released. */
    public interface Body {
        CompletableFuture<Answer> run(byte[] request, CallOptions options) throws Refusal;
    }

    public UnaryMethod(MethodDescriptor descriptor, Body body) {
        this(descriptor, new JsonMessages(descriptor.getFile()), body);
    }

    /**
     * Checks the caller's rights and the request's size and nesting, and then runs the call. Never blocks.
     *
     * <p>The future never fails, and completes shortly before the caller's deadline at the latest. It may complete on
     * any thread, so continuations must not block. Keep the call's {@link Admission.Permit} until then, even if the
     * caller has gone, because the request is still in memory.
     *
     * @param request the request in Protobuf's binary encoding; it is not copied
     */
    public CompletableFuture<Answer> call(byte[] request, CallOptions options) {
        try {
            return body.run(request, options);
        } catch (Refusal refusal) {
            return CompletableFuture.completedFuture(refusal.answer());
        } catch (RuntimeException e) {
            LOG.warn("a call on the API port failed: method={}", descriptor.getFullName(), e);
            return CompletableFuture.completedFuture(
                    Answer.unknown(Code.INTERNAL, "the API port failed, see the node's log: " + e));
        }
    }
}
