package io.dsfm.service.runtime;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import io.dsfm.service.Context;
import io.dsfm.service.OnReply;
import io.dsfm.service.runtime.ReplyHandler.Basis;
import io.dsfm.service.runtime.ReplyHandler.Target;
import io.dsfm.service.wire.ProtoFiles;
import java.lang.reflect.Method;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Determines which calls an {@code @OnReply} method handles, and adds a line to {@code problems} if that is not clear. */
final class ReplyTargets {

    private final ServiceDescriptor service;
    private final List<Method> methods;
    private final List<String> problems;
    private @Nullable SendingCode code;

    ReplyTargets(ServiceDescriptor service, List<Method> methods, List<String> problems) {
        this.service = service;
        this.methods = methods;
        this.problems = problems;
    }

    List<Target> of(Method handler, Descriptor request, Descriptor response) {
        OnReply annotation = handler.getAnnotation(OnReply.class);
        List<MethodDescriptor> known =
                ProtoFiles.withImports(List.of(service.getFile(), request.getFile(), response.getFile())).stream()
                        .flatMap(file -> file.getServices().stream())
                        .flatMap(each -> each.getMethods().stream())
                        .toList();
        List<MethodDescriptor> candidates = known.stream()
                .filter(rpc -> isSame(rpc.getInputType(), request))
                .toList();
        if (annotation.value().length > 0) {
            return named(handler, annotation, candidates);
        }
        List<String> rpcs = impliedRpcs(handler, candidates, mentioned(known, candidates), response);
        if (rpcs.size() > 1 && Collections.disjoint(rpcs, names(known, rpc -> true))) {
            rpcs = preferNamesake(rpcs, request);
        }
        if (rpcs.size() != 1 || !annotation.group().isEmpty()) {
            problems.add("an @OnReply handler is ambiguous: " + Handlers.signature(handler) + ", methods=" + rpcs
                    + "; name the method whose outcomes it handles, as in @OnReply(\"METHOD\")");
            return List.of();
        }
        return List.of(implied(handler, rpcs.get(0), candidates));
    }

    private List<Target> named(Method handler, OnReply annotation, List<MethodDescriptor> candidates) {
        List<String> rpcs = List.of(annotation.value());
        List<String> own = names(candidates, this::isOwn);
        if (annotation.group().equals(ReplyHandler.OWN_GROUPS) && Collections.disjoint(rpcs, own)) {
            problems.add("an @OnReply handler names no method of this service that takes its request: "
                    + Handlers.signature(handler) + ", methods=" + rpcs + ", accepted: " + own
                    + "; for another service's method, also set group");
        }
        boolean isDeclared = candidates.stream().anyMatch(rpc -> rpcs.contains(rpc.getName()));
        Basis basis = isDeclared ? Basis.DECLARED : Basis.UNVERIFIED;
        return rpcs.stream()
                .map(rpc -> new Target(rpc, annotation.group(), basis))
                .toList();
    }

    /** Returns the rpcs that a handler may be meant for. A send that contradicts the answer fails. */
    private List<String> impliedRpcs(
            Method handler, List<MethodDescriptor> candidates, List<String> mentioned, Descriptor response) {
        String namesake = handler.getName().replaceFirst("^on", "");
        if (!namesake.equals(handler.getName())) {
            List<String> declared =
                    names(candidates, rpc -> HandlerNames.loose(rpc.getName()).equals(HandlerNames.loose(namesake)));
            if (!declared.isEmpty()) {
                return !mentioned.isEmpty() && isOnlySender(declared.get(0)) ? mentioned : declared;
            }
            if (code().foreignNames().contains(namesake) || mentioned.isEmpty() && code().mentions(namesake)) {
                return List.of(namesake);
            }
        }
        List<String> possible =
                mentioned.isEmpty() ? names(candidates, rpc -> isSame(rpc.getOutputType(), response)) : mentioned;
        List<String> prefixes = possible.stream()
                .filter(rpc -> HandlerNames.loose(namesake).startsWith(HandlerNames.loose(rpc)))
                .filter(rpc -> !isOnlySender(rpc))
                .toList();
        return prefixes.size() == 1 ? prefixes : possible;
    }

    /** Chooses among undeclared rpcs by Protobuf's convention, under which {@code Charge} takes a {@code ChargeRequest}. */
    private static List<String> preferNamesake(List<String> rpcs, Descriptor request) {
        String namesake = request.getName().replaceFirst("Request$", "");
        return rpcs.contains(namesake) ? List.of(namesake) : rpcs;
    }

    /** Returns the candidates that the code names, or else the rpcs that it names and that no known .proto file declares. */
    private List<String> mentioned(List<MethodDescriptor> known, List<MethodDescriptor> candidates) {
        List<String> declared = names(candidates, rpc -> code().mentions(rpc.getName()));
        if (!declared.isEmpty()) {
            return declared;
        }
        return code().foreignNames().stream()
                .filter(name -> known.stream().noneMatch(rpc -> rpc.getName().equals(name)))
                .toList();
    }

    /** Whether an rpc can send calls and is never called, like the {@code Transfer} of an {@code onTransfer} that handles credits. */
    private boolean isOnlySender(String rpc) {
        return !code().mentions(rpc)
                && methods.stream()
                        .filter(ReplyTargets::takesContext)
                        .anyMatch(method -> HandlerNames.loose(method.getName()).equals(HandlerNames.loose(rpc)));
    }

    private static boolean takesContext(Method method) {
        return List.of(method.getParameterTypes()).contains(Context.class);
    }

    private Target implied(Method handler, String rpc, List<MethodDescriptor> candidates) {
        if (takesContext(handler) && code().readsCaller()) {
            return new Target(rpc, OnReply.ANY_GROUP, Basis.IMPLIED);
        }
        boolean callsItself =
                code().sendsToOwner() && names(candidates, this::isOwn).contains(rpc);
        return callsItself
                ? new Target(rpc, ReplyHandler.OWN_GROUPS, Basis.IMPLIED)
                : new Target(rpc, OnReply.ANY_GROUP, Basis.IMPLIED_FOR_ANY_GROUP);
    }

    private SendingCode code() {
        if (code == null) {
            code = new SendingCode(methods);
        }
        return code;
    }

    private boolean isOwn(MethodDescriptor rpc) {
        return rpc.getService().getFullName().equals(service.getFullName());
    }

    private static boolean isSame(Descriptor one, Descriptor other) {
        return one.getFullName().equals(other.getFullName());
    }

    private static List<String> names(List<MethodDescriptor> rpcs, Predicate<MethodDescriptor> filter) {
        return rpcs.stream()
                .filter(filter)
                .map(MethodDescriptor::getName)
                .distinct()
                .toList();
    }
}
