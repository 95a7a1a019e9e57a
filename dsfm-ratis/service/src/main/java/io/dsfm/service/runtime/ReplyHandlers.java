package io.dsfm.service.runtime;

import com.google.protobuf.Message;
import io.dsfm.service.Context;
import io.dsfm.service.Outcome;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Binds the {@code @OnReply} methods of a service class. */
final class ReplyHandlers {

    /** Tells a reply handler from an rpc and from a timer. */
    private static final String NAME_PREFIX = "reply:";

    private ReplyHandlers() {}

    /** Returns the handlers by the full name of their request, and adds a line to {@code problems} for each faulty one. */
    static SortedMap<String, ReplyHandler> bind(List<Method> methods, List<String> problems) {
        SortedMap<String, List<Method>> byType = new TreeMap<>();
        for (Method method : methods) {
            Message request = isWellTyped(method) ? Handlers.prototype(method.getParameterTypes()[0]) : null;
            if (request == null) {
                problems.add("an @OnReply handler is mistyped: " + Handlers.signature(method)
                        + "; expected: public void " + method.getName()
                        + "(SomeRequest request, Outcome<SomeResponse> outcome[, Context context])");
            } else {
                byType.computeIfAbsent(request.getDescriptorForType().getFullName(), name -> new ArrayList<>())
                        .add(method);
            }
        }
        SortedMap<String, ReplyHandler> handlers = new TreeMap<>();
        byType.forEach((type, found) -> {
            if (found.size() > 1) {
                problems.add("request " + type + " has several reply handlers: " + Handlers.signatures(found)
                        + "; keep one");
            }
            Method method = found.get(0);
            handlers.put(
                    type,
                    new ReplyHandler(
                            NAME_PREFIX + type,
                            Objects.requireNonNull(Handlers.prototype(method.getParameterTypes()[0])),
                            Objects.requireNonNull(responseOf(method)),
                            Handlers.handle(method, ReplyHandler.TYPE)));
        });
        return handlers;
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
