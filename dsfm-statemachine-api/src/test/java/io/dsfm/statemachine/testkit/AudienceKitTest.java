package io.dsfm.statemachine.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.statemachine.Audience;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.Recipient;
import io.dsfm.statemachine.StateMachineProvider;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The kit records, compares and shows the audiences of events. */
final class AudienceKitTest {

    private static final Recipient ANN = Recipient.named("ann");
    private static final byte[] EVENT = {9};

    @Test
    void anExampleTestSeesWhoGetsEachEvent() {
        StateMachineProvider provider = emitting("a", outputs -> {
            outputs.event(1, EVENT);
            outputs.event(Audience.EVERYBODY, 2, EVENT);
            outputs.event(Audience.FOLLOWERS, 3, EVENT);
            outputs.eventFor("ann", 5, 4, EVENT, 0, 1);
            outputs.event(Audience.of(Recipient.named("bob"), new Recipient("", 3)), 5, EVENT);
        });
        TwoVariants variants = new TwoVariants(provider, provider).sender("ann", 3);

        assertThat(variants.input("010101"))
                .endsWith("1 09", "2 09 -> everybody", "3 09 -> followers", "4 09 -> [ann]", "5 09 -> [#3,bob]");
        TestOutput output = variants.lastOutputs().get(0);
        assertThat(output.sender()).isEqualTo(ANN);
        assertThat(output.eventsInResult()).map(TestOutput.Event::type).containsExactly(1, 2, 4);
        assertThat(output.eventsFor(Recipient.named("bob")))
                .map(TestOutput.Event::type)
                .containsExactly(2, 5);
        variants.passMillis(1_000);
        assertThat(variants.lastOutputs()).map(TestOutput::sender).containsExactly(Recipient.ANONYMOUS);
    }

    @Test
    void variantsMustAgreeOnTheAudience() {
        for (Audience other : List.of(Audience.EVERYBODY, Audience.FOLLOWERS, Audience.named("ann", "bob"))) {
            assertThatThrownBy(kit(emittingFor("a", Audience.of(ANN)), emittingFor("b", other))::run)
                    .hasMessageStartingWith("EVENTS")
                    .hasMessageContainingAll("event 1 09 -> [ann]", "event 1 09 -> " + other);
        }
        assertThatThrownBy(
                        kit(emittingFor("a", Audience.EVERYBODY), emitting("b", outputs -> outputs.event(1, EVENT)))
                                ::run)
                .hasMessageStartingWith("EVENTS");
        kit(emittingFor("a", Audience.of(ANN)), emitting("b", outputs -> outputs.eventFor("ann", 4, 1, EVENT, 0, 1)))
                .run();
    }

    @Test
    void anInvariantSeesAnOutputThatChangesNoState() {
        StateMachineTestKit kit = kit(emittingFor("a", Audience.EVERYBODY))
                .replay(Recording.of("input ff"))
                .outputInvariant(
                        "private", (machine, output) -> output.eventsFor(ANN).isEmpty());

        assertThatThrownBy(kit::run).hasMessageContainingAll("'private' is violated", "event 1 09 -> everybody");
    }

    @Test
    void recipientsCountTowardsTheOutputLimit() {
        assertThatThrownBy(kit(emittingFor("a", Audience.named("x".repeat(20))))
                        .replay(Recording.of("input ff"))
                        .outputBytes(64)::run)
                .hasMessageContaining("bytes=66");
    }

    @Test
    void aFallbackReplacesAnOversizedOutput() {
        StateMachineProvider guarded = emitting("a", outputs -> {
            try {
                outputs.event(Audience.named("x".repeat(10)), 1, EVENT);
                outputs.event(1, new byte[outputs.remainingBytes() - 7]);
            } catch (IllegalStateException e) {
                outputs.markFailed(e);
                outputs.reply(new byte[0]);
            }
        });

        kit(guarded)
                .replay(Recording.of("input ff"))
                .outputBytes(64)
                .outputInvariant(
                        "no events", (machine, output) -> output.events().isEmpty())
                .run();
    }

    private static StateMachineTestKit kit(StateMachineProvider... providers) {
        return StateMachineTestKit.of(providers)
                .inputs(Provided::inputs)
                .count(50)
                .inThisProcessOnly();
    }

    private static StateMachineProvider emittingFor(String variant, Audience audience) {
        return emitting(variant, outputs -> outputs.event(audience, 1, EVENT));
    }

    private static StateMachineProvider emitting(String variant, Consumer<Outputs> events) {
        return new Provided(variant, () -> new Lease() {
            @Override
            void reply(byte code, Outputs outputs) {
                super.reply(code, outputs);
                events.accept(outputs);
            }
        });
    }
}
