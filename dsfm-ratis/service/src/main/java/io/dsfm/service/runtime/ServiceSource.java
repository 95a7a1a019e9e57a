package io.dsfm.service.runtime;

import io.dsfm.service.Service;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.VariantSource;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLConnection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Supplies the variants of the classes that are listed in {@code META-INF/dsfm/services}. */
public final class ServiceSource implements VariantSource {

    @Override
    public List<StateMachineProvider> variants(ClassLoader loader) {
        Map<String, ServiceProvider> providers = new LinkedHashMap<>();
        List<String> problems = new ArrayList<>();
        Throwable firstCause = null;
        for (String name : listedNames(loader)) {
            try {
                ServiceProvider.of(load(name, loader)).forEach(provider -> add(provider, providers));
            } catch (IllegalArgumentException e) {
                problems.add(e.getMessage());
                firstCause = firstCause == null ? e : firstCause;
            } catch (LinkageError | TypeNotPresentException e) {
                problems.add("cannot load service " + name + ": " + e
                        + (e.getCause() == null ? "" : ", caused by " + e.getCause())
                        + "; check that the jar contains its dependencies");
                firstCause = firstCause == null ? e : firstCause;
            }
        }
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException(String.join("\n", problems), firstCause);
        }
        return List.copyOf(providers.values());
    }

    @Override
    public List<StateMachineProvider> variantsOf(Class<?> hostedClass) {
        return hostedClass.isAnnotationPresent(Service.class)
                ? List.copyOf(ServiceProvider.of(hostedClass))
                : List.of();
    }

    private static void add(ServiceProvider provider, Map<String, ServiceProvider> providers) {
        ServiceProvider other = providers.putIfAbsent(provider.application() + "/" + provider.variant(), provider);
        if (other != null && other.hostedClass() != provider.hostedClass()) {
            throw new IllegalArgumentException("two services have the same application and implementation: "
                    + other.hostedClass().getName() + " and "
                    + provider.hostedClass().getName() + "; remove one from " + ServiceList.PATH
                    + ", or set @Service(implementation)");
        }
    }

    private static Set<String> listedNames(ClassLoader loader) {
        Set<String> names = new LinkedHashSet<>();
        try {
            for (URL url : Collections.list(loader.getResources(ServiceList.PATH))) {
                URLConnection connection = url.openConnection();
                // The JDK's cache would keep a jar open, and return its old content after the file is replaced.
                connection.setUseCaches(false);
                try (InputStream in = connection.getInputStream()) {
                    names.addAll(ServiceList.parse(in.readAllBytes()));
                }
            }
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot read " + ServiceList.PATH + ": " + e, e);
        }
        return names;
    }

    /** Also finds a nested class by the name that it has in source code. */
    private static Class<?> load(String listed, ClassLoader loader) {
        String name = listed;
        while (true) {
            try {
                return Class.forName(name, false, loader);
            } catch (ClassNotFoundException e) {
                int dot = name.lastIndexOf('.');
                if (dot < 0) {
                    throw new IllegalArgumentException(
                            ServiceList.PATH + " lists a class that does not exist: class='" + listed
                                    + "', accepted: one fully qualified name per line, such as com.example.Ledger",
                            e);
                }
                name = name.substring(0, dot) + "$" + name.substring(dot + 1);
            }
        }
    }
}
