package io.dsfm.service.client;

import com.google.protobuf.Message;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.ShardedClient;
import io.dsfm.ratis.client.SubmitOptions;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Implements an interface of yours by calling a service through a {@link GroupClient} or a {@link ShardedClient}.
 *
 * <pre>{@code
 * interface LedgerApi {
 *     TransferReply transfer(TransferRequest request);
 *     CompletableFuture<Executed<TransferReply>> transferAsync(TransferRequest request, Duration deadline);
 *     Account getAccount(GetAccountRequest request);
 * }
 *
 * LedgerApi ledger = ServiceClient.create(client, LedgerProto.class, LedgerApi.class);
 * }</pre>
 *
 * <p>Declare only the methods that you need. Each has the name of an rpc, optionally followed by {@code Async}. It takes the
 * request and optionally a deadline. A command may take {@link SubmitOptions} instead, which can carry an idempotency key.
 * It returns the response or, for a command, an {@link Executed}, either directly or in a {@link CompletableFuture}.
 *
 * <p>A command is one {@link GroupClient#submit}, so it is executed exactly once, in order, and takes one request number. A
 * query is one {@link GroupClient#query}. Cancelling a future does not withdraw the request.
 *
 * <p>Threading: thread-safe. Futures complete on the client's I/O thread, so their callbacks must not block.
 *
 * <p>Failure: a call throws, or its future fails with, a {@link RejectedException} or one of {@link GroupClient}'s
 * exceptions. A blocking call that is interrupted throws {@link CancellationException}, and may still be executed.
 */
public final class ServiceClient {

    /** True while a thread runs the callbacks of a future from this class. */
    private static final ThreadLocal<Boolean> IS_COMPLETING = ThreadLocal.withInitial(() -> false);

    private final Target target;
    private final ServiceCodec codec;
    private final Map<Method, InvocationHandler> handlers = new HashMap<>();

    private ServiceClient(Target target, ServiceCodec codec) {
        this.target = target;
        this.codec = codec;
    }

    /**
     * Implements an interface for the only service in a .proto file. The caller still owns the client, and closes it.
     *
     * @param proto the file's outer class
     * @throws IllegalArgumentException if the interface does not match the service; the message names every wrong method
     */
    public static <T> T create(GroupClient client, Class<?> proto, Class<T> api) {
        return create(client, ServiceCodec.of(proto), api);
    }

    /** Like {@link #create(GroupClient, Class, Class)}, for the service of a codec. */
    public static <T> T create(GroupClient client, ServiceCodec codec, Class<T> api) {
        return create(new Target.Group(Objects.requireNonNull(client, "client")), codec, api);
    }

    /**
     * Like {@link #create(GroupClient, Class, Class)}, but sends each call to the shard that owns its key. For a method
     * without a shard key, pass {@link ShardedClient#shard} instead.
     */
    public static <T> T create(ShardedClient client, Class<?> proto, Class<T> api) {
        return create(client, ServiceCodec.of(proto), api);
    }

    /** Like {@link #create(ShardedClient, Class, Class)}, for the service of a codec. */
    public static <T> T create(ShardedClient client, ServiceCodec codec, Class<T> api) {
        return create(new Target.Shards(Objects.requireNonNull(client, "client")), codec, api);
    }

    private static <T> T create(Target target, ServiceCodec codec, Class<T> api) {
        if (!api.isInterface()) {
            throw new IllegalArgumentException("not an interface: api=" + api.getName());
        }
        ServiceClient service = new ServiceClient(target, codec);
        List<String> problems = new ArrayList<>();
        for (Method method : api.getMethods()) {
            try {
                service.bind(method);
            } catch (IllegalArgumentException | IllegalAccessException e) {
                problems.add("\n  " + method.getName() + ": " + e.getMessage());
            }
        }
        if (!problems.isEmpty()) {
            problems.sort(null);
            throw new IllegalArgumentException(api.getName() + " does not match the service "
                    + codec.schema().service().getFullName() + ":" + String.join("", problems));
        }
        return api.cast(Proxy.newProxyInstance(api.getClassLoader(), new Class<?>[] {api}, service::invoke));
    }

    private void bind(Method method) throws IllegalAccessException {
        Class<?> owner = method.getDeclaringClass();
        if (method.isDefault() && Modifier.isPublic(owner.getModifiers())) {
            handlers.put(method, InvocationHandler::invokeDefault);
        } else if (method.isDefault()) {
            MethodHandle body = MethodHandles.privateLookupIn(owner, MethodHandles.lookup())
                    .unreflectSpecial(method, owner)
                    .asFixedArity();
            handlers.put(
                    method, (proxy, called, arguments) -> body.bindTo(proxy).invokeWithArguments(arguments));
        } else if (!Modifier.isStatic(method.getModifiers()) && !isOfObject(method)) {
            ClientMethod rpc = ClientMethod.of(method, codec.schema());
            handlers.put(method, (proxy, called, arguments) -> call(rpc, arguments));
        }
    }

    private static boolean isOfObject(Method method) {
        return Arrays.stream(Object.class.getMethods())
                .anyMatch(other -> other.getName().equals(method.getName())
                        && Arrays.equals(other.getParameterTypes(), method.getParameterTypes()));
    }

    private @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        InvocationHandler handler = handlers.get(method);
        if (handler != null) {
            return handler.invoke(proxy, method, arguments);
        }
        return switch (method.getName()) {
            case "equals" -> proxy == arguments[0];
            case "hashCode" -> System.identityHashCode(proxy);
            default ->
                "client " + target.clientId() + " of "
                        + codec.schema().service().getFullName();
        };
    }

    private Object call(ClientMethod rpc, Object[] arguments) {
        if (!rpc.isAsync() && IS_COMPLETING.get()) {
            throw new IllegalStateException("a blocking call in a future's callback would deadlock the client: method="
                    + rpc.name() + "; declare it to return a CompletableFuture");
        }
        Message request = (Message) Objects.requireNonNull(arguments[0], "request");
        if (arguments.length > 1 && arguments[1] instanceof SubmitOptions options) {
            return finish(
                    rpc,
                    target.submit(codec.encodeCanonical(rpc.name(), request), options),
                    result -> decode(rpc, result));
        }
        byte[] bytes = codec.encode(rpc.name(), request);
        Duration deadline =
                arguments.length > 1 ? (Duration) Objects.requireNonNull(arguments[1], "deadline or options") : null;
        if (rpc.isQuery()) {
            return finish(rpc, target.query(bytes, deadline), answer -> codec.reply(answer, rpc.response(), null));
        }
        return finish(rpc, target.submit(bytes, deadline), result -> decode(rpc, result));
    }

    private Object decode(ClientMethod rpc, Result result) {
        return rpc.isExecuted()
                ? codec.executed(result, rpc.response())
                : codec.reply(result.reply(), rpc.response(), result);
    }

    /** A blocking call decodes on the caller's thread, so that a rejection has the caller's stack trace. */
    private static <T> Object finish(ClientMethod rpc, CompletableFuture<T> pending, Function<T, Object> decoder) {
        return rpc.isAsync() ? decodeLater(pending, decoder) : decoder.apply(await(pending));
    }

    private static <T> CompletableFuture<Object> decodeLater(
            CompletableFuture<T> pending, Function<T, Object> decoder) {
        CompletableFuture<Object> decoded = pending.newIncompleteFuture(); // keeps its guard against a deadlock
        var unused = pending.whenComplete((value, failure) -> {
            boolean wasCompleting = IS_COMPLETING.get();
            IS_COMPLETING.set(true);
            try {
                if (failure == null) {
                    decoded.complete(decoder.apply(value));
                } else {
                    decoded.completeExceptionally(failure);
                }
            } catch (Throwable e) {
                decoded.completeExceptionally(e);
            } finally {
                IS_COMPLETING.set(wasCompleting);
            }
        });
        return decoded;
    }

    private static <T> T await(CompletableFuture<T> pending) {
        try {
            return pending.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CancellationException("interrupted while waiting for the result: executed=unknown");
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : new CompletionException(e.getCause());
        }
    }
}
