package io.dsfm.ratis.application.jar.jvm;

import java.security.Provider;
import java.security.Security;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Stands for an application's security provider in the JVM's list, and passes each lookup to the caller's copy of it. So it also
 * routes the lookups that the JDK makes for the application.
 *
 * <p>The router with the provider's name is at the end of the list. A provider that is inserted at a position gets another router
 * there. A router is never moved or removed, because another instance's lookup could miss it meanwhile.
 *
 * <p>Threading: thread-safe.
 */
@SuppressWarnings({"serial", "UnsynchronizedOverridesSynchronized"}) // never serialized, and has no services of its own
final class ProviderRouter extends Provider {

    private static final String DEFAULT_GENERATOR = "SecureRandom.DEFAULT";

    private final String providerName;
    private final int position;
    /** The latest to register the provider. It serves callers that have no copy of it, such as the node's TLS. */
    private volatile SecurityProviders latest;

    private ProviderRouter(String name, Provider provider, int position, SecurityProviders owner) {
        super(name, provider.getVersionStr(), provider.getInfo());
        this.providerName = provider.getName();
        this.position = position;
        this.latest = owner;
        // The JDK takes the first generator that was put as the default, and the provider does not reveal its own
        // order.
        Object generator = provider.get(DEFAULT_GENERATOR);
        if (generator != null) {
            put(DEFAULT_GENERATOR, generator);
        }
        putAll(provider); // the JDK reads algorithm names, OIDs and attributes from the properties
    }

    /**
     * Makes sure that the provider has a router at a position.
     *
     * @return the router's actual position, or {@link SecurityProviders#NOT_ADDED} if another provider has its name
     */
    static synchronized int install(Provider provider, int position, SecurityProviders owner) {
        String name = provider.getName() + (position == SecurityProviders.LAST ? "" : "@" + position);
        Provider[] installed = Security.getProviders();
        for (int i = 0; i < installed.length; i++) {
            if (installed[i] instanceof ProviderRouter router
                    && router.getName().equals(name)) {
                router.latest = owner;
                return i + 1;
            }
        }
        return Security.insertProviderAt(new ProviderRouter(name, provider, position, owner), position);
    }

    /** Returns the provider that a loader has registered for this router, or null. */
    @Nullable
    Provider providerOf(SecurityProviders owner) {
        return owner.registered(providerName, position);
    }

    @Nullable
    Provider latestProvider() {
        return providerOf(latest);
    }

    @Override
    public @Nullable Service getService(String type, String algorithm) {
        SecurityProviders caller = caller();
        if (caller.hasDecided(providerName)) {
            return serviceOf(providerOf(caller), type, algorithm);
        }
        Provider foreign = latestProvider();
        boolean isSupplied = serviceOf(foreign, type, algorithm) != null;
        return foreign != null && isSupplied ? serviceOf(caller.copyOf(foreign), type, algorithm) : null;
    }

    @Override
    public Set<Service> getServices() {
        Provider own = providerOf(caller());
        return own == null ? Set.of() : own.getServices();
    }

    private SecurityProviders caller() {
        Registries caller = Registries.ofCaller();
        return caller == null ? latest : caller.providers();
    }

    private static @Nullable Service serviceOf(@Nullable Provider provider, String type, String algorithm) {
        return provider == null ? null : provider.getService(type, algorithm);
    }
}
