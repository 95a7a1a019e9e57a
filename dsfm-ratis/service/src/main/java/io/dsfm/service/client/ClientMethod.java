package io.dsfm.service.client;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.service.schema.Schema;
import io.dsfm.service.wire.GeneratedTypes;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What a method of the user's interface stands for.
 *
 * @param name the name of the rpc
 * @param response the prototype of the response
 * @param isAsync whether the method returns a future
 * @param isExecuted whether the response comes in an {@link Executed}
 */
record ClientMethod(String name, boolean isQuery, Message response, boolean isAsync, boolean isExecuted) {

    /** Matches a method with its rpc, or throws an {@link IllegalArgumentException} that says what is wrong. */
    static ClientMethod of(Method method, Schema schema) {
        MethodDescriptor rpc = rpc(method.getName(), schema);
        Class<?>[] parameters = method.getParameterTypes();
        boolean isQuery = Schema.isQuery(rpc);
        boolean hasOption = parameters.length == 2
                && (parameters[1] == Duration.class || (parameters[1] == SubmitOptions.class && !isQuery));
        if ((parameters.length != 1 && !hasOption) || prototype(parameters[0], rpc.getInputType()) == null) {
            throw new IllegalArgumentException("must take " + rpc.getInputType().getName()
                    + ", and optionally a Duration" + (isQuery ? "" : " or SubmitOptions"));
        }
        Type returned = method.getGenericReturnType();
        Type value = argumentOf(CompletionStage.class, argumentOf(CompletableFuture.class, returned));
        Type reply = argumentOf(Executed.class, value);
        Message response = prototype(reply, rpc.getOutputType());
        if (response == null || (isQuery && !reply.equals(value))) {
            String type = rpc.getOutputType().getName();
            throw new IllegalArgumentException("must return " + type + (isQuery ? "" : " or Executed<" + type + ">")
                    + ", directly or in a CompletableFuture");
        }
        return new ClientMethod(rpc.getName(), isQuery, response, !value.equals(returned), !reply.equals(value));
    }

    private static MethodDescriptor rpc(String javaName, Schema schema) {
        for (String name : List.of(javaName, javaName.replaceFirst("Async$", ""))) {
            List<Predicate<String>> rules = List.of(
                    rpc -> rpc.equals(
                            Character.toUpperCase(javaName.charAt(0)) + name.substring(Math.min(1, name.length()))),
                    rpc -> rpc.replace("_", "").equalsIgnoreCase(name.replace("_", "")));
            for (Predicate<String> rule : rules) {
                List<MethodDescriptor> found = schema.service().getMethods().stream()
                        .filter(rpc -> rule.test(rpc.getName()))
                        .toList();
                if (found.size() == 1) {
                    return found.get(0);
                }
            }
        }
        throw new IllegalArgumentException("matches no rpc, accepted: " + schema.methodNames());
    }

    /** Returns {@code T} if the type is {@code wrapper<T>}, and otherwise the type itself. */
    private static Type argumentOf(Class<?> wrapper, Type type) {
        return type instanceof ParameterizedType generic && generic.getRawType() == wrapper
                ? generic.getActualTypeArguments()[0]
                : type;
    }

    /** Returns the default instance if the type is the generated class of {@code expected}, or else null. */
    private static @Nullable Message prototype(Type type, Descriptor expected) {
        if (type instanceof Class<?> generated
                && Message.class.isAssignableFrom(generated)
                && !generated.isInterface()) {
            Message prototype = GeneratedTypes.prototype(generated.asSubclass(Message.class));
            return prototype.getDescriptorForType().getFullName().equals(expected.getFullName()) ? prototype : null;
        }
        return null;
    }
}
