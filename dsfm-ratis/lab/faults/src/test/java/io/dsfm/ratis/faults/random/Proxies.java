package io.dsfm.ratis.faults.random;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Wraps objects whose every method may need to be intercepted, including those that the SPI gains later. */
final class Proxies {

    interface Handler {
        @Nullable
        Object handle(Method method, Object[] arguments) throws Exception;
    }

    private Proxies() {}

    /** The proxy equals only itself, and throws what a reflective call of the handler has thrown. */
    static Object of(List<Class<?>> types, Handler handler) {
        return Proxy.newProxyInstance(
                Proxies.class.getClassLoader(), types.toArray(Class<?>[]::new), (proxy, method, arguments) -> {
                    try {
                        return method.getName().equals("equals")
                                ? (Object) (proxy == arguments[0])
                                : handler.handle(method, arguments == null ? new Object[0] : arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }
}
