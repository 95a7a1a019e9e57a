package io.dsfm.check.judge;

import io.dsfm.check.project.Application;
import io.dsfm.check.project.ApplicationFrames;
import io.dsfm.ratis.application.version.OutputParts;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.statemachine.Recipient;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.internal.CheckPlan;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Checks the user's invariants after every input and timer, and notes the first field of a service that changes. */
final class PlanProbe implements Probe {

    /** A field, and what changed it. */
    record ChangedField(String name, Subject by) {}

    private final CheckPlan plan;
    /** Whether an unchanged digest proves an unchanged state. A service's does, but a hand-written one may omit a part. */
    private final boolean isDigestComplete;

    private final Map<String, Predicate<StateMachine>> invariants;
    private final Map<String, Predicate<CheckPlan.Executed>> outputInvariants;
    private @Nullable Supplier<Optional<String>> fields;
    private @Nullable ChangedField changedField;
    private OptionalLong checkedDigest = OptionalLong.empty();
    private @Nullable LinkageError missingClass;

    PlanProbe(CheckPlan plan, boolean isDigestComplete) {
        this.isDigestComplete = isDigestComplete;
        this.plan = plan;
        this.invariants = plan.invariants();
        this.outputInvariants = plan.outputInvariants();
    }

    /** The plan does not know the classes of the earlier version. */
    private boolean isEarlierVersion(Replica replica) {
        return replica.version() != plan.provider().specificationVersion();
    }

    @Override
    public void onOutput(Replica replica, Subject subject, byte[] output) {
        if (outputInvariants.isEmpty() || isEarlierVersion(replica)) {
            return;
        }
        Recipient sender = Recipient.ANONYMOUS;
        byte[] input = {};
        if (subject instanceof Subject.Request request) {
            sender = new Recipient(request.input().caller(), request.input().clientId());
            input = Objects.requireNonNull(request.input().bytes());
        }
        CheckPlan.Executed step = new CheckPlan.Executed(replica.machine(), sender, input, OutputParts.read(output));
        outputInvariants.forEach((name, holds) -> check(name, holds, step));
    }

    @Override
    public void onState(Replica replica) {
        if (isEarlierVersion(replica)) {
            return;
        }
        StateMachine machine = replica.machine();
        if (fields == null) {
            fields = plan.watchFields(machine);
        }
        OptionalLong digest = OptionalLong.of(machine.digest());
        if (!isDigestComplete || !digest.equals(checkedDigest)) {
            checkedDigest = digest;
            invariants.forEach((name, holds) -> check(name, holds, machine));
        }
    }

    @Override
    public void after(Subject subject) {
        if (fields != null && changedField == null) {
            changedField =
                    fields.get().map(name -> new ChangedField(name, subject)).orElse(null);
        }
    }

    private <T> void check(String name, Predicate<T> holds, T value) {
        String violated = "the invariant '" + name + "' is violated";
        boolean isKept;
        try {
            isKept = holds.test(value);
        } catch (RuntimeException | AssertionError e) {
            throw new Found(violated + ": " + ApplicationFrames.describe(e), e);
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
