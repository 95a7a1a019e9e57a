package io.dsfm.service.runtime;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.Message;
import io.dsfm.service.Context;
import io.dsfm.service.Migration;
import io.dsfm.service.MigrationContext;
import io.dsfm.service.OnReply;
import io.dsfm.service.OnTimer;
import io.dsfm.service.schema.Audiences;
import io.dsfm.service.schema.Schema;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the methods of a service class that handle its rpcs, timers and replies, and its migration, and lists every problem.
 *
 * <p>Threading: not modified after construction.
 */
final class Handlers {

    private static final MethodType MIGRATION_TYPE =
            MethodType.methodType(void.class, Object.class, int.class, MigrationContext.class);

    private final List<String> problems = new ArrayList<>();
    private final Map<String, Handler> rpcs = new HashMap<>();
    private final SortedMap<String, Handler> timers = new TreeMap<>();
    private final ReplyHandlers replies;
    private final ShardKeys shardKeys = new ShardKeys();
    private final @Nullable MethodHandle migration;

    Handlers(Class<?> type, ServiceDescriptor service) {
        List<Method> methods = methodsOf(type);
        Predicate<Method> isTimer = method -> method.isAnnotationPresent(OnTimer.class);
        Predicate<Method> isMigration = method -> method.isAnnotationPresent(Migration.class);
        Predicate<Method> isReply = method -> method.isAnnotationPresent(OnReply.class);
        List<Method> plain = methods.stream()
                .filter(isTimer.or(isReply).or(isMigration).negate())
                .toList();
        Map<Method, String> bound = new HashMap<>();
        service.getMethods().forEach(rpc -> bindRpc(rpc, candidates(rpc, plain), bound));
        problems.addAll(shardKeys.problems(methods, bound.keySet()));
        bindTimers(methods.stream().filter(isTimer).toList());
        replies = new ReplyHandlers(service, methods, problems);
        migration = bindMigration(methods.stream().filter(isMigration).toList());
        if (!Audiences.ARE_SUPPORTED && new SendingCode(methods).emitsToAudience()) {
            problems.add("this version of dsfm has no audiences for events; upgrade the node");
        }
    }

    /** One line for each handler that is missing, mistyped or duplicate. */
    List<String> problems() {
        return problems;
    }

    @Nullable
    Handler rpc(String name) {
        return rpcs.get(name);
    }

    ShardKeys shardKeys() {
        return shardKeys;
    }

    /** The timer handlers, by the full name of their message. */
    SortedMap<String, Handler> timers() {
        return timers;
    }

    ReplyHandlers replies() {
        return replies;
    }

    /** The migration method, which takes the service, the version and a {@link MigrationContext}. */
    @Nullable
    MethodHandle migration() {
        return migration;
    }

    private void bindRpc(MethodDescriptor rpc, List<Method> candidates, Map<Method, String> bound) {
        String subject = "rpc " + rpc.getName();
        if (rpc.toProto().getClientStreaming() || rpc.toProto().getServerStreaming()) {
            problems.add(subject + " is streaming, which is not supported; remove 'stream', and emit events instead");
            return;
        }
        boolean isQuery = Schema.isQuery(rpc);
        List<Method> matching =
                candidates.stream().filter(method -> handles(method, rpc)).toList();
        String expected = "; expected: public " + rpc.getOutputType().getName() + " "
                + HandlerNames.conventional(rpc.getName()) + "("
                + rpc.getInputType().getName()
                + " request[, Context context])";
        if (candidates.isEmpty()) {
            problems.add(subject + " has no handler" + expected);
        } else if (matching.isEmpty()) {
            problems.add(subject + " has a mistyped handler: " + signatures(candidates) + expected);
        } else if (matching.size() > 1) {
            problems.add(subject + " has several handlers: " + signatures(matching) + "; keep one");
        } else {
            Method method = matching.get(0);
            String other = bound.putIfAbsent(method, rpc.getName());
            if (other != null) {
                problems.add(subject + " and rpc " + other + " have the same handler: " + signatures(matching)
                        + "; rename one of the rpcs");
            }
            rpcs.put(rpc.getName(), handler(rpc.getName(), method, isQuery));
            shardKeys.bind(rpc, method);
        }
    }

    private void bindTimers(List<Method> methods) {
        SortedMap<String, List<Method>> byType = new TreeMap<>();
        for (Method method : methods) {
            Message timer = takes(method, Context.class) ? prototype(method.getParameterTypes()[0]) : null;
            if (timer == null || method.getReturnType() != void.class) {
                problems.add("an @OnTimer handler is mistyped: " + signature(method) + "; expected: public void "
                        + method.getName() + "(SomeMessage timer[, Context context])");
            } else {
                byType.computeIfAbsent(timer.getDescriptorForType().getFullName(), name -> new ArrayList<>())
                        .add(method);
            }
        }
        byType.forEach((name, found) -> {
            if (found.size() > 1) {
                problems.add("timer " + name + " has several handlers: " + signatures(found) + "; keep one");
            }
            timers.put(name, handler(name, found.get(0), false));
        });
    }

