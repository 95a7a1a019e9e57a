package io.dsfm.service.runtime;

class HeapLongQueryTest extends LongQueryContract {

    @Override
    protected String engine() {
        return "heap";
    }
}
