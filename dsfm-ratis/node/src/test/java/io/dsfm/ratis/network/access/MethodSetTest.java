package io.dsfm.ratis.network.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

final class MethodSetTest {

    @Test
    void theActiveVersionDecidesWhatAMethodIsAndOtherVersionsAddTheirOwn() {
        MethodSet active = new MethodSet(Set.of("Open", "Get"), Set.of("Get"));
        MethodSet next = new MethodSet(Set.of("Open", "Get", "List", "Close"), Set.of("Open", "List"));

        assertThat(active.plus(next)).isEqualTo(new MethodSet(next.names(), Set.of("Get", "List")));
    }

    @Test
    void aSchemaOfAnotherFormatHasNoMethods() {
        for (byte[] schema : new byte[][] {{}, {2}, {1}, {1, 0, 0, 0, 1, -1, -1, -1, -1}}) {
            assertThat(MethodSet.of(schema)).isEqualTo(MethodSet.EMPTY);
        }
    }
}
