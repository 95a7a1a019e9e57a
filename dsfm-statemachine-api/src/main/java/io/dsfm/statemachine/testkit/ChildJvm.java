package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.testkit.TestKitFailure.Check;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A child JVM that executes steps on request. It has the same class path, different {@link JvmSettings}, and an empty
 * working directory.
 *
 * <p>Failure: if the process does not start, exits early or times out, methods throw an {@link UncheckedIOException}
 * that includes its standard error.
 */
final class ChildJvm implements AutoCloseable {

    /** A banned action that the child JVM observed. */
    record Observation(Check check, int step, String text) {}

    /** Precedes the first response; the JVM itself may print anything before it. */
    static final byte[] MAGIC = "dsfm-testkit-process\n".getBytes(StandardCharsets.US_ASCII);

    /** The timeout for starting and for executing steps. Both take seconds on an idle machine. */
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private final JvmSettings jvmSettings;
    private final Duration timeout;
    private final Path directory;
    private final Process process;
    private final DataOutputStream out;
    private final DataInputStream in;
    private final List<Observation> observations = new ArrayList<>();
    private final List<StateMachineProvider> providers;
    private final Set<String> excusedFiles = new HashSet<>();
    private List<String> allowed = List.of();
    private final String settings;

    private ChildJvm(
            JvmSettings jvmSettings,
            List<StateMachineProvider> providers,
            Map<String, String> environment,
            Duration timeout)
            throws IOException {
        this.jvmSettings = jvmSettings;
        this.providers = providers;
        this.timeout = timeout;
        directory = Files.createTempDirectory("dsfm-testkit-").toRealPath();
        Files.createDirectories(directory.resolve("tmp"));
        ProcessBuilder builder = new ProcessBuilder(command(jvmSettings, directory))
                .directory(Files.createDirectories(directory.resolve("work")).toFile())
                .redirectError(directory.resolve("errors").toFile());
        builder.environment().putAll(environment);
        moveOptionsBeforeOurs(builder.environment());
        process = builder.start();
        out = new DataOutputStream(process.getOutputStream());
        in = new DataInputStream(process.getInputStream());
        settings = exchange("startup", TIMEOUT, this::introduce);
    }

    static ChildJvm start(JvmSettings jvmSettings, List<StateMachineProvider> providers) {
        return start(jvmSettings, providers, Map.of(), TIMEOUT);
    }

    /**
     * Starts a child JVM.
     *
     * @param environment variables in addition to those of this process
     * @param timeout the timeout for each request, after which the process is killed
     */
    static ChildJvm start(
            JvmSettings jvmSettings,
            List<StateMachineProvider> providers,
            Map<String, String> environment,
            Duration timeout) {
        try {
            return new ChildJvm(jvmSettings, providers, environment, timeout);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start a child JVM: jvmSettings=" + jvmSettings, e);
        }
    }

