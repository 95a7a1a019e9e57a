package io.dsfm.service.runtime;

import io.dsfm.service.store.HeapEngine;

/** {@link ServiceProvider#of} would also load the disk engine, whose RocksDB is not on this module's class path. */
public final class HeapVariant {

    private HeapVariant() {}

    public static ServiceProvider of(Class<?> service) {
        return new ServiceProvider(Definition.of(service), new HeapEngine());
    }
}
