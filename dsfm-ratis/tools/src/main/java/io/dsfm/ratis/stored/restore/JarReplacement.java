package io.dsfm.ratis.stored.restore;

import io.dsfm.ratis.application.jar.Builds;
import io.dsfm.ratis.application.jar.Fingerprint;
import io.dsfm.ratis.application.jar.FixedJar;
import io.dsfm.ratis.application.jar.StoredJar;
import io.dsfm.ratis.application.jar.VariantJar;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.log.DeployedJars;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.machine.ExecutionException;
import io.dsfm.ratis.core.base.machine.VersionException;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.replica.SnapshotHeader;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.directory.StoppedDirectory;
import io.dsfm.ratis.stored.history.History;
import io.dsfm.ratis.stored.history.StoredData;
import io.dsfm.ratis.stored.replay.EntryListener;
import io.dsfm.ratis.stored.replay.GroupReplay;
import io.dsfm.ratis.stored.replay.LimitFailures;
import io.dsfm.ratis.stored.replay.MismatchException;
import io.dsfm.ratis.stored.replay.ReplayEngine;
import io.dsfm.ratis.stored.restore.RestoreException.Kind;
import io.dsfm.ratis.stored.results.NewestResult;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.stream.ResultCodec;
import io.dsfm.ratis.support.disk.DiskFault;
import io.dsfm.ratis.support.disk.TemporaryDirectory;
import io.dsfm.statemachine.SchemaChange;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks a {@link FixedJar} against a node's data directory, and installs it there for the node's next start.
 *
 * <p>Every variant of the node must reproduce the recorded results twice: from the newest snapshot, as the node will, and from the oldest
 * state that it can reach, which covers the most results. A snapshot that neither jar restores is passed over, because the bug may be in
 * its writer.
 *
 * <p>Threading: one thread; single use. The node may be running if the fix allows a second machine.
 *
 * <p>Failure: the directory changes only after all checks have passed.
 */
public final class JarReplacement {

    private static final Logger LOG = LoggerFactory.getLogger(JarReplacement.class);

    /** A running node may delete a snapshot before its replay has begun. */
    private static final int ATTEMPTS_MAX = 10;

    private final NodeConfig config;
    private final List<StateMachineProvider> configured;
    private final FixedJar fix;
    private final Path directory;
    private final Duration timeout;

    /** The builds with which each variant of the node would run, now and after the replacement. */
    private final List<List<StateMachineProvider>> present = new ArrayList<>();

    private final List<List<StateMachineProvider>> fixed = new ArrayList<>();

    /** The results that the fix has reproduced. {@code afterSequence} is that of the state at which it started. */
    public record Checked(long afterSequence, long lastSequence) {}

    /** A replay from a snapshot, or from the initial state if that is null. */
    private final class Start implements EntryListener {
        private final @Nullable SnapshotName snapshot;
        private byte @Nullable [] newestResult;
        /** Whether the replay is in the log, and has come to the version of the fix. */
        private volatile boolean hasReachedVersion;

        private volatile boolean isRestored;

        Start(@Nullable SnapshotName snapshot) {
            this.snapshot = snapshot;
        }

        @Override
        public void beforeEntry(InputBatch entry) {
            hasReachedVersion = hasReachedVersion || activations(entry).anyMatch(each -> each.to() == fix.version());
        }

        /** The last results may have no checkpoint yet, above all if the group is stuck in the next input. */
        @Override
        public void onOutcome(Outcome outcome) {
            long sequence = outcome.sequenceAt(outcome.position());
            boolean isNewest =
                    newestResult != null && outcome.isNewResult() && sequence == ResultCodec.sequence(newestResult);
            if (isNewest && outcome.chainDigest() != ResultCodec.chainDigest(newestResult)) {
                throw new MismatchException(sequence, null);
            }
        }
    }

    /** {@code configured} has the providers of the node's instances and shadows. */
    public JarReplacement(NodeConfig config, List<StateMachineProvider> configured, FixedJar fix) {
        this.config = config;
        this.configured = configured;
        this.fix = fix;
        this.directory = config.dataDirectory();
        this.timeout = FixedJar.timeout(config.arbiter().stall(), configured);
    }

