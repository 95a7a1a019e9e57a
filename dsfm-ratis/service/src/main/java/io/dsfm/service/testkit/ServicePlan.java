package io.dsfm.service.testkit;

import io.dsfm.service.runtime.ServiceMachine;
import io.dsfm.service.runtime.ServiceProvider;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.internal.CallSource;
import io.dsfm.statemachine.internal.CheckPlan;
import io.dsfm.statemachine.internal.FieldDigest;
import io.dsfm.statemachine.testkit.ReachableCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The settings of a {@link ServiceTestKit} that matter to {@code dsfm check}.
 *
 * @param configured the plan of the underlying kit, which also has whatever was set through {@link ServiceTestKit#configure}
 */
record ServicePlan(ServiceProvider provider, CallGenerator.Settings settings, CheckPlan configured)
        implements CheckPlan {

    @Override
    public Optional<CallSource> calls(long seed) {
        return Optional.of(new ServiceCallSource(provider.model(), settings, seed));
    }

    @Override
    public Optional<Predicate<byte[]>> rejections() {
        return configured.rejections();
    }

    @Override
    public Map<String, Predicate<StateMachine>> invariants() {
        return configured.invariants();
    }

    @Override
    public Map<String, Predicate<Executed>> outputInvariants() {
        return configured.outputInvariants();
    }

    @Override
    public List<String> allowed() {
        return configured.allowed();
    }

    /** A restore creates a new service object, so it needs a new watch. */
    @Override
    public Supplier<Optional<String>> watchFields(StateMachine machine) {
        FieldWatch fields =
                new FieldWatch(((ServiceMachine) machine).service(), ReachableCode.staticFields(provider), allowed());
        return () -> fields.changed().map(FieldDigest::name);
    }
}
