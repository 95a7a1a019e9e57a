package io.dsfm.service.runtime;

class DiskIndexTest extends IndexModelContract {

    @Override
    protected String engine() {
        return "disk";
    }
}
