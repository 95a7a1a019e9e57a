package io.dsfm.ratis.application.jar.jvm;

import java.lang.management.ManagementFactory;
import java.security.NoSuchAlgorithmException;
import java.security.NoSuchProviderException;
import java.security.Provider;
import java.security.Security;
import java.util.ArrayList;
import java.util.Map;
import java.util.Objects;
import javax.crypto.Cipher;
import javax.crypto.NoSuchPaddingException;
import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the methods of the same names in {@link Security}, {@link Cipher}, {@link ManagementFactory} and {@link MBeanServerFactory}.
 * Every loader defines this class again, so that it finds that loader's {@link Registries}. It may use only public members.
 *
 * <p>Threading: thread-safe.
 */
public final class RegistryCalls {

    private static final Registries OWN = Objects.requireNonNull(Registries.of(RegistryCalls.class.getClassLoader()));

    private RegistryCalls() {}

    public static int addProvider(Provider provider) {
        return insertProviderAt(provider, SecurityProviders.LAST);
    }

    public static int insertProviderAt(Provider provider, int position) {
        return OWN.providers().insert(provider, position);
    }

    public static void removeProvider(String name) {
        OWN.providers().remove(name);
    }

    public static @Nullable Provider getProvider(String name) {
        return OWN.providers().namedOrCopied(name);
    }

    /** Replaces {@code getProvider} in a class that registers one, so that each copy runs all of its setup. */
    public static @Nullable Provider getOwnProvider(String name) {
        return OWN.providers().named(name);
    }

    public static Provider[] getProviders() {
        return OWN.providers().visible(Security.getProviders());
    }

    public static Provider @Nullable [] getProviders(String filter) {
        return visibleOrNull(Security.getProviders(filter));
    }

    public static Provider @Nullable [] getProviders(Map<String, String> filter) {
        return visibleOrNull(Security.getProviders(filter));
    }

    private static Provider @Nullable [] visibleOrNull(Provider @Nullable [] matching) {
        Provider[] visible =
                matching == null ? new Provider[0] : OWN.providers().visible(matching);
        return visible.length == 0 ? null : visible;
    }

    /** Unlike other engines, a cipher keeps the provider that it has found by name, and Oracle's JDK requires it to be signed. */
    @SuppressWarnings("InsecureCryptoUsage") // the application chooses the transformation
    public static Cipher getInstance(String transformation, @Nullable String provider)
            throws NoSuchAlgorithmException, NoSuchProviderException, NoSuchPaddingException {
        Provider own = provider == null ? null : getProvider(provider);
        return own == null ? Cipher.getInstance(transformation, provider) : Cipher.getInstance(transformation, own);
    }

    public static MBeanServer getPlatformMBeanServer() {
        return OWN.mbeans();
    }

    @SuppressWarnings("NonApiType") // the JDK's signature
    public static ArrayList<MBeanServer> findMBeanServer(@Nullable String agentId) {
        MBeanServer platform = ManagementFactory.getPlatformMBeanServer();
        ArrayList<MBeanServer> found = MBeanServerFactory.findMBeanServer(agentId);
        found.replaceAll(server -> server.equals(platform) ? OWN.mbeans() : server);
        return found;
    }
}
