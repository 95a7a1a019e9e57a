package io.dsfm.service.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.dsfm.service.Code;
import io.dsfm.service.Keys;
import io.dsfm.service.Rejection;
import io.dsfm.service.Services;
import io.dsfm.service.fixture.Account;
import io.dsfm.service.fixture.Ledger;
import io.dsfm.service.runtime.ServiceProvider;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Reply;
import io.dsfm.statemachine.internal.CallSource;
import io.dsfm.statemachine.internal.CallSource.Call;
import io.dsfm.statemachine.internal.CheckPlan;
import io.dsfm.statemachine.testkit.InputSource;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What {@code dsfm check} gets from a kit, or from a schema alone. */
class ServiceCallSourceTest {

    private static final byte[] SCHEMA = Services.variant(Ledger.class, "heap").schema();
    private static final byte[] GARBAGE = {-1, -1, -1};

    private static List<Call> calls(CallSource source, int count) {
        return Stream.generate(() -> source.next(InputSource.START_NANOS))
                .limit(count)
                .toList();
    }

    private static String method(Call call) {
        return Envelope.decode(ByteBuffer.wrap(call.bytes())).name();
    }

    private static byte[] rejection(Code code) {
        return Reply.rejected("Open", new Rejection(code, "no")).encode();
    }

    private static void execute(ServiceDriver driver, String method, String json) {
        var rpc = driver.provider().model().requireMethod(method);
        driver.call(rpc, Calls.encode(driver.provider(), rpc, json), 1, "");
    }

    @Test
    void startsWithTheExamplesAndThenFollowsWeightsAndCallers() {
        CheckPlan plan = ServiceTestKit.of(Ledger.class)
                .example("Open", "{}")
                .caller("ann")
                .example("GetAccount", "{\"id\": 1}")
                .caller("bob")
                .weight("Hold", 0)
                .weight("Transfer", 8)
                .plan();
        CallSource source = plan.calls(1).orElseThrow();

        assertThat(source.orderedCalls()).isEqualTo(2);
        assertThat(calls(source, 2))
                .extracting(call -> method(call) + " " + call.isQuery() + " " + call.caller())
                .containsExactly("Open false ", "GetAccount true ann");
        List<Call> calls = calls(source, 900);
        assertThat(calls).extracting(Call::caller).containsOnly("ann", "bob");
        assertThat(calls).extracting(Call::clientId).containsOnly(1L, 2L, 3L, 4L, 5L, 6L);
        assertThat(calls).filteredOn(Call::isQuery).hasSizeBetween(250, 350);
        assertThat(calls).filteredOn(call -> method(call).equals("Transfer")).hasSizeBetween(430, 530);
        assertThat(calls).noneMatch(call -> method(call).equals("Hold"));
    }

    @Test
    void callsWhicheverKindOfMethodIsLeft() {
        ServiceTestKit kit = ServiceTestKit.of(Desks.Plain.class);

        assertThat(calls(kit.weight("Find", 0).plan().calls(1).orElseThrow(), 20))
                .noneMatch(Call::isQuery);
        CallSource empty = kit.weight("Place", 0).plan().calls(1).orElseThrow();
        assertThatThrownBy(() -> calls(empty, 1)).hasMessageContaining("no method to call");
        assertThat(calls(kit.weight("Find", 1).plan().calls(1).orElseThrow(), 20))
                .allMatch(Call::isQuery);
    }

    @Test
    void plansEveryInvariantAndExemption() {
        CheckPlan plan = ServiceTestKit.of(Ledger.class)
                .invariant(
                        "no accounts",
                        state -> state.table("accounts", Keys.LONG, Account.getDefaultInstance())
                                        .size()
                                == 0)
                .allow("a.")
                .configure(kit -> kit.invariant("configured", machine -> true).allow("b."))
                .plan();

        assertThat(plan.provider().variant()).isEqualTo("heap");
        assertThat(plan.invariants().keySet()).containsExactly("no accounts", "configured");
        assertThat(plan.allowed()).containsExactly("a.", "b.");
        assertThat(plan.rejections().orElseThrow().test(rejection(Code.NOT_FOUND)))
                .isTrue();
        try (ServiceDriver driver = new ServiceDriver((ServiceProvider) plan.provider())) {
            assertThat(plan.invariants().get("no accounts")).accepts(driver.machine());
            execute(driver, "Open", "{}");
            assertThat(plan.invariants().get("no accounts")).rejects(driver.machine());
        }
    }

    @Test
    void watchesTheFieldsThatAreNotAllowed() {
        ServiceTestKit kit = ServiceTestKit.of(Desks.Counting.class);
        CheckPlan plan = kit.plan();
        try (ServiceDriver driver = new ServiceDriver((ServiceProvider) plan.provider())) {
            Supplier<Optional<String>> strict = plan.watchFields(driver.machine());
            Supplier<Optional<String>> lenient =
                    kit.allow(Desks.Counting.class.getName()).plan().watchFields(driver.machine());
            assertThat(strict.get()).isEmpty();

            execute(driver, "Place", "{}");

            assertThat(strict.get()).contains(Desks.Counting.class.getName() + ".placed");
            assertThat(lenient.get()).isEmpty();
        }
    }

    @Test
    void survivesAnyReplyAndEvent() {
        List<byte[]> events = List.of(
                GARBAGE,
                new Envelope("older.Event", new byte[0]).encode(),
                new Envelope("fixture.Transferred", GARBAGE).encode());
        CallSource source = ServiceCalls.of(SCHEMA, 1);
        for (byte[] reply : List.of(
                GARBAGE,
                new byte[0],
                rejection(Code.INTERNAL),
                rejection(Code.UNIMPLEMENTED),
                Reply.ok("Open", GARBAGE).encode(),
                // Field 1 as a 32-bit number, which it is in none of the responses.
                Reply.ok("Older", new byte[] {13, 1, 2, 3, 4}).encode())) {
            calls(source, 20).forEach(call -> source.onReply(call, reply, events));
            source.onReply(new Call(GARBAGE, false, 1, ""), reply, events);
        }

        assertThat(calls(source, 100))
                .extracting(ServiceCallSourceTest::method)
                .hasSameElementsAs(ServiceCalls.methods(SCHEMA).keySet());
    }

    @Test
    void describesSchemasAndReplies() {
        byte[] olderSchema = Arrays.copyOf(SCHEMA, SCHEMA.length - 1); // earlier libraries omit the last flag
        byte[] success = Reply.ok("Open", new byte[0]).encode();

        assertThat(ServiceCalls.methods(olderSchema))
                .containsExactly(
                        entry("Open", false),
                        entry("Transfer", false),
                        entry("Hold", false),
                        entry("Release", false),
                        entry("GetAccount", true),
                        entry("ListAccounts", true));
        assertThat(List.of(SCHEMA, olderSchema)).allMatch(ServiceCalls::isService);
        assertThat(List.of(new byte[0], GARBAGE, Arrays.copyOf(SCHEMA, 100))).noneMatch(ServiceCalls::isService);
        assertThat(ServiceCalls.rejectionCode(rejection(Code.NOT_FOUND))).isEqualTo("NOT_FOUND");
        assertThat(ServiceCalls.rejectionCode(success)).isEmpty();
        assertThat(ServiceCalls.isRejection(success)).isFalse();
    }
}