    /** Installs the fix on an operator's command. Returns nothing if the directory already uses this jar. */
    public Optional<Checked> install() throws IOException, ConfigException, DamagedDataException, RestoreException {
        for (int attempt = 1; ; attempt++) {
            try {
                return installOnce();
            } catch (IOException | RestoreException e) {
                boolean hasLostFile = DiskFault.causes(e).anyMatch(NoSuchFileException.class::isInstance);
                if (!hasLostFile || attempt == ATTEMPTS_MAX) {
                    throw e;
                }
                LOG.info("starting again, because the node has moved a file: {}", e.getMessage());
            }
        }
    }

    private Optional<Checked> installOnce()
            throws IOException, ConfigException, DamagedDataException, RestoreException {
        long content = Fingerprint.ofContent(fix.file());
        List<Start> starts = starts();
        long replaced = replacedJar(starts);
        boolean isInstalled = StoredJar.inUse(directory).stream()
                .anyMatch(jar -> jar.isDeployed()
                        && jar.fingerprint() == replaced
                        && Fingerprint.ofContent(jar.file()) == content);
        if (isInstalled) {
            return Optional.empty();
        }
        try (TemporaryDirectory temporary = TemporaryDirectory.create("jars")) {
            StoredJar copy = load(temporary.path(), replaced);
            requireSecondMachineAllowed();
            Checked newest = replayNewest(starts, timeout);
            return Optional.of(finish(starts, newest, copy));
        }
    }

    /**
     * Installs the fix only if the deployed jar fails where the fix succeeds. Returns nothing if the deployed jar works, or has failed
     * through no fault of its own.
     */
    public Optional<Checked> installIfFailed()
            throws IOException, ConfigException, DamagedDataException, RestoreException {
        List<Start> starts = starts();
        try (TemporaryDirectory temporary = TemporaryDirectory.create("jars")) {
            StoredJar copy = load(temporary.path(), replacedJar(starts));
            Start first = starts.get(0);
            if (!hasFailed(first)) {
                return Optional.empty();
            }
            Checked newest = replayNewest(starts, timeout);
            if (!starts.get(0).equals(first) && !hasFailed(starts.get(0))) {
                return Optional.empty();
            }
            return Optional.of(finish(starts, newest, copy));
        }
    }

    /** The replay's machines could otherwise open the files of a running instance. */
    private void requireSecondMachineAllowed() throws IOException, RestoreException {
        boolean isAllowed = fixed.stream()
                .map(builds -> builds.get(0))
                .allMatch(next -> Builds.isService(next) || next.allowsSecondMachine());
        if (isAllowed) {
            return;
        }
        StoppedDirectory.hold(directory)
                .orElseThrow(
                        () -> new RestoreException(
                                Kind.NOT_THERE,
                                config.node()
                                        + " is running, and the replay would create a second state machine beside it; stop the node"
                                        + " first, or return true from the fix's allowsSecondMachine() if its machines share no file or port"))
                .close();
    }

    /** Returns the intact states that the log continues from, newest first. */
    private List<Start> starts() throws IOException, ConfigException, DamagedDataException {
        try (StoredData data = StoredData.openWithRetained(directory)) {
            List<Start> starts = new ArrayList<>();
            for (SnapshotName snapshot : data.startingPoints()) {
                if (snapshot == null || SnapshotFile.isIntact(snapshot.file())) {
                    starts.add(new Start(snapshot));
                }
            }
            if (starts.isEmpty()) {
                throw StoredData.damaged(directory, "the log continues from no intact snapshot");
            }
            return starts;
        }
    }

