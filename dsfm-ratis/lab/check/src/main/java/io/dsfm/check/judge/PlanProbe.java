package io.dsfm.check.judge;

import io.dsfm.check.project.Application;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.core.Replica;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.internal.CheckPlan;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Checks the user's invariants after every change of the state, and notes the first field of a service that changes. */
final class PlanProbe implements Probe {

    /** A field that the step with this sequence changed. */
    record ChangedField(String name, long sequence) {}

    private final CheckPlan plan;
    private final Map<String, Predicate<StateMachine>> invariants;
    private @Nullable Supplier<Optional<String>> fields;
    private @Nullable ChangedField changedField;
    private OptionalLong checkedDigest = OptionalLong.empty();
    private @Nullable LinkageError missingClass;

    PlanProbe(CheckPlan plan) {
        this.plan = plan;
        this.invariants = plan.invariants();
    }

    @Override
    public void onState(Replica replica) {
        if (replica.version() != plan.provider().specificationVersion()) {
            return; // the earlier version, whose classes the plan does not know
        }
        StateMachine machine = replica.machine();
        if (fields == null) {
            fields = plan.watchFields(machine);
        } else if (changedField == null) {
            changedField = fields.get()
                    .map(name -> new ChangedField(name, replica.sequence()))
                    .orElse(null);
        }
        OptionalLong digest = OptionalLong.of(machine.digest());
        if (!digest.equals(checkedDigest)) {
            checkedDigest = digest;
            invariants.forEach((name, holds) -> check(name, holds, machine));
        }
    }

    private void check(String name, Predicate<StateMachine> holds, StateMachine machine) {
        String violated = "the invariant '" + name + "' is violated";
        boolean isKept;
        try {
            isKept = holds.test(machine);
        } catch (RuntimeException | AssertionError e) {
            throw new Found(violated + ": " + Recorder.describe(e), e);
        } catch (LinkageError e) {
            missingClass = e;
            throw new Found(violated, e);
        }
        if (!isKept) {
            throw new Found(violated);
        }
    }

    Optional<ChangedField> changedField() {
        return Optional.ofNullable(changedField);
    }

    /** Throws if an invariant ended the replay only because it could not run. */
    void requireRunnable() throws CommandException {
        if (missingClass != null) {
            throw CommandException.failed(
                    "cannot run an invariant: " + Application.explain(missingClass), missingClass);
        }
    }
}
