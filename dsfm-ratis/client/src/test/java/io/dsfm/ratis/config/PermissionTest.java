package io.dsfm.ratis.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which names a permission is for. */
final class PermissionTest {

    @ParameterizedTest
    @CsvSource({
        "feeder.example.org, feeder.example.org, true",
        "Feeder.Example.org, feeder.example.ORG, true",
        "feeder.example.org, feeder.example.org.evil.org, false",
        "feeder.example.org, xfeeder.example.org, false",
        "*.example.org, a.example.org, true",
        "*.example.org, a.b.example.org, true",
        "*.example.org, example.org, false",
        "*.example.org, a.example.org.evil.org, false",
        "*.example.org, aXexampleXorg, false",
        "feeder-*, feeder-17, true",
        "feeder-*, feeder-, true",
        "a*b*c, aXbXbXc, true",
        "a*b*c, aXcXb, false",
        "a**c, abc, true",
        "spiffe://example.org/feeder, spiffe://example.org/feeder, true",
        "spiffe://example.org/feeder, spiffe://example.org/Feeder, false",
        "spiffe://example.org/*, spiffe://example.org/ns/feeder, true",
        "spiffe://example.org/*, spiffe://example.org.evil.org/feeder, false",
        "*, feeder, true",
        "*, spiffe://example.org/feeder, true",
        // a pattern for hosts is none for URIs, and the other way round
        "*.example.org, spiffe://evil.org/a.example.org, false",
        "*feeder, spiffe://evil.org/feeder, false",
        "*:*, feeder, false",
    })
    void isForNames(String pattern, String name, boolean isFor) {
        Set<Right> rights = Permission.of(name, List.of(new Permission(pattern, Set.of(Right.QUERY))));

        assertThat(rights).isEqualTo(isFor ? Set.of(Right.QUERY) : Set.of());
    }

    @Test
    void severalForOneNameAddUp() {
        List<Permission> permissions = List.of(
                new Permission("*", Set.of(Right.QUERY)),
                new Permission("feeder", Set.of(Right.SUBMIT)),
                new Permission("other", Set.of(Right.ADMINISTER)));

        assertThat(Permission.of("feeder", permissions)).isEqualTo(EnumSet.of(Right.SUBMIT, Right.QUERY));
    }

    /** Names come from strangers, and patterns with many stars would take other ways of matching for ever. */
    @Test
    void aPatternWithManyStarsIsMatchedInTime() {
        Permission permission = new Permission("*a".repeat(100) + "b", Set.of(Right.QUERY));

        org.junit.jupiter.api.Assertions.assertTimeoutPreemptively(
                Duration.ofSeconds(5),
                () -> assertThat(Permission.of("a".repeat(255), List.of(permission)))
                        .isEmpty());
    }

    /** Programs have passed such sets since before the right existed. */
    @Test
    void aSetOfAllRightsDoesNotGrantDelegate() {
        Set<Right> all = EnumSet.allOf(Right.class);
        Set<Right> others = EnumSet.complementOf(EnumSet.of(Right.DELEGATE));

        assertThat(new Permission("ops", all).may()).isEqualTo(others);
        assertThat(new Permission("ops", all, List.of("Cancel")))
                .isEqualTo(new Permission("ops", others, List.of("Cancel")));
        assertThatThrownBy(() -> new Permission("gateway", all, List.of("*.trading")))
                .hasMessageContaining("use Permission.delegate");
    }

    @Test
    void refusesOneThatAllowsNothing() {
        assertThatThrownBy(() -> new Permission("feeder", Set.of())).hasMessageContaining("name=feeder, may=[]");
    }
}
