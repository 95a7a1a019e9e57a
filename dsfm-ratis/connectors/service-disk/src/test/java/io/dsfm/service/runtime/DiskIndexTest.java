package io.dsfm.service.runtime;

import org.junit.jupiter.api.Tag;

@Tag("slow")
class DiskIndexTest extends IndexModelContract {

    @Override
    protected String engine() {
        return "disk";
    }
}
