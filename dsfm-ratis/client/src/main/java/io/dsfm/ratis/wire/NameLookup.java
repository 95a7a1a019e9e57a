package io.dsfm.ratis.wire;

import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.InetNameResolver;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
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
import java.util.concurrent.TimeoutException;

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

    private CompletableFuture<List<InetAddress>> find(String host) {
        if (NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host)) {
            return CompletableFuture.supplyAsync(() -> findNow(InetAddress::getAllByName, host), Runnable::run);
        }
        var lookup = inFlight.computeIfAbsent(
                host, name -> CompletableFuture.supplyAsync(() -> findNow(names, name), threads));
        // A copy, because a stage that has timed out would skip its action.
        return lookup.whenComplete((found, failure) -> inFlight.remove(host, lookup))
                .copy();
    }

    private static List<InetAddress> findNow(Names names, String host) {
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
            settle(host, promise, find(host).thenApply(found -> found.get(0)));
        }

        @Override
        protected void doResolveAll(String host, Promise<List<InetAddress>> promise) {
            settle(host, promise, find(host));
        }

        /** Fails the promise on timeout, so that the caller can report it and retry. The lookup keeps running. */
        private <T> void settle(String host, Promise<T> promise, CompletableFuture<T> lookup) {
            lookup.orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS).whenComplete((found, failure) -> {
                if (executor().isShutdown()) {
                    return; // no listener can run any more
                }
                if (failure == null) {
                    promise.trySuccess(found);
                } else if (failure instanceof TimeoutException) {
                    promise.tryFailure(new UnknownHostException(
                            host + ": DNS lookup timed out after " + timeout.toMillis() + " ms"));
                } else {
                    promise.tryFailure(failure.getCause());
                }
            });
        }
    }
}
