package io.dsfm.service.runtime;

class HeapTableTest extends TableContract {

    @Override
    protected String engine() {
        return "heap";
    }
}