    /** Returns the fingerprint by which the log names the jar of the fix's version. */
    private long replacedJar(List<Start> starts)
            throws IOException, ConfigException, DamagedDataException, RestoreException {
        DeployedJars[] jars = {DeployedJars.NONE};
        try (History history = History.open(directory, starts.get(0).snapshot)) {
            history.readSnapshot((version, in) -> SnapshotHeader.readFrom(in, named -> jars[0] = named));
            history.readEntries(entry -> {
                activations(entry).forEach(each -> jars[0] = jars[0].after(each, entry.index()));
                return true;
            });
        }
        if (jars[0].jarOf(fix.version()) == DeployedJars.CONFIGURED) {
            List<Integer> deployed = jars[0].versions().keySet().stream()
                    .filter(version -> jars[0].jarOf(version) != DeployedJars.CONFIGURED)
                    .toList();
            throw new RestoreException(
                    Kind.NOT_THERE,
                    "the jar has version " + fix.version() + "; accepted: a version that 'dsfm deploy' has activated, "
                            + (deployed.isEmpty() ? "but there is none" : "which is one of " + deployed)
                            + ". To fix a configured version, replace its jar and restart the node");
        }
        return jars[0].jarOf(fix.version());
    }

    private static Stream<Input.Activate> activations(InputBatch entry) {
        return entry.inputs().stream().filter(Input.Activate.class::isInstance).map(Input.Activate.class::cast);
    }

    /** Loads the builds, and returns a copy of the fix, which no build tool can overwrite during the check. */
    private StoredJar load(Path temporary, long replaced) throws IOException, RestoreException {
        StoredJar copy = fix.storeIn(temporary, replaced);
        present.clear();
        fixed.clear();
        for (String variant : config.fullInstances().stream()
                .map(InstanceProfile::variant)
                .distinct()
                .toList()) {
            List<StateMachineProvider> builds = new ArrayList<>(configured);
            builds.sort(Comparator.comparing(build -> !build.variant().equals(variant)));
            builds.addAll(StoredJar.providers(directory, config.application(), variant));
            builds.sort(Comparator.comparing(build -> !VariantJar.isDeployed(build)));
            present.add(List.copyOf(builds));

            StateMachineProvider next = copy.open(config.application(), variant);
            requireCompatible(
                    next, builds.stream().filter(this::isReplaced).findFirst().orElse(next));
            builds.removeIf(this::isReplaced);
            builds.add(0, next);
            fixed.add(builds);
        }
        return copy;
    }

    private boolean isReplaced(StateMachineProvider build) {
        return VariantJar.isDeployed(build) && build.specificationVersion() == fix.version();
    }

    /** Both jars serve the same clients while the nodes restart one after the other. */
    private void requireCompatible(StateMachineProvider next, StateMachineProvider deployed) throws RestoreException {
        List<String> problems = new ArrayList<>();
        if (next.specificationVersion() != fix.version()) {
            problems.add("variant " + next.variant() + " has version " + next.specificationVersion());
        } else if (next.outputBytes(fix.version()) != deployed.outputBytes(fix.version())) {
            problems.add("outputBytes is " + next.outputBytes(fix.version()) + " instead of "
                    + deployed.outputBytes(fix.version()));
        }
        if (Builds.needsHigherLimit(next, config.limits().outputBytes())) {
            problems.add("it needs 'limits.output-bytes' of at least " + next.requiredOutputBytes());
        }
        if (deployed.schema().length > 0) {
            next.changesFrom(deployed.schema()).stream()
                    .filter(change -> change.impact() == SchemaChange.Impact.INCOMPATIBLE
                            || change.impact() == SchemaChange.Impact.BREAKING)
                    .forEach(change -> problems.add(change.description()));
        }
        if (!problems.isEmpty()) {
            throw new RestoreException(
                    Kind.DIFFERENCE,
                    "the jar does not fit version " + fix.version() + ": " + String.join("; ", problems)
                            + "; deploy such a change as a new version");
        }
    }

    private boolean hasFailed(Start start) throws IOException, DamagedDataException {
        try {
            replayAll(present, start, timeout);
            return false;
        } catch (RestoreException e) {
            LOG.warn("the deployed jar fails: {}", e.getMessage());
            return JarFailures.isOfJar(e) && !JarFailures.isHang(e); // it may only be slow
        }
    }

