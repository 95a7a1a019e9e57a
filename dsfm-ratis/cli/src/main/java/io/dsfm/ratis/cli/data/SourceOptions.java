package io.dsfm.ratis.cli.data;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.DsfmCommand;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.machine.VersionException;
import io.dsfm.ratis.node.NodeStartException;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.ratis.stored.backup.format.DamagedBackupException;
import io.dsfm.ratis.stored.directory.DataIdentity;
import io.dsfm.ratis.stored.history.History;
import io.dsfm.ratis.stored.past.PastSource;
import io.dsfm.ratis.stored.replay.LimitFailures;
import io.dsfm.ratis.stored.replay.ReplayEngine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select stored data and the builds that execute it. */
final class SourceOptions {
    /** A state on the heap may be this many times as large as its snapshot. */
    private static final int HEAP_PER_SNAPSHOT = 8;

    @Option(
            names = "--in",
            paramLabel = "SOURCE",
            description =
                    "Read this archive, backup or data directory, and run the jars in it (default: DSFM_ARCHIVE, or the data directory of --config).")
    @Nullable
    String name;

    @Option(names = "--variant", paramLabel = "NAME", description = "The variant to run, such as disk.")
    String variant = "";

    @Option(
            names = "--uncommitted",
            description = "With a data directory, include the inputs that its node did not know to be committed.")
    private boolean includesUncommitted;

    private @Nullable NodeConfig config;

    void applyDefaults(DsfmCommand command, @Nullable NodeConfig node) {
        config = node;
        name = name == null ? command.program().environment().getOrDefault("DSFM_ARCHIVE", "") : name;
        if (node != null) {
            name = name.isEmpty() ? node.dataDirectory().toString() : name;
            variant = variant.isEmpty() ? node.fullInstances().get(0).variant() : variant;
        } else if (name.isEmpty()) {
            throw command.usageError(
                    "no source specified: use --in with an archive, a backup or a data directory, or --config FILE, or set DSFM_ARCHIVE");
        }
    }

    List<StateMachineProvider> builds(History history) throws IOException, ConfigException, NodeStartException {
        return builds(history, StateMachineCatalog.load().providers());
    }

    private List<StateMachineProvider> builds(History history, List<StateMachineProvider> onClassPath)
            throws IOException, ConfigException {
        var id = history.identity();
        var data = new DataIdentity(
                DataIdentity.CURRENT_FORMAT, id.group(), "", id.application(), id.specificationVersion(), "");
        var builds = new ReplayVariants(data, history.directory(), config, name, onClassPath).all(variant);
        if (variant.isEmpty()) {
            boolean isLarge = history.snapshotBytes() > Runtime.getRuntime().maxMemory() / HEAP_PER_SNAPSHOT;
            moveToFront(builds, build -> build.variant().endsWith("disk") == isLarge);
        } else {
            moveToFront(builds, build -> build.variant().equals(variant));
        }
        return builds;
    }

    /** Moves the preferred builds to the front, and keeps the order otherwise. */
    private static void moveToFront(List<StateMachineProvider> builds, Predicate<StateMachineProvider> isPreferred) {
        builds.sort(Comparator.comparing(build -> !isPreferred.test(build)));
    }

    /** Returns the selected source. It follows {@link #applyDefaults}. */
    PastSource selected() throws NodeStartException {
        var onClassPath = StateMachineCatalog.load().providers();
        var extent = includesUncommitted ? ReplayEngine.Extent.ALL : ReplayEngine.Extent.COMMITTED;
        return new PastSource(name, history -> builds(history, onClassPath), extent);
    }

    static String missing(VersionException e) {
        return "executing the log needs version " + e.version()
                + " of the application; name its jar in DSFM_CLASSPATH or --config";
    }

    CommandException failure(String what, Exception e) {
        String why = e instanceof VersionException version ? missing(version) : e.getMessage();
        return new CommandException(
                e instanceof DamagedBackupException ? ExitCode.DAMAGED_DATA : ExitCode.FAILED,
                "cannot read the " + what + (name == null ? "" : " in " + name) + ": "
                        + (e instanceof FileSystemException ? e : why) + LimitFailures.advice(e),
                e);
    }
}
