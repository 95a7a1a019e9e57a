package io.dsfm.ratis.application.version;

import io.dsfm.ratis.application.jar.Builds;
import io.dsfm.ratis.application.jar.Machines;
import io.dsfm.ratis.application.jar.VariantJar;
import io.dsfm.ratis.core.base.key.KeyStorage;
import io.dsfm.ratis.core.base.log.DeployedJars;
import io.dsfm.ratis.core.base.machine.VersionException;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.core.base.replica.Versions;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The application versions that a set of builds can execute, for one replica at a time.
 *
 * <p>Threading: the replica's thread.
 */
public final class ProviderVersions implements Versions {

    private final List<StateMachineProvider> builds;
    private final Function<StateMachineProvider, StateMachine> machines;
    /** The build that last ran each version. */
    private final Map<Integer, StateMachineProvider> ran = new HashMap<>();

    private int current;
    private boolean prefersDeployed;
    private DeployedJars jars = DeployedJars.NONE;

    /** Runs the builds in this process. Uses the first one that executes a version. */
    public ProviderVersions(List<StateMachineProvider> builds) {
        this(builds, StateMachineProvider::create);
    }

    public ProviderVersions(List<StateMachineProvider> builds, Function<StateMachineProvider, StateMachine> machines) {
        this.builds = List.copyOf(builds);
        this.machines = machines;
    }

    /** Says whether only its own jar may run a deployed version, as on a node, if that jar is among the builds. */
    public void preferDeployed(boolean isPreferred) {
        prefersDeployed = isPreferred;
    }

    /**
     * Creates a replica in the initial state of a version.
     *
     * @throws VersionException if no build executes it
     */
    public Replica replica(int version, int outputBytesMax, KeyStorage keys) {
        // A deployed version starts from a snapshot, which then names the jar.
        StateMachine machine = create(first(Stream.concat(usable().stream(), builds.stream()), version), version);
        Replica replica = new Replica(machine, version, this, outputBytesMax, keys);
        current = version;
        return replica;
    }

    @Override
    public StateMachine create(int version) {
        return create(first(usable().stream(), version), version);
    }

    public StateMachineProvider running() {
        return ran.get(current);
    }

    /** Unlike on a node, any build that the user supplies may run, because a replay exists to try them. */
    private List<StateMachineProvider> usable() {
        return builds.stream()
                .filter(build -> Builds.isAdmitted(build, jars) || !VariantJar.isDeployed(build) && !mustYield(build))
                .toList();
    }

    private boolean mustYield(StateMachineProvider supplied) {
        return prefersDeployed
                && builds.stream()
                        .filter(build -> build.specificationVersion() == supplied.specificationVersion())
                        .anyMatch(build -> VariantJar.isDeployed(build) && Builds.isAdmitted(build, jars));
    }

    @Override
    public void onJars(DeployedJars deployed) {
        jars = deployed;
    }

    @Override
    public boolean hasWrongJar(int version) {
        return !usable().contains(ran.get(version));
    }

    private static StateMachineProvider first(Stream<StateMachineProvider> builds, int version) {
        return builds.filter(each -> Builds.executes(each, version))
                .findFirst()
                .orElseThrow(() -> new VersionException(version));
    }

    private StateMachine create(StateMachineProvider build, int version) {
        ran.put(version, build);
        return Builds.at(version, build, machines.apply(build));
    }

    @Override
    public int outputBytes(int version) {
        return Objects.requireNonNull(ran.get(version)).outputBytes(version);
    }

    @Override
    public boolean canSwitchInPlace(int from, int to) {
        StateMachineProvider running = ran.get(from);
        return Builds.switchesInPlace(running, from, to) && !(prefersDeployed && hasWrongJar(from));
    }

    @Override
    public StateMachine convert(StateMachine present, int from, int to) throws IOException {
        StateMachineProvider build = Builds.successor(usable(), Function.identity(), from, to);
        if (build == null) {
            throw new VersionException(to);
        }
        Builds.requireContinues(build, from, to);
        StateMachine next = create(build, to);
        try {
            Handover.run(present, from, build, next, to);
        } catch (IOException e) {
            Machines.close(next);
            if (e instanceof StateTransfer.SourceException) {
                throw new UncheckedIOException(e); // not the new version's fault
            }
            throw e;
        }
        return next;
    }

    @Override
    public void close(StateMachine machine) {
        Machines.close(machine);
    }

    @Override
    public void onSwitchedInPlace(int version) {
        ran.put(version, ran.get(current));
        current = version;
    }

    @Override
    public void onUsed(int version) {
        current = version;
    }
}
