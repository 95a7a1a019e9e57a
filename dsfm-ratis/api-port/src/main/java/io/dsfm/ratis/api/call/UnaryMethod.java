package io.dsfm.ratis.api.call;

import com.google.protobuf.Descriptors.MethodDescriptor;
import io.dsfm.service.text.JsonMessages;
import java.util.concurrent.CompletableFuture;

/**
 * A method with one request and one response.
 *
 * <p>Threading: thread-safe.
 */
public interface UnaryMethod {

    MethodDescriptor descriptor();

    JsonMessages json();

    /**
     * Checks the caller's rights and the request's size and nesting, and then runs the call. Never blocks.
     *
     * <p>The future never fails, and completes shortly before the caller's deadline at the latest. It may complete on
     * any thread, so continuations must not block. Keep the call's {@link Admission.Permit} until then, even if the
     * caller has gone, because the request is still in memory.
     *
     * @param request the request in Protobuf's binary encoding; it is not copied
     */
    CompletableFuture<Answer> call(byte[] request, CallOptions options);
}
