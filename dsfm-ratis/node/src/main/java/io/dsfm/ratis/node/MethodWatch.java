package io.dsfm.ratis.node;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.network.access.CallerPolicy;
import io.dsfm.ratis.network.access.MethodGuard;
import io.dsfm.ratis.network.access.MethodSet;
import io.dsfm.ratis.node.preflight.MethodCheck;
import io.dsfm.ratis.node.preflight.ReplyHandlerCheck;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.upgrade.InstalledBuilds;
import io.dsfm.ratis.node.upgrade.InstalledMethods;
import io.dsfm.ratis.support.thread.Fatal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a node can tell that its permissions name an unknown method. Also warns of ambiguous reply handlers.
 *
 * <pre>
 * it has all jars that it could ever need   at startup: a configuration error
 * it may fetch jars from other members      once it has caught up: it stops. Until then it is not ready, and
 *                                           refuses the calls that a misspelled name could leave open
 * </pre>
 *
 * <p>Threading: the ticker calls {@link #run}; any thread may call the other methods once the node has started.
 */
final class MethodWatch implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(MethodWatch.class);

    private final NodeConfig config;
    private final CallerPolicy callers;
    private final NodeVersions versions;
    private final Execution execution;
    private final GroupParts group;
    private final MethodGuard guard;
    private final InstalledBuilds builds;
    private final InstalledMethods installed;
    private final MethodCheck check;
    private final Fatal fatal;

    /** The version whose warnings have been logged. */
    private int loggedVersion;

    MethodWatch(
            NodeConfig config,
            CallerPolicy callers,
            NodeVersions versions,
            Execution execution,
            GroupParts group,
            Fatal fatal) {
        this.config = config;
        this.callers = callers;
        this.versions = versions;
        this.execution = execution;
        this.group = group;
        this.builds = versions.builds();
        this.fatal = fatal;
        installed = new InstalledMethods(builds, versions.archive());
        check = new MethodCheck(callers.reserved(), config.dataDirectory());
        guard = new MethodGuard(this::known, check::pending);
    }

    MethodGuard guard() {
        return guard;
    }

    private MethodSet known() {
        return installed.all(versions.active());
    }

    void checkAtStartup() throws ConfigException {
        if (check.pending() == null) {
            return;
        }
        boolean mayFetchJars = config.network().deploy()
                && !group.members().others(config.node()).isEmpty();
        if (mayFetchJars) {
            check.accept(known().names());
            Optional.ofNullable(check.pending()).ifPresent(LOG::warn);
        } else {
            check.require(known().names());
        }
    }

    @Override
    public void run() {
        int version = versions.active();
        boolean isDone = check.pending() == null && loggedVersion == version;
        if (isDone || !knowsActiveVersion()) {
            return;
        }
        if (check.pending() != null) {
            checkAfterCatchUp(version);
        } else {
            loggedVersion = version;
            warnings().forEach(LOG::warn);
        }
    }

    private void checkAfterCatchUp(int version) {
        int previous = builds.jars().running(version).previous();
        try {
            if (previous != 0 && builds.providers(previous).isEmpty()) {
                check.accept(known().names()); // the jar for a rollback is still being fetched
            } else {
                check.require(known().names());
            }
        } catch (ConfigException e) {
            fatal.onFatal("the configuration is invalid", e);
        }
    }

    /** Only the restored state names a deployed jar, and a replay passes through old versions. */
    private boolean knowsActiveVersion() {
        return group.catchUp().isCaughtUp()
                && execution.isFit()
                && !builds.providers(versions.active()).isEmpty();
    }

    /** Describes the active version's ambiguous reply handlers, and the methods that permissions name and it lacks. */
    List<String> warnings() {
        if (!knowsActiveVersion()) {
            return List.of();
        }
        int version = versions.active();
        List<String> warnings = new ArrayList<>(ReplyHandlerCheck.warnings(builds.providers(version)));
        if (!callers.reserved().isEmpty()) {
            warnings.addAll(
                    check.warnings(version, MethodSet.of(builds.schema(version)).names()));
        }
        return warnings;
    }

    /** Before a version is activated, describes the methods that permissions name but the version lacks. */
    List<String> warnings(int version) {
        MethodSet methods = callers.reserved().isEmpty() ? MethodSet.EMPTY : installed.ofVersion(version);
        return methods.names().isEmpty() ? List.of() : check.warnings(version, methods.names());
    }
}
