package io.dsfm.service.runtime;

import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.Message;
import io.dsfm.service.Context;
import io.dsfm.service.OnReply;
import io.dsfm.service.Outcome;
import io.dsfm.service.runtime.ReplyHandler.Basis;
import io.dsfm.service.runtime.ReplyHandler.Target;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The {@code @OnReply} methods of a service class. A call's handler is chosen by its request type, its rpc and its receiver.
 *
 * <p>Threading: not modified after construction.
 */
final class ReplyHandlers {

    /** Tells a reply handler from an rpc and from a timer. */
    private static final String NAME_PREFIX = "reply:";

    private final SortedMap<String, List<ReplyHandler>> byType = new TreeMap<>();

    /** Binds the handlers among a class's methods, and adds a line to {@code problems} for each faulty one. */
    ReplyHandlers(ServiceDescriptor service, List<Method> methods, List<String> problems) {
        ReplyTargets targets = new ReplyTargets(service, methods, problems);
        for (Method method : methods) {
            if (method.isAnnotationPresent(OnReply.class)) {
                bind(method, targets, problems);
            }
        }
    }

    /** The handlers, by the full name of their request. */
    SortedMap<String, List<ReplyHandler>> byType() {
        return byType;
    }

    /** Returns the most specific handler of a call. {@code isOwn} is whether the peer is this group or one of its fellow shards. */
    @Nullable
    ReplyHandler find(String type, String rpc, String peer, boolean isOwn) {
        ReplyHandler handler = get(type, rpc, peer);
        if (handler == null && isOwn) {
            handler = get(type, rpc, ReplyHandler.OWN_GROUPS);
        }
        return handler != null ? handler : get(type, rpc, OnReply.ANY_GROUP);
    }

    /** Refuses a call without a handler if one may be meant for it, because dropping its outcome could lose a refund. */
    void requireNoneMeantFor(String type, String rpc, String peer) {
        for (ReplyHandler handler : byType.getOrDefault(type, List.of())) {
            if (handler.target().basis() != Basis.DECLARED
                    || handler.target().rpc().equals(rpc)) {
                throw ambiguous(handler, rpc, peer);
            }
        }
    }

    static IllegalArgumentException ambiguous(ReplyHandler handler, String rpc, String peer) {
        return new IllegalArgumentException(
                "an @OnReply handler is ambiguous, because another call has the same request type: handler="
                        + handler.javaName() + ", handles=" + handler.target().rpc() + ", method=" + rpc + ", group="
                        + peer
                        + "; give each call a handler, which may be empty, with @OnReply(\"METHOD\") for this service, or"
                        + " @OnReply(value = \"METHOD\", group = \"GROUP\") for another group");
    }

    private @Nullable ReplyHandler get(String type, String rpc, String group) {
        for (ReplyHandler handler : byType.getOrDefault(type, List.of())) {
            if (handler.target().rpc().equals(rpc) && handler.target().group().equals(group)) {
                return handler;
            }
        }
        return null;
    }

    private void bind(Method method, ReplyTargets targets, List<String> problems) {
        Message request = isWellTyped(method) ? Handlers.prototype(method.getParameterTypes()[0]) : null;
        if (request == null) {
            problems.add("an @OnReply handler is mistyped: " + Handlers.signature(method)
                    + "; expected: public void " + method.getName()
                    + "(SomeRequest request, Outcome<SomeResponse> outcome[, Context context])");
            return;
        }
        Message response = Objects.requireNonNull(responseOf(method));
        String type = request.getDescriptorForType().getFullName();
        for (Target target : targets.of(method, request.getDescriptorForType(), response.getDescriptorForType())) {
            ReplyHandler other = get(type, target.rpc(), target.group());
            if (other != null) {
                problems.add("method " + target.rpc() + " has several reply handlers: " + other.javaName() + " and "
                        + method.getName() + "; keep one");
            }
            // The name is in the output of a failed handler, so an existing service must keep it.
            String name = NAME_PREFIX + (target.basis().isImplied() ? type : target.rpc());
            byType.computeIfAbsent(type, key -> new ArrayList<>())
                    .add(new ReplyHandler(
                            name,
                            method.getName(),
                            target,
                            request,
                            response,
                            Handlers.handle(method, ReplyHandler.TYPE)));
        }
    }

    private static boolean isWellTyped(Method method) {
        Class<?>[] parameters = method.getParameterTypes();
        return Modifier.isPublic(method.getModifiers())
                && !Modifier.isStatic(method.getModifiers())
                && method.getReturnType() == void.class
                && (parameters.length == 2 || (parameters.length == 3 && parameters[2] == Context.class))
                && parameters[1] == Outcome.class
                && responseOf(method) != null;
    }

    private static @Nullable Message responseOf(Method method) {
        return method.getGenericParameterTypes()[1] instanceof ParameterizedType outcome
                        && outcome.getActualTypeArguments()[0] instanceof Class<?> response
                ? Handlers.prototype(response)
                : null;
    }
}