    /** Replays the fix from the newest start that it restores, and removes the newer ones from the list. */
    private Checked replayNewest(List<Start> starts, Duration limit)
            throws IOException, DamagedDataException, RestoreException {
        while (true) {
            Start start = starts.get(0);
            try {
                return replayAll(fixed, start, limit);
            } catch (RestoreException e) {
                if (!e.isOfSnapshot() || !JarFailures.isOfJar(e) || starts.size() == 1 || isRestoredNow(start)) {
                    throw e;
                }
                LOG.warn("trying an earlier state, because the deployed jar fails too: {}", e.getMessage());
                starts.remove(0);
            }
        }
    }

    private boolean isRestoredNow(Start start) throws IOException, DamagedDataException {
        try {
            for (List<StateMachineProvider> builds : present) {
                JarFailures.watch(timeout, () -> replay(builds, start, false));
            }
            return true;
        } catch (RestoreException e) {
            return false;
        }
    }

    /** Replays the fix from the oldest start that leads to its version, and installs it. */
    private Checked finish(List<Start> starts, Checked newest, StoredJar copy)
            throws IOException, DamagedDataException, RestoreException {
        Checked checked = newest;
        for (int i = starts.size() - 1; i > 0 && checked.equals(newest); i--) {
            Start start = starts.get(i);
            try {
                checked = replayAll(fixed, start, timeout);
            } catch (RestoreException e) {
                if (start.isRestored && start.hasReachedVersion) {
                    throw e;
                }
                LOG.info("trying a later state: {}", e.getMessage());
            }
        }
        new FixedJar(copy.file(), fix.version()).storeIn(directory, copy.fingerprint());
        return checked;
    }

    private Checked replayAll(List<List<StateMachineProvider>> variants, Start start, Duration limit)
            throws IOException, DamagedDataException, RestoreException {
        Checked checked = new Checked(0, 0);
        for (List<StateMachineProvider> builds : variants) {
            checked = JarFailures.watch(limit, () -> replay(builds, start, true));
        }
        return checked;
    }

    /** Also executes the entries that are not known to be committed, because a group may be waiting in one of them. */
    private Checked replay(List<StateMachineProvider> builds, Start start, boolean withLog)
            throws IOException, DamagedDataException, RestoreException {
        start.isRestored = false;
        start.newestResult = NewestResult.recordIn(directory.resolve("stream")).orElse(null);
        String variant = "variant " + builds.get(0).variant();
        try (History history = History.open(directory, start.snapshot);
                GroupReplay replay = new GroupReplay(history, builds, RestorePoint.END, ReplayEngine.Extent.ALL)) {
            start.hasReachedVersion = history.identity().specificationVersion() == fix.version();
            Restore.restoreSnapshot(
                    replay.preferDeployed(true),
                    history,
                    "the snapshot " + (start.snapshot == null ? "" : start.snapshot.file()));
            start.isRestored = true;
            long afterSequence = replay.replica().sequence();
            if (withLog) {
                replay.run(start);
                replay.confirm();
                Optional<String> refusal = replay.limits().refusal("");
                if (refusal.isPresent()) {
                    throw new RestoreException(Kind.DIFFERENCE, refusal.get());
                }
            }
            return new Checked(afterSequence, replay.replica().sequence());
        } catch (ConfigException e) {
            throw new IOException(e.getMessage(), e); // it was a data directory a moment ago
        } catch (VersionException e) {
            throw new RestoreException(
                    Kind.NOT_THERE,
                    "the log continues with version " + e.version() + ", which is not installed, or rejects the state",
                    e);
        } catch (ExecutionException e) {
            throw new RestoreException(
                    Kind.STATE_MACHINE, variant + ": " + e.getMessage() + LimitFailures.advice(e), e);
        } catch (MismatchException e) {
            throw new RestoreException(
                    Kind.DIFFERENCE,
                    variant + " does not reproduce the results that the group released up to sequence " + e.sequence()
                            + "; " + e.suspectOr("a change of results needs a new version"));
        }
    }
}
