package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.internal.CallSource;
import io.dsfm.statemachine.internal.CheckPlan;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The settings of a {@link StateMachineTestKit} that matter to {@code dsfm check}.
 *
 * @param inputs empty if the kit has only its default, random bytes, which would test little but rejections
 */
record KitPlan(
        StateMachineProvider provider,
        Optional<Supplier<? extends InputSource>> inputs,
        Supplier<? extends InputSource> queries,
        Optional<Predicate<byte[]>> rejections,
        List<Invariant> declared,
        List<String> allowed)
        implements CheckPlan {

    private static final int QUERY_ONE_IN = 3;

    @Override
    public Optional<CallSource> calls(long seed) {
        return inputs.map(sources -> new Calls(new Endless(sources), new Endless(queries), new SeededRandom(seed)));
    }

    @Override
    public Map<String, Predicate<StateMachine>> invariants() {
        Map<String, Predicate<StateMachine>> byName = new LinkedHashMap<>();
        for (Invariant invariant : declared) {
            if (invariant instanceof Invariant.OfState property) {
                byName.merge(property.name(), property.holds(), Predicate::and);
            }
        }
        return byName;
    }

    @Override
    public Map<String, Predicate<Executed>> outputInvariants() {
        Map<String, Predicate<Executed>> byName = new LinkedHashMap<>();
        for (Invariant invariant : declared) {
            if (invariant instanceof Invariant.OfOutput property) {
                byName.merge(
                        property.name(), step -> property.holds().test(step.machine(), output(step)), Predicate::and);
            }
        }
        return byName;
    }

    private static TestOutput output(Executed step) {
        List<TestOutput.Event> events = step.output().events().stream()
                .map(event -> new TestOutput.Event(event.type(), event.bytes(), event.audience()))
                .toList();
        return new TestOutput(step.sender(), step.input(), step.output().reply(), events);
    }

    private record Calls(Endless inputs, Endless queries, SeededRandom random) implements CallSource {

        @Override
        public Call next(long nowNanos) {
            Optional<Call> query =
                    random.chance(1, QUERY_ONE_IN) ? queries.next(true, nowNanos, random) : Optional.empty();
            return query.or(() -> inputs.next(false, nowNanos, random))
                    .orElseThrow(() -> new IllegalStateException("the kit's input source has no inputs"));
        }
    }

    /** Starts a source again whenever it ends. */
    private static final class Endless {

        private final Supplier<? extends InputSource> sources;
        private InputSource source;

        Endless(Supplier<? extends InputSource> sources) {
            this.sources = sources;
            this.source = sources.get();
        }

        /** Returns nothing if even a new source is empty. */
        Optional<CallSource.Call> next(boolean isQuery, long nowNanos, SeededRandom random) {
            source.onTime(nowNanos);
            byte[] bytes = source.next(random);
            if (bytes == null) {
                source = sources.get();
                source.onTime(nowNanos);
                bytes = source.next(random);
            }
            return Optional.ofNullable(bytes)
                    .map(call ->
                            new CallSource.Call(call.clone(), isQuery, source.clientId(random), source.caller(random)));
        }
    }
}
