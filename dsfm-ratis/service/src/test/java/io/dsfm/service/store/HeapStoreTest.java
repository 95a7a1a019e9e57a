package io.dsfm.service.store;

import java.util.Map;

class HeapStoreTest extends StoreContract {

    @Override
    protected Engine engine() {
        return new HeapEngine();
    }

    @Override
    protected Map<String, String> settings() {
        return Map.of();
    }
}
