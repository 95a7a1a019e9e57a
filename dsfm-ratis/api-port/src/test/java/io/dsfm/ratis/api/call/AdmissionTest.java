package io.dsfm.ratis.api.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

final class AdmissionTest {

    private final Admission admission = new Admission(2, 100);

    @Test
    void aPermitIsReturnedOnlyOnce() {
        Admission.Permit first = admission.tryAdmit();
        assertThat(admission.tryAdmit()).isNotNull();
        assertThat(admission.tryAdmit()).isNull();

        first.close();
        first.close();

        assertThat(admission.tryAdmit()).isNotNull();
        assertThat(admission.tryAdmit()).isNull();
    }

    @Test
    void aBulkCallerDoesNotLockOutASmallOne() throws Refusal {
        Admission port = new Admission(32, 320);
        for (int i = 0; i < 32; i++) {
            assertThat(port.admit("bulk", 10).isLight()).isFalse();
        }

        assertThrows(Refusal.class, () -> port.admit("bulk", 0));
        assertThat(port.admit("small", 10).isLight()).isTrue();
        assertThat(port.admit("small", 10).isLight()).isTrue();
        assertThrows(Refusal.class, () -> port.admit("third", 0));
    }

    @Test
    void callsShareOneBudgetOfBytes() {
        Admission.Permit first = admission.tryAdmit();
        Admission.Permit second = admission.tryAdmit();
        assertThat(first.tryReserve(60)).isTrue();
        assertThat(second.tryReserve(41)).isFalse();
        assertThat(assertThrows(Refusal.class, () -> second.reserve(100))
                        .answer()
                        .isTooLarge())
                .isFalse();
        assertThat(assertThrows(Refusal.class, () -> first.reserve(41)).answer().isTooLarge())
                .isTrue();
        assertThat(second.tryReserve(40)).isTrue();

        first.close();

        assertThat(first.tryReserve(1)).isFalse();
        assertThat(admission.bytes()).isEqualTo(40);
    }
}
