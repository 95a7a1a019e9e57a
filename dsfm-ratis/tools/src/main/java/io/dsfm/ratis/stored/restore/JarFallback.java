package io.dsfm.ratis.stored.restore;

import io.dsfm.ratis.application.jar.FixedJar;
import io.dsfm.ratis.application.jar.StoredJar;
import io.dsfm.ratis.application.jar.VariantJar;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a restore or a verification runs a deployed jar or a fix of it. The deployed jar goes first. If it fails, the command
 * is repeated with the installed jar of the same version.
 *
 * <p>Threading: one thread. Each attempt has its own object.
 */
public final class JarFallback {

    private static final Logger LOG = LoggerFactory.getLogger(JarFallback.class);

    private final List<StateMachineProvider> installed;
    /** The jar that replaces the deployed one in this attempt. */
    private final @Nullable FixedJar fix;
    /** The jar for the next attempt, which is known once the stored jars are unpacked. */
    private @Nullable FixedJar next;

    private boolean isOnlyAttempt;

    private JarFallback(List<StateMachineProvider> installed, @Nullable FixedJar fix) {
        this.installed = installed;
        this.fix = fix;
    }

    /** Starts from the beginning of the stored data. */
    public interface Attempt<T, E extends Exception> {
        T run(JarFallback jars) throws E, RestoreException;
    }

    /** Runs only the deployed jars. */
    public static JarFallback none() {
        return new JarFallback(List.of(), null);
    }

    /** Runs the fix that an operator has named. */
    public static JarFallback replacingWith(FixedJar fix) {
        return new JarFallback(List.of(), fix);
    }

    /** For a pipe, which allows no second attempt. An installed jar may replay the log, but it replaces nothing. */
    public static JarFallback ofPipe() {
        JarFallback jars = none();
        jars.isOnlyAttempt = true;
        return jars;
    }

    /** Returns the first attempt that succeeds, or throws the deployed jar's failure. */
    public static <T, E extends Exception> T run(List<StateMachineProvider> installed, Attempt<T, E> attempt)
            throws E, RestoreException {
        JarFallback first = new JarFallback(installed, null);
        try {
            return attempt.run(first);
        } catch (RestoreException failure) {
            FixedJar fix = first.next;
            if (fix == null || !JarFailures.isOfJar(failure)) {
                throw failure;
            }
            LOG.warn("the deployed jar has failed, trying {}: {}", fix.file(), failure.getMessage());
            try {
                T result = attempt.run(new JarFallback(installed, fix));
                LOG.warn("{} has replaced the deployed jar of version {}", fix.file(), fix.version());
                return result;
            } catch (RestoreException second) {
                LOG.warn("{} is no fix: {}", fix.file(), second.getMessage());
                throw failure;
            }
        }
    }

    /** Adds this attempt's fix to the jars that were unpacked into a directory. */
    void storeIn(Path directory) throws IOException, RestoreException {
        if (fix == null) {
            return;
        }
        List<StoredJar> deployed = StoredJar.inUse(directory).stream()
                .filter(jar -> jar.isDeployed() && jar.version() == fix.version())
                .toList();
        if (deployed.isEmpty()) {
            throw new RestoreException(
                    RestoreException.Kind.NOT_THERE,
                    fix.file() + " has version " + fix.version()
                            + ", of which the backup has no deployed jar; to fix another version, put its jar in 'variants'");
        }
        for (StoredJar jar : deployed) {
            fix.storeIn(directory, jar.fingerprint());
        }
    }

    /** Instead of {@link #storeIn}, for a directory that must not change. The installed jar then runs the version. */
    List<StateMachineProvider> withoutReplaced(List<StateMachineProvider> builds) {
        return builds.stream()
                .filter(build ->
                        fix == null || !VariantJar.isDeployed(build) || build.specificationVersion() != fix.version())
                .toList();
    }

    /** Whether an installed jar must leave a version to the deployed jar in this directory. */
    boolean prefersDeployed(Path directory) throws IOException {
        return !isOnlyAttempt || StoredJar.in(directory).stream().anyMatch(jar -> jar.fix() != null);
    }

    /** Runs a replay on a directory's jars. It has no time limit, because a jar that is slow has not failed. */
    <T> T replay(Path directory, JarFailures.Replay<T> replay)
            throws IOException, DamagedDataException, RestoreException {
        if (fix == null) {
            next = FixedJar.among(installed, directory).orElse(null);
        }
        return replay.run();
    }
}
