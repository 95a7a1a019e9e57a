package io.dsfm.service.runtime;

class HeapUpgradeTest extends UpgradeContract {

    @Override
    protected String engine() {
        return "heap";
    }
}