    private static List<String> command(JvmSettings jvmSettings, Path directory) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        // Pass on this JVM's options, which the state machines may need. If an option is repeated, the last one wins.
        for (String argument : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
            if (argument.startsWith("--") || argument.startsWith("-D")) {
                command.add(argument);
            }
        }
        command.add("-XX:+IgnoreUnrecognizedVMOptions");
        // Keep the JVM's own logging, such as GC logs, out of the protocol stream.
        command.add("-Xlog:disable");
        command.add("-Xlog:all=warning:stderr");
        command.add("-XX:+DisplayVMOutputToStderr");
        command.add("-XX:TieredStopAtLevel=1");
        command.add("-Djava.io.tmpdir=" + directory.resolve("tmp"));
        command.add("-XX:FlightRecorderOptions=stackdepth=256,repository=" + directory.resolve("flight"));
        command.addAll(jvmSettings.options());
        command.add("-cp");
        command.add(Stream.of(System.getProperty("java.class.path"), System.getProperty("jdk.module.path", ""))
                .flatMap(path -> Stream.of(path.split(File.pathSeparator, -1)))
                .filter(entry -> !entry.isEmpty())
                .map(entry -> Path.of(entry).toAbsolutePath().toString())
                .collect(Collectors.joining(File.pathSeparator)));
        command.add(ChildJvmMain.class.getName());
        return command;
    }

    /**
     * The JVM reads _JAVA_OPTIONS after the command line, where it would override our options; JAVA_TOOL_OPTIONS is
     * read before.
     */
    private static void moveOptionsBeforeOurs(Map<String, String> environment) {
        String later = environment.remove("_JAVA_OPTIONS");
        if (later != null) {
            environment.merge("JAVA_TOOL_OPTIONS", later, (earlier, more) -> earlier + " " + more);
        }
    }

    /** Sends the providers' names, and returns the child's settings. */
    private String introduce() throws IOException {
        out.writeInt(providers.size());
        for (StateMachineProvider provider : providers) {
            ProviderName.of(provider).writeTo(out);
        }
        out.flush();
        // The first byte of MAGIC does not recur in it, so no backtracking is needed.
        for (int matched = 0; matched < MAGIC.length; ) {
            byte next = in.readByte();
            if (next != MAGIC[matched]) {
                matched = 0; // this byte may still be the first
            }
            if (next == MAGIC[matched]) {
                matched++;
            }
        }
        return in.readUTF();
    }

    /** The locale, time zone and charset that the child JVM actually uses. */
    String settings() {
        return settings;
    }

    /** Exempts the methods whose names start with these prefixes, unless they are the JDK's, from watched runs. */
    ChildJvm allowing(List<String> prefixes) {
        allowed = prefixes;
        return this;
    }

    /** The banned actions observed in all watched runs so far. */
    List<Observation> observations() {
        return observations;
    }

    /** Reruns a variant, and returns the first step with a banned action, or {@link Shrinker#NO_FAILURE}. */
    int firstSeen(Check check, int variant, List<Step> steps) {
        int before = observations.size();
        run(variant, steps, true);
        return observations.stream()
                .skip(before)
                .filter(seen -> seen.check() == check && seen.step() >= 0)
                .mapToInt(Observation::step)
                .min()
                .orElse(Shrinker.NO_FAILURE);
    }

    /**
     * Executes steps on new instances of a variant.
     *
     * @param variant the variant's index among the providers
     * @param isWatched whether to record the use of files, threads and sockets
     */
    Trace run(int variant, List<Step> steps, boolean isWatched) {
        String name = providers.get(variant).variant();
        return exchange("the execution of " + steps.size() + " steps by '" + name + "'", timeout, () -> {
            out.writeInt(variant);
            out.writeBoolean(isWatched);
            writeTexts(out, allowed);
            writeTexts(out, new Recording(steps).lines());
            out.flush();
            long[] digests = new long[in.readInt()];
            for (int i = 0; i < digests.length; i++) {
                digests[i] = in.readLong();
            }
            Trace trace = new Trace(digests, in.readUTF(), in.readUTF(), in.readUTF());
            for (int left = in.readInt(); left > 0; left--) {
                observations.add(new Observation(Check.valueOf(in.readUTF()), in.readInt(), in.readUTF()));
            }
            excusedFiles.addAll(readTexts(in));
            return trace;
        });
    }

    static void writeTexts(DataOutputStream out, Collection<?> values) throws IOException {
        out.writeInt(values.size());
        for (Object value : values) {
            byte[] text = value.toString().getBytes(StandardCharsets.UTF_8);
            out.writeInt(text.length);
            out.write(text);
        }
    }

    static List<String> readTexts(DataInputStream in) throws IOException {
        List<String> texts = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            byte[] text = new byte[in.readInt()];
            in.readFully(text);
            texts.add(new String(text, StandardCharsets.UTF_8));
        }
        return texts;
    }

    /** Files that the state machines left in the working or temporary directory. */
    List<String> filesLeft() {
        List<String> left = new ArrayList<>();
        for (String folder : List.of("work", "tmp")) {
            try (Stream<Path> files = Files.walk(directory.resolve(folder))) {
                files.filter(Files::isRegularFile)
                        .filter(file -> !excusedFiles.contains(file.toString()))
                        .map(file -> directory.relativize(file).toString())
                        .filter(name -> !name.contains("hsperfdata"))
                        .sorted()
                        .forEach(left::add);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return left;
    }

    private interface Exchange<T> {
        T run() throws IOException;
    }

    /** Kills the process if the exchange takes too long, which unblocks this thread. */
    private <T> T exchange(String what, Duration limit, Exchange<T> exchange) {
        CompletableFuture<Process> answered = new CompletableFuture<>();
        answered.orTimeout(limit.toNanos(), TimeUnit.NANOSECONDS).exceptionally(late -> process.destroyForcibly());
        try {
            return exchange.run();
        } catch (IOException e) {
            String fate = answered.isCompletedExceptionally() ? "hung and was killed after " + limit : "exited early";
            String problem = "the child JVM " + fate + " during " + what;
            throw new UncheckedIOException(problem + ": jvmSettings=" + jvmSettings + ", stderr: " + errors(), e);
        } finally {
            answered.complete(process);
        }
    }

    private String errors() {
        try {
            process.destroyForcibly().waitFor();
            return Files.readString(directory.resolve("errors"), StandardCharsets.ISO_8859_1);
        } catch (IOException | InterruptedException e) {
            return e.toString();
        }
    }

    @Override
    public void close() {
        process.destroyForcibly();
        try (Stream<Path> files = Files.walk(directory)) {
            process.waitFor();
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete a temporary directory: directory=" + directory, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
