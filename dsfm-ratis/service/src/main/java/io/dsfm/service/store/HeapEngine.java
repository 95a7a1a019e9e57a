package io.dsfm.service.store;

import java.util.Map;
import java.util.TreeSet;

/** The engine of the {@code heap} variant. It has no settings. */
public final class HeapEngine implements Engine {

    @Override
    public String name() {
        return "heap";
    }

    @Override
    public Store create(Map<String, String> settings) {
        if (!settings.isEmpty()) {
            throw new IllegalArgumentException(
                    "the heap engine has no settings: settings=" + new TreeSet<>(settings.keySet()));
        }
        return new HeapStore();
    }
}