    private @Nullable MethodHandle bindMigration(List<Method> methods) {
        if (methods.size() > 1) {
            problems.add("there are several @Migration methods: " + signatures(methods) + "; keep one");
        }
        if (methods.size() != 1) {
            return null;
        }
        Method method = methods.get(0);
        if (!takes(method, MigrationContext.class)
                || method.getParameterTypes()[0] != int.class
                || method.getReturnType() != void.class) {
            problems.add("the @Migration method is mistyped: " + signature(method) + "; expected: public void "
                    + method.getName() + "(int fromVersion[, MigrationContext context])");
            return null;
        }
        return handle(method, MIGRATION_TYPE);
    }

    /** Returns the methods that are named after an rpc. Names must be exact if they are all that tells rpcs apart. */
    private static List<Method> candidates(MethodDescriptor rpc, List<Method> methods) {
        String loose = HandlerNames.loose(rpc.getName());
        boolean isAmbiguous = rpc.getService().getMethods().stream()
                .anyMatch(other -> other.getIndex() != rpc.getIndex()
                        && HandlerNames.loose(other.getName()).equals(loose));
        return methods.stream()
                .filter(method -> isAmbiguous
                        ? method.getName().equals(HandlerNames.conventional(rpc.getName()))
                        : HandlerNames.loose(method.getName()).equals(loose))
                .toList();
    }

    private static boolean handles(Method method, MethodDescriptor rpc) {
        return takes(method, Context.class)
                && isClassOf(method.getParameterTypes()[0], rpc.getInputType())
                && isClassOf(method.getReturnType(), rpc.getOutputType());
    }

    /** Whether this is a public instance method with one parameter, which a context may follow. */
    private static boolean takes(Method method, Class<?> context) {
        Class<?>[] parameters = method.getParameterTypes();
        return Modifier.isPublic(method.getModifiers())
                && !Modifier.isStatic(method.getModifiers())
                && (parameters.length == 1 || (parameters.length == 2 && parameters[1] == context));
    }

    private static boolean isClassOf(Class<?> type, Descriptor message) {
        Message prototype = prototype(type);
        return prototype != null
                && prototype.getDescriptorForType().getFullName().equals(message.getFullName());
    }

    /** Returns the default instance of a generated message class, or null for any other class. */
    static @Nullable Message prototype(Class<?> type) {
        try {
            return Message.class.isAssignableFrom(type)
                    ? (Message) type.getMethod("getDefaultInstance").invoke(null)
                    : null;
        } catch (ReflectiveOperationException e) {
            return null;
        }
    }

    private static Handler handler(String name, Method method, boolean isQuery) {
        Message request = Objects.requireNonNull(prototype(method.getParameterTypes()[0]));
        return new Handler(name, request, isQuery, handle(method, Handler.TYPE));
    }

    /** Adapts a method to a type whose last parameter, a context, is optional. */
    static MethodHandle handle(Method method, MethodType type) {
        try {
            method.trySetAccessible();
            MethodHandle handle = MethodHandles.publicLookup().unreflect(method);
            return (handle.type().parameterCount() < type.parameterCount()
                            ? MethodHandles.dropArguments(handle, type.parameterCount() - 1, type.lastParameterType())
                            : handle)
                    .asType(type);
        } catch (IllegalAccessException e) {
            throw new IllegalArgumentException(
                    "cannot call a handler: " + method + "; make the class public, and export its package", e);
        }
    }

    /** Returns the declared and inherited methods, without overridden ones, in an order that is the same on every JVM. */
    private static List<Method> methodsOf(Class<?> type) {
        List<Method> all = new ArrayList<>();
        for (Class<?> owner = type; owner != null && owner != Object.class; owner = owner.getSuperclass()) {
            all.addAll(List.of(owner.getDeclaredMethods()));
        }
        Arrays.stream(type.getMethods()).filter(Method::isDefault).forEach(all::add);
        SortedMap<String, Method> methods = new TreeMap<>();
        for (Method method : all) {
            if (!method.isSynthetic()) {
                methods.putIfAbsent(method.getName() + Arrays.toString(method.getParameterTypes()), method);
            }
        }
        return List.copyOf(methods.values());
    }

    static String signatures(List<Method> methods) {
        return methods.stream().map(Handlers::signature).collect(Collectors.joining(" and "));
    }

    static String signature(Method method) {
        String modifiers = Modifier.toString(
                method.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED | Modifier.PRIVATE | Modifier.STATIC));
        return (modifiers + " " + method.getReturnType().getSimpleName() + " " + method.getName()).strip()
                + Arrays.stream(method.getParameterTypes())
                        .map(Class::getSimpleName)
                        .collect(Collectors.joining(", ", "(", ")"));
    }
}
