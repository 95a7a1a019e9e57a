package io.dsfm.service.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.service.runtime.ServiceProvider;
import io.dsfm.service.testkit.CallGenerator.Choice;
import io.dsfm.service.testkit.CallGenerator.Settings;
import io.dsfm.service.testkit.workflows.Clinic;
import io.dsfm.service.testkit.workflows.Depot;
import io.dsfm.service.testkit.workflows.Pages;
import io.dsfm.service.testkit.workflows.Payments;
import io.dsfm.service.testkit.workflows.Sales;
import io.dsfm.service.testkit.workflows.TextAuthorized;
import io.dsfm.service.testkit.workflows.TextCaptureRequest;
import io.dsfm.service.testkit.workflows.Tracker;
import io.dsfm.service.wire.GeneratedTypes;
import io.dsfm.statemachine.internal.CallSource;
import io.dsfm.statemachine.testkit.InputSource;
import io.dsfm.statemachine.testkit.SeededRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Methods that need values from earlier calls succeed without examples. */
class CallGeneratorTest {

    private static final int CALLS = 2_000;
    /** Well below the usual counts, so that a change in the random sequence does not fail the test. */
    private static final long SUCCESSES_MIN = 5;

    static List<Class<?>> workflows() {
        return List.of(
                Payments.LongIds.class,
                Payments.TextIds.class,
                Payments.ByteIds.class,
                Payments.NestedIds.class,
                Payments.Renamed.class,
                Depot.class,
                Pages.class,
                Sales.class,
                Tracker.class,
                Clinic.class);
    }

    private static ServiceProvider provider(Class<?> service) {
        return ServiceProvider.of(service).get(0);
    }

    private static void assertAllSucceed(Map<String, Long> successes, long least) {
        assertThat(successes)
                .isNotEmpty()
                .allSatisfy((method, calls) -> assertThat(calls).as(method).isGreaterThanOrEqualTo(least));
    }

    /** The generator is the same as with late replies, so two of the services are enough here. */
    @ParameterizedTest
    @ValueSource(classes = {Payments.LongIds.class, Depot.class})
    void reachesEveryMethodInTheKitsRun(Class<?> service) {
        Workload workload =
                Workload.generate(provider(service), new Workload.Plan(1, CALLS, Settings.DEFAULT, List.of()));

        assertAllSucceed(workload.successes(), SUCCESSES_MIN);
    }

    @ParameterizedTest
    @MethodSource("workflows")
    void reachesEveryMethodFromTheSchemaWithLateReplies(Class<?> service) {
        ServiceProvider provider = provider(service);

        assertAllSucceed(DelayedReplies.run(provider, ServiceCalls.of(provider.schema(), 2), CALLS), SUCCESSES_MIN);
    }

    @Test
    void callsAsTheOwnerOfAnId() {
        ServiceTestKit kit = ServiceTestKit.of(Payments.TextIds.class);
        for (int i = 0; i < 30; i++) {
            kit.caller("merchant-" + i);
        }
        CallSource source = kit.plan().calls(1).orElseThrow();

        assertAllSucceed(DelayedReplies.run(provider(Payments.TextIds.class), source, CALLS), 50);
    }

    @Test
    void combinesIssuedIdsWithBoundaryValues() {
        CallGenerator generator = new CallGenerator(
                provider(Payments.TextIds.class).model().service(), Settings.DEFAULT, new SeededRandom(1));
        List<TextCaptureRequest> captures = new ArrayList<>();
        for (int i = 0; i < CALLS; i++) {
            Choice call = generator.nextCommand(InputSource.START_NANOS);
            if (call.method().getName().equals("Authorize")) {
                generator.onSuccess(
                        call,
                        TextAuthorized.newBuilder().setPaymentId("issued-" + i).build(),
                        List.of());
            } else if (call.method().getName().equals("Capture")) {
                captures.add(GeneratedTypes.parse(
                        TextCaptureRequest.getDefaultInstance(), call.request().toByteArray()));
            }
        }

        assertThat(captures)
                .filteredOn(capture -> capture.getPaymentId().startsWith("issued-"))
                .anyMatch(capture -> capture.getAmount() < 0)
                .anyMatch(capture -> capture.getAmount() > Integer.MAX_VALUE);
    }

    @Test
    void keepsTheShareOfAWeightedMethodWhileOthersFail() {
        Settings settings = new Settings(Map.of("Authorize", 3), List.of(), List.of());
        CallGenerator generator =
                new CallGenerator(provider(Payments.TextIds.class).model().service(), settings, new SeededRandom(1));

        assertThat(Stream.generate(() -> generator.nextCommand(InputSource.START_NANOS))
                        .limit(1_000))
                .filteredOn(call -> call.method().getName().equals("Authorize"))
                .hasSizeBetween(450, 550);
    }

    @Test
    void dependsOnlyOnTheSeedAndTheReplies() {
        assertThat(commands(1)).isEqualTo(commands(1)).isNotEqualTo(commands(2));
    }

    private static List<String> commands(long seed) {
        InputSource source = Workload.generate(
                        provider(Clinic.class), new Workload.Plan(seed, 300, Settings.DEFAULT, List.of()))
                .commands();
        SeededRandom random = new SeededRandom(0);
        return Stream.generate(() -> HexFormat.of().formatHex(source.next(random)))
                .limit(300)
                .toList();
    }
}
