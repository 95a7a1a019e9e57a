package io.dsfm.ratis.wire;

import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.InetNameResolver;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import io.netty.util.concurrent.ScheduledFuture;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the JDK's blocking DNS lookups on separate threads, so that an unresponsive name server delays only the
 * connections to that name and never an event loop. IP literals need no lookup.
 *
 * <p>Threading: thread-safe. Concurrent requests for the same name share one lookup.
 *
 * <p>Failure: {@link UnknownHostException} if the lookup fails or times out.
 */
final class NameLookup extends AddressResolverGroup<InetSocketAddress> {

    /** Uses the system resolver. */
    static final NameLookup INSTANCE = new NameLookup(InetAddress::getAllByName, Duration.ofSeconds(5));

    private final Names names;
    private final Duration timeout;
    private final ConcurrentHashMap<String, CompletableFuture<List<InetAddress>>> inFlight = new ConcurrentHashMap<>();
    private final Executor threads = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "name-lookup");
        thread.setDaemon(true);
        return thread;
    });

    /** A blocking lookup. */
    interface Names {
        InetAddress[] find(String host) throws UnknownHostException;
    }

    NameLookup(Names names, Duration timeout) {
        this.names = names;
        this.timeout = timeout;
    }

    @Override
    protected AddressResolver<InetSocketAddress> newResolver(EventExecutor executor) {
        return new Resolver(executor).asAddressResolver();
    }

    private void find(String host, BiConsumer<@Nullable List<InetAddress>, @Nullable Throwable> then) {
        if (NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host)) {
            try {
                then.accept(List.of(InetAddress.getByName(host)), null); // a literal, so no DNS lookup
            } catch (UnknownHostException e) {
                then.accept(null, e);
            }
            return;
        }
        CompletableFuture<List<InetAddress>> lookup =
                inFlight.computeIfAbsent(host, name -> CompletableFuture.supplyAsync(() -> findNow(name), threads));
        lookup.whenComplete((found, failure) -> {
            inFlight.remove(host, lookup); // the next caller starts a new lookup
            then.accept(found, failure instanceof CompletionException ? failure.getCause() : failure);
        });
    }

    private List<InetAddress> findNow(String host) {
        try {
            InetAddress[] found = names.find(host);
            if (found.length == 0) {
                throw new UnknownHostException(host);
            }
            return List.of(found);
        } catch (UnknownHostException e) {
            throw new CompletionException(e);
        }
    }

    private final class Resolver extends InetNameResolver {

        Resolver(EventExecutor executor) {
            super(executor);
        }

        @Override
        protected void doResolve(String host, Promise<InetAddress> promise) {
            find(host, (found, failure) -> settle(promise, found == null ? null : found.get(0), failure));
            scheduleTimeout(host, promise);
        }

        @Override
        protected void doResolveAll(String host, Promise<List<InetAddress>> promise) {
            find(host, (found, failure) -> settle(promise, found, failure));
            scheduleTimeout(host, promise);
        }

        /** Fails the promise on timeout, so that the caller can report it and retry. The lookup keeps running. */
        private void scheduleTimeout(String host, Promise<?> promise) {
            if (promise.isDone()) {
                return;
            }
            Runnable expire = () -> promise.tryFailure(
                    new UnknownHostException(host + ": DNS lookup timed out after " + timeout.toMillis() + " ms"));
            ScheduledFuture<?> timer = executor().schedule(expire, timeout.toNanos(), TimeUnit.NANOSECONDS);
            promise.addListener(done -> timer.cancel(false));
        }

        private <T> void settle(Promise<T> promise, @Nullable T found, @Nullable Throwable failure) {
            if (executor().isShutdown()) {
                return; // no listener can run any more
            }
            if (failure == null) {
                promise.trySuccess(found);
            } else {
                promise.tryFailure(failure);
            }
        }
    }
}
