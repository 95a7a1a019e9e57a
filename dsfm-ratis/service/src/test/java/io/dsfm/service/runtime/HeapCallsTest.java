package io.dsfm.service.runtime;

class HeapCallsTest extends CallsContract {

    @Override
    protected String engine() {
        return "heap";
    }

    @Override
    protected int seeds() {
        return Integer.getInteger("seeds", 60);
    }
}
