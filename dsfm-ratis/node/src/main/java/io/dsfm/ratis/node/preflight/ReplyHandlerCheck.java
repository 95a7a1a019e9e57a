package io.dsfm.ratis.node.preflight;

import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import io.dsfm.ratis.application.jar.Variants;
import io.dsfm.ratis.network.access.ServiceOutline;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds an ambiguous reply handler in a jar with the service library of version 1.0, which chooses a handler by the request's
 * type alone. Activating such a jar counts as a breaking change. A node still runs it, with a warning, because it must replay its
 * log, and because the handler may be shared on purpose.
 *
 * <p>Threading: thread-safe.
 */
public final class ReplyHandlerCheck {

    private static final Pattern RPC_NAME = Pattern.compile("[A-Z][a-z]\\w*");
    private static final Map<Class<?>, List<String>> BY_SERVICE = Collections.synchronizedMap(new WeakHashMap<>());

    private ReplyHandlerCheck() {}

    public static List<String> warnings(List<StateMachineProvider> builds) {
        return builds.stream()
                .flatMap(
                        build -> BY_SERVICE
                                .computeIfAbsent(Variants.unwrap(build).hostedClass(), service -> check(build, service))
                                .stream())
                .distinct()
                .toList();
    }

    private static List<String> check(StateMachineProvider build, Class<?> service) {
        if (service == Variants.classOf(build)) {
            return List.of(); // not a service
        }
        List<String> warnings = new ArrayList<>();
        for (Method handler : service.getMethods()) {
            if (isChosenByType(handler)) {
                ambiguity(build, service, handler)
                        .ifPresent(calls -> warnings.add(
                                "an @OnReply handler may be ambiguous, because a jar that was built with DSFM 1.0 runs it for"
                                        + " every call with its request type: handler=" + handler.getName()
                                        + ", version=" + build.specificationVersion() + ", " + calls
                                        + "; unless it is right for all of them, update the project, name the method as in"
                                        + " @OnReply(\"METHOD\"), and deploy a new version"));
            }
        }
        return warnings;
    }

    private static boolean isChosenByType(Method method) {
        return Stream.of(method.getAnnotations())
                .map(Annotation::annotationType)
                .anyMatch(type ->
                        type.getName().equals("io.dsfm.service.OnReply") && type.getDeclaredMethods().length == 0);
    }

    /** Describes the calls that may reach a handler, unless they are those of one method. */
    private static Optional<String> ambiguity(StateMachineProvider build, Class<?> service, Method handler) {
        try {
            return ambiguity(
                    new ServiceConstants(service), ServiceOutline.declaredRpcs(build.schema()), requestType(handler));
        } catch (IOException | ReflectiveOperationException e) {
            return Optional.of("methods=unknown, cause=" + e);
        }
    }

    private static Optional<String> ambiguity(ServiceConstants code, List<MethodDescriptorProto> rpcs, String type) {
        List<String> declared =
                rpcs.stream().map(MethodDescriptorProto::getName).toList();
        List<String> ofType = rpcs.stream()
                .filter(rpc -> rpc.getInputType().equals(type))
                .map(MethodDescriptorProto::getName)
                .toList();
        boolean sendsToGroup = code.sendsToGroup(); // whose .proto file need not be imported
        List<String> called = code.strings().stream()
                .filter(text -> declared.contains(text)
                        || sendsToGroup && RPC_NAME.matcher(text).matches())
                .toList();
        List<String> handled = called.stream()
                .filter(name -> ofType.contains(name) || !declared.contains(name))
                .toList();

        if (handled.size() == 1 && called.size() == 1 && sendsToGroup && code.sendsToOwner()) {
            return Optional.of("methods=" + handled + " of this service and of another group");
        }
        List<String> possible = handled.isEmpty() ? ofType : handled; // without literals, the names are computed
        return possible.size() > 1 ? Optional.of("methods=" + possible) : Optional.empty();
    }

    /** Uses reflection, because the jar has its own protobuf classes. */
    private static String requestType(Method handler) throws ReflectiveOperationException {
        Object descriptor =
                handler.getParameterTypes()[0].getMethod("getDescriptor").invoke(null);
        return "." + descriptor.getClass().getMethod("getFullName").invoke(descriptor);
    }
}
