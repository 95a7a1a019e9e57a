package io.dsfm.service.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.dsfm.service.Keys;
import io.dsfm.service.fixture.Account;
import io.dsfm.service.fixture.Ledger;
import io.dsfm.statemachine.testkit.StateMachineTestKit;
import io.dsfm.statemachine.testkit.TestKitFailure;
import io.dsfm.statemachine.testkit.TestKitFailure.Check;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ServiceTestKitTest {

    private static ServiceTestKit quick(Class<?> service) {
        return ServiceTestKit.of(service).count(200).configure(StateMachineTestKit::inThisProcessOnly);
    }

    private static TestKitFailure failure(ServiceTestKit kit) {
        TestKitFailure failure = catchThrowableOfType(TestKitFailure.class, kit::run);
        assertThat(failure).isNotNull();
        return failure;
    }

    @Test
    @Tag("slow")
    @Tag("extended")
    void reachesEveryMethodOfTheLedgerWithoutHelp() {
        ServiceTestReport report = ServiceTestKit.of(Ledger.class).run();

        assertThat(report.successes())
                .hasSize(6)
                .allSatisfy((method, calls) -> assertThat(calls).as(method).isGreaterThan(10));
        assertThat(report.checks().timerFirings()).isPositive();
        assertThat(report.checks().restores()).isPositive();
        assertThat(report.checks().reverts()).isPositive();
        assertThat(report.checks().notes()).isEmpty();
    }

    @Test
    void acceptsConstantsLoggersMemoizedFieldsAndTheContext() {
        assertThat(quick(Desks.Innocent.class).run().neverSucceeded()).isEmpty();
    }

    @Test
    void reportsMethodsThatNeedAnExample() {
        assertThat(quick(Desks.Picky.class).run().neverSucceeded()).containsExactly("Place", "Find");
        assertThat(quick(Desks.Picky.class).weight("Find", 0).run().neverSucceeded())
                .containsExactly("Place");
        assertThat(quick(Desks.Picky.class)
                        .example("Place", "{\"symbol\": \"ACME\"}")
                        .run()
                        .neverSucceeded())
                .isEmpty();
    }

    @Test
    void namesTheFieldThatHoldsState() {
        Map.of(
                        Desks.Counting.class, "field io.dsfm.service.testkit.Desks$Counting.placed changed",
                        Desks.Caching.class, "Desks$Caching.cache changed\n  call: Find {",
                        Desks.Nesting.class, "Desks$Nesting.histories changed",
                        Desks.Seeded.class, "Desks$Seeded.random changed",
                        Desks.Measuring.class, "static field io.dsfm.service.testkit.Desks$Metrics.CALLS changed")
                .forEach((service, message) ->
                        assertThatThrownBy(quick(service)::run).hasMessageContaining(message));
    }

    @Test
    void checksAnAllowedFieldByItsEffects() {
        assertThat(quick(Desks.Measuring.class)
                        .allow(Desks.Metrics.class.getName())
                        .run()
                        .neverSucceeded())
                .isEmpty();
        assertThat(failure(quick(Desks.Counting.class).allow(Desks.Counting.class.getName()))
                        .check())
                .isIn(Check.SNAPSHOT, Check.REVERT);
    }

    @Test
    void scansTheHandlers() {
        Map.of(
                        Desks.Clocked.class,
                        Check.CLOCK,
                        Desks.Gambling.class,
                        Check.RANDOM,
                        Desks.Hashing.class,
                        Check.HASH_ORDER)
                .forEach((service, check) -> {
                    TestKitFailure failure = failure(quick(service));
                    assertThat(failure.check()).isEqualTo(check);
                    assertThat(failure).hasMessageContaining(service.getName() + ".id");
                });
    }

    @Test
    void shrinksAHandlersExceptionAndShowsItAsJson() {
        TestKitFailure failure = failure(quick(Desks.Dividing.class));

        assertThat(failure).hasCauseInstanceOf(ArithmeticException.class).hasMessageContaining("\n    Place {");
        assertThat(failure.recording().size()).isEqualTo(1);
        assertThat(failure(quick(Desks.Dividing.class).replay(failure.recording()))
                        .check())
                .isEqualTo(Check.EXCEPTION);
    }

    @Test
    void showsTheCommandsThatAQueryNeedsToFail() {
        assertThat(failure(quick(Desks.FailingQuery.class)))
                .hasCauseInstanceOf(IndexOutOfBoundsException.class)
                .hasMessageContaining("\n    Place {")
                .hasMessageContaining("'Find {");
    }

    @Test
    void shrinksAViolatedInvariant() {
        TestKitFailure failure = failure(quick(Ledger.class)
                .invariant(
                        "at most two accounts",
                        state -> state.table("accounts", Keys.LONG, Account.getDefaultInstance())
                                        .size()
                                <= 2));

        assertThat(failure.check()).isEqualTo(Check.INVARIANT);
        assertThat(failure).hasMessageContaining("'at most two accounts'");
        assertThat(failure.recording().size()).isEqualTo(3);
    }

    @Test
    void comparesTwoImplementations() {
        assertThat(failure(quick(Desks.Plain.class).beside(Desks.Disagreeing.class)))
                .hasMessageContaining("b-heap: reply {\"id\": ");
    }

    @Test
    @Tag("slow")
    void runsAnUnlistedServiceInChildJvms() {
        assertThat(failure(ServiceTestKit.of(Desks.Localized.class).count(10)).check())
                .isEqualTo(Check.LOCALE);
    }
}
