package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.application.host.HostCommand;
import io.dsfm.ratis.application.host.InheritedOptions;
import io.dsfm.ratis.application.jar.Build;
import io.dsfm.ratis.application.jar.BuildIdentity;
import io.dsfm.ratis.application.jar.VariantJar;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.ProcessOptions;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.support.disk.TemporaryDirectory;
import io.dsfm.ratis.support.memory.HostMemory;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Restores a snapshot in a short-lived child JVM, which shares no classes and no heap with the node. {@link CheckMain} is the
 * other side.
 *
 * <p>The child gets only memory that the node cannot need, and is killed as soon as that is no longer so.
 *
 * <p>Threading: one thread, which blocks.
 */
final class CheckProcess {

    /** The child's memory outside its heap. */
    private static final long OVERHEAD_BYTES = 96L << 20;

    private static final long HEAP_BYTES_MIN = 48L << 20;
    private static final long WATCH_MILLIS = 200;
    private static final long TIMEOUT_NANOS = TimeUnit.HOURS.toNanos(1);

    private final SnapshotStore store;
    private final NodeConfig config;
    private final BooleanSupplier isCancelled;

    CheckProcess(SnapshotStore store, NodeConfig config, BooleanSupplier isCancelled) {
        this.store = store;
        this.config = config;
        this.isCancelled = isCancelled;
    }

    /**
     * Whether a child would find this very provider. It cannot find an object that an embedding program has put into its catalog,
     * and another provider of the same name would prove nothing.
     */
    static boolean canLoad(Build build) {
        if (build.profile().hasProgram()) {
            return false;
        }
        return build.provider() instanceof VariantJar
                || isListed(build.provider().getClass());
    }

    private static boolean isListed(Class<?> provider) {
        try {
            return ServiceLoader.load(StateMachineProvider.class, ClassLoader.getSystemClassLoader()).stream()
                    .anyMatch(listed -> listed.type().equals(provider));
        } catch (ServiceConfigurationError | LinkageError e) {
            return false; // the child would meet the same error
        }
    }

    CheckResult run(Build build, SnapshotName snapshot) throws InterruptedException {
        ProcessOptions own = build.profile().process();
        long heapBytes = Math.min(
                HostMemory.spareBytes() - OVERHEAD_BYTES,
                own == null ? Runtime.getRuntime().maxMemory() : Long.MAX_VALUE);
        if (heapBytes < HEAP_BYTES_MIN) {
            return CheckResult.inconclusive("the container has no memory to spare for a second copy of the state");
        }
        try {
            Process child = start(own, heapBytes);
            try {
                send(request(build, snapshot), child.getOutputStream());
                return await(child);
            } finally {
                child.destroyForcibly().waitFor();
                TemporaryDirectory.deleteAbandonedMachines();
            }
        } catch (IOException | UncheckedIOException e) {
            return CheckResult.inconclusive(e.toString());
        }
    }

    private static Process start(@Nullable ProcessOptions own, long heapBytes) throws IOException {
        // The compiler's work would be wasted on one restore, and would count against the container's CPU quota.
        List<String> options =
                List.of("-Xmx" + (heapBytes >> 20) + "m", "-Xms16m", "-Xmn8m", "-XX:TieredStopAtLevel=1");
        ProcessOptions jvm =
                new ProcessOptions(own == null ? null : own.java(), options, List.of(), ProcessOptions.NEVER);
        ProcessBuilder builder = new ProcessBuilder(HostCommand.ofLowestPriority(jvm, CheckMain.class))
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        // The variables may name an agent with a port. A command line would show passwords to other users.
        builder.environment().keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "_JAVA_OPTIONS"));
        builder.environment().put("JDK_JAVA_OPTIONS", inherited(own));
        return builder.start();
    }

    private static String inherited(@Nullable ProcessOptions own) {
        return InheritedOptions.ofInstance(own).stream()
                .map(CheckProcess::quoted)
                .collect(Collectors.joining(" "));
    }

    /** The launcher has no escapes, but joins adjacent quoted parts. */
    private static String quoted(String option) {
        return '"' + option.replace("\"", "\"'\"'\"") + '"';
    }

    private Properties request(Build build, SnapshotName snapshot) {
        Path jar = build.profile().jar();
        Properties request = new Properties();
        request.setProperty(CheckMain.GROUP, store.identity().group());
        request.setProperty(CheckMain.APPLICATION, store.identity().application());
        request.setProperty(CheckMain.VARIANT, build.provider().variant());
        request.setProperty(CheckMain.JAR, jar == null ? "" : jar.toString());
        request.setProperty(CheckMain.BUILD, Long.toString(BuildIdentity.of(build, config.dataDirectory())));
        request.setProperty(CheckMain.DATA_DIRECTORY, config.dataDirectory().toString());
        request.setProperty(CheckMain.SNAPSHOT, snapshot.file().toString());
        request.setProperty(
                CheckMain.OUTPUT_BYTES, Integer.toString(config.limits().outputBytes()));
        build.profile().settings().forEach((key, value) -> request.setProperty(CheckMain.SETTING + key, value));
        return request;
    }

    /** The stream stays open, because its end tells the child that the node has gone. */
    private static void send(Properties request, OutputStream child) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        request.store(bytes, null);
        new DataOutputStream(child).writeInt(bytes.size());
        bytes.writeTo(child);
        child.flush();
    }

    private CheckResult await(Process child) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        while (!child.waitFor(WATCH_MILLIS, TimeUnit.MILLISECONDS)) {
            if (isCancelled.getAsBoolean() || System.nanoTime() - startNanos > TIMEOUT_NANOS) {
                return CheckResult.inconclusive("it has not finished in time");
            }
            if (HostMemory.spareBytes() < 0) {
                return CheckResult.inconclusive("the container's memory has run short");
            }
        }
        return CheckMain.parse(child.inputReader(StandardCharsets.UTF_8).lines().toList())
                .orElse(CheckResult.inconclusive(
                        "its process was killed or ran out of memory, exitCode=" + child.exitValue()));
    }
}
