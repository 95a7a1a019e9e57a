package io.dsfm.service.runtime;

class HeapIndexTest extends IndexModelContract {

    @Override
    protected String engine() {
        return "heap";
    }
}
