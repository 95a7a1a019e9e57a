package io.dsfm.ratis.application.jar.jvm;

import java.lang.management.ManagementFactory;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import javax.management.MBeanServer;
import javax.management.MalformedObjectNameException;
import javax.management.ObjectInstance;
import javax.management.ObjectName;
import org.jspecify.annotations.Nullable;

/**
 * Translates one class loader's names for the platform's MBean server. The first loader to register a name gets it. Any other
 * loader's MBean gets the extra key {@value #KEY}, and that loader still finds it under the plain name.
 *
 * <p>Copies of one build do not see each other's MBeans. Another build does, so that it can replace its predecessor's.
 *
 * <p>Threading: thread-safe. It holds no lock, because the server calls the application.
 */
final class MBeanNames implements InvocationHandler {

    private static final String KEY = "dsfm-copy";
    private static final Set<String> REGISTERING = Set.of("registerMBean", "createMBean");
    private static final Set<String> QUERYING = Set.of("queryNames", "queryMBeans");
    private static final String UNREGISTERING = "unregisterMBean";

    private static final Map<ObjectName, MBeanNames> OWNERS = new ConcurrentHashMap<>();
    private static final AtomicInteger VIEWS = new AtomicInteger();

    private final MBeanServer server = ManagementFactory.getPlatformMBeanServer();
    private final int number = VIEWS.incrementAndGet();
    private final Object family;

    private MBeanNames(Object family) {
        this.family = family;
    }

    static MBeanServer newView(Object family) {
        Class<?>[] types = {MBeanServer.class};
        return (MBeanServer) Proxy.newProxyInstance(MBeanNames.class.getClassLoader(), types, new MBeanNames(family));
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] given) throws Throwable {
        Object[] arguments = given == null ? new Object[0] : given;
        if (method.getName().equals("equals")) {
            return proxy == arguments[0];
        }
        boolean isRegistering = REGISTERING.contains(method.getName());
        ObjectName subject = null; // the first name among the arguments
        for (int i = 0; i < arguments.length && subject == null; i++) {
            if (arguments[i] instanceof ObjectName name && !name.isPattern()) {
                subject = actualName(name, isRegistering);
                arguments[i] = subject;
            }
        }
        try {
            Object result = method.invoke(server, arguments);
            if (subject != null && method.getName().equals(UNREGISTERING)) {
                OWNERS.remove(subject);
            }
            return QUERYING.contains(method.getName()) ? visible((Set<?>) result) : result;
        } catch (InvocationTargetException e) {
            if (subject != null && isRegistering && !server.isRegistered(subject)) {
                OWNERS.remove(subject, this);
            }
            throw e.getCause();
        }
    }

    /** Filters the names or instances that a query has found. */
    private Set<?> visible(Set<?> found) {
        return found.stream()
                .filter(each -> isVisible(
                        each instanceof ObjectInstance instance ? instance.getObjectName() : (ObjectName) each))
                .collect(Collectors.toSet());
    }

    private boolean isVisible(ObjectName actual) {
        String copy = actual.getKeyProperty(KEY);
        if (copy != null) {
            return copy.equals(Integer.toString(number));
        }
        MBeanNames owner = OWNERS.get(actual);
        return owner == null || owner.number == number || !owner.family.equals(family);
    }

    private ObjectName actualName(ObjectName name, boolean isRegistering) throws MalformedObjectNameException {
        if (name.getKeyProperty(KEY) != null) {
            return name;
        }
        ObjectName ofCopy = new ObjectName(name + "," + KEY + "=" + number);
        if (server.isRegistered(ofCopy)) {
            return ofCopy;
        }
        // Read before the owner, since a name is claimed before it is registered, and released afterwards.
        boolean exists = server.isRegistered(name);
        MBeanNames owner = isRegistering ? OWNERS.putIfAbsent(name, this) : OWNERS.get(name);
        if (owner == null) {
            // A sibling may register a free name at any moment, which this loader must not see.
            return isRegistering || exists ? name : ofCopy;
        }
        boolean isVisible = owner.number == number || (!isRegistering && !owner.family.equals(family));
        return isVisible ? name : ofCopy;
    }
}
