package io.dsfm.ratis.application.jar.jvm;

import java.security.Provider;
import java.security.Security;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The security providers that one class loader has registered. The JVM's list has a {@link ProviderRouter} in place of each.
 * Providers whose classes all loaders share, such as the JDK's, are in that list themselves.
 *
 * <p>Threading: thread-safe.
 */
public final class SecurityProviders {

    /** The position of a provider that is appended. Other positions count from 1. */
    public static final int LAST = 0;

    static final int NOT_ADDED = -1;

    private record Registration(Provider provider, int position) {}

    private final ClassLoader loader;
    private final Map<String, Registration> registered = new ConcurrentHashMap<>();
    /** The names that this loader has ever registered or removed. */
    private final Set<String> decided = ConcurrentHashMap.newKeySet();
    /** This loader's copies of providers that only other loaders have registered, by class name. */
    private final Map<String, Provider> copies = new ConcurrentHashMap<>();

    private final Set<Thread> copying = ConcurrentHashMap.newKeySet();
    private volatile boolean hasProviderClass;

    SecurityProviders(ClassLoader loader) {
        this.loader = loader;
    }

    /** Like {@link Security#insertProviderAt}. */
    public int insert(Provider provider, int position) {
        if (Registries.of(provider.getClass().getClassLoader()) == null) {
            return Security.insertProviderAt(provider, position);
        }
        String name = provider.getName();
        Registration registration = new Registration(provider, Math.max(LAST, position));
        if (named(name) != null || registered.putIfAbsent(name, registration) != null) {
            return NOT_ADDED;
        }
        decided.add(name);
        int last = ProviderRouter.install(provider, LAST, this);
        return registration.position() == LAST ? last : ProviderRouter.install(provider, position, this);
    }

    /** Like {@link Security#removeProvider}. */
    public void remove(String name) {
        Provider installed = Security.getProvider(name);
        if (installed instanceof ProviderRouter) {
            decided.add(name);
            registered.remove(name);
        } else if (installed != null) { // otherwise this could remove a router that is just being installed
            Security.removeProvider(name);
        }
    }

    /** Like {@link Security#getProvider}. It hides the providers of other loaders, so that the caller registers its own. */
    public @Nullable Provider named(String name) {
        return resolve(Security.getProvider(name));
    }

    /** Like {@link #named}, but also finds a provider that only another loader has registered. */
    public @Nullable Provider namedOrCopied(String name) {
        Provider foreign = !hasDecided(name) && Security.getProvider(name) instanceof ProviderRouter router
                ? router.latestProvider()
                : null;
        return foreign == null ? named(name) : copyOf(foreign);
    }

    /** Translates a part of the JVM's list into the providers that this loader sees. */
    public Provider[] visible(Provider[] installed) {
        Map<String, Provider> byName = new LinkedHashMap<>();
        for (Provider each : installed) {
            Provider own = resolve(each);
            if (own != null) {
                byName.putIfAbsent(own.getName(), own);
            }
        }
        return byName.values().toArray(Provider[]::new);
    }

    private @Nullable Provider resolve(@Nullable Provider installed) {
        return installed instanceof ProviderRouter router ? router.providerOf(this) : installed;
    }

    /** Returns the provider if it was inserted at this position. Every provider is also at {@link #LAST}. */
    @Nullable
    Provider registered(String name, int position) {
        Registration found = registered.get(name);
        return found != null && (position == LAST || position == found.position()) ? found.provider() : null;
    }

    boolean hasDecided(String name) {
        return decided.contains(name);
    }

    /**
     * Returns another loader's provider with this loader's classes, for a variant that relies on another one to register it.
     *
     * @return null for the lookups of the copy's own constructor
     */
    @Nullable
    Provider copyOf(Provider foreign) {
        String className = foreign.getClass().getName();
        if (!copies.containsKey(className) && copying.add(Thread.currentThread())) {
            try {
                Class<?> own = ownClassOf(foreign);
                boolean isShared = own == foreign.getClass();
                copies.putIfAbsent(
                        className,
                        isShared ? foreign : (Provider) own.getConstructor().newInstance());
            } catch (ReflectiveOperationException e) {
                throw new IsolationError(
                        "it uses a security provider that only another instance has registered: class=" + className, e);
            } finally {
                copying.remove(Thread.currentThread());
            }
        }
        return copies.get(className);
    }

    /** Returns this loader's class with the name of the provider's, or else the provider's. */
    private Class<?> ownClassOf(Provider provider) {
        try {
            return loader.loadClass(provider.getClass().getName());
        } catch (ClassNotFoundException e) {
            return provider.getClass();
        }
    }

    /** Notes a class that the loader has defined. */
    public void onDefined(Class<?> type) {
        if (Provider.class.isAssignableFrom(type)) {
            hasProviderClass = true;
        }
    }

    public boolean hasProviderClass() {
        return hasProviderClass;
    }

    /**
     * Checks that no other copy of a provider has bypassed its router, which is possible by reflection.
     *
     * @throws IsolationError if this loader's lookups would yield another loader's classes
     */
    public void requireRouted() {
        for (Provider each : Security.getProviders()) {
            boolean isOfApplication = Registries.of(each.getClass().getClassLoader()) != null;
            if (isOfApplication && ownClassOf(each) != each.getClass()) {
                throw new IsolationError(
                        "another copy has registered a security provider by reflection, instead of calling"
                                + " Security.addProvider: class="
                                + each.getClass().getName(),
                        null);
            }
        }
    }
}
