package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.internal.CheckPlan;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A property-based test of an application's variants. It feeds them the same inputs, and checks after every input that each
 * variant keeps the contract of {@link io.dsfm.statemachine.StateMachine} and that all variants agree. The package
 * documentation lists the checks.
 *
 * <pre>{@code
 * TestKitReport report = StateMachineTestKit.of(new PlainProvider(), new FastProvider())
 *         .inputs(() -> random -> new Add(random.below(100)).encode())
 *         .queries(() -> random -> new Total().encode())
 *         .rejections(reply -> reply[0] != 0)
 *         .seed(7)
 *         .count(1_000_000)
 *         .run();
 * assertThat(report.timerFirings()).isPositive();
 * }</pre>
 *
 * <p>Threading: configure and run it on one thread, which also calls the state machines.
 *
 * <p>Failure: {@link #run} throws {@link TestKitFailure}. An invalid setting throws {@link IllegalArgumentException}, which
 * names the value.
 */
public final class StateMachineTestKit implements TestKit {

    private static final long DEFAULT_COUNT = 10_000;
    private static final int DEFAULT_OUTPUT_BYTES = 256 * 1024;
    /** The range of a node's {@code limits.output-bytes}. */
    private static final int MIN_OUTPUT_BYTES = 64;

    static final int MAX_OUTPUT_BYTES = 16 << 20;

    private static final Supplier<InputSource> RANDOM_BYTES = RandomBytes::new;

    private final List<StateMachineProvider> providers;
    private final String discovered;
    private Supplier<? extends InputSource> inputs = RANDOM_BYTES;
    private Supplier<? extends InputSource> queries = () -> random -> null;
    private Predicate<byte[]> isRejection = LogRunner.NO_REJECTIONS;
    private Recording recording = Recording.of();
    private String repeatedBy = "";
    private final List<String> allowed = new ArrayList<>();
    private final List<StateMachineProvider> previous = new ArrayList<>();
    private final List<Path> previousJars = new ArrayList<>();
    private final List<Invariant> invariants = new ArrayList<>();
    private UnaryOperator<StateMachineProvider> previousWrapper = UnaryOperator.identity();
    private boolean isInThisProcessOnly;
    /** Not a logger, because many tests have no logging backend, and would discard the line. */
    private Consumer<String> onWarning = warning -> System.err.println("WARNING: " + warning);

    private long seed = 1;
    private long count = DEFAULT_COUNT;
    private int outputBytes = DEFAULT_OUTPUT_BYTES;

    private StateMachineTestKit(List<StateMachineProvider> providers, String discovered) {
        if (providers.isEmpty()) {
            throw new IllegalArgumentException("no variant to test"
                    + (discovered.isEmpty()
                            ? ""
                            : ": none of '" + discovered + "' is listed in META-INF/services on the class path"));
        }
        this.providers = List.copyOf(providers);
        this.discovered = discovered;
    }

    /** Tests these variants. A single variant is compared with a second instance of itself. */
    public static StateMachineTestKit of(StateMachineProvider... providers) {
        return new StateMachineTestKit(List.of(providers), "");
    }

    /** Tests all variants of an application that {@link ServiceLoader} finds, directly or through a variant source, ordered by name. */
    public static StateMachineTestKit discover(String application) {
        return new StateMachineTestKit(
                Providers.of(application, Thread.currentThread().getContextClassLoader()), application);
    }

    /**
     * Sets the input source; the default is random bytes. A run generates its inputs several times, so {@code sources}
     * must return a new source in the same initial state on every call.
     */
    public StateMachineTestKit inputs(Supplier<? extends InputSource> sources) {
        inputs = sources;
        return this;
    }

    /**
     * Sets the query source, with the same rules as {@link #inputs}. The kit mutates some of the queries. By default,
     * or when the source is exhausted, it uses mutated inputs as queries.
     */
    public StateMachineTestKit queries(Supplier<? extends InputSource> sources) {
        queries = sources;
        return this;
    }

    /** Sets the random seed; the default is 1. */
    public StateMachineTestKit seed(long newSeed) {
        seed = newSeed;
        return this;
    }

    /**
     * Sets the maximum number of inputs; the default is 10,000. In the last tenth of the run, half of the inputs are
     * malformed.
     */
    public StateMachineTestKit count(long newCount) {
        if (newCount < 1) {
            throw new IllegalArgumentException("nothing to execute: count=" + newCount + ", accepted: from 1");
        }
        count = newCount;
        return this;
    }

    /**
     * Sets the output limit for one input; the default is 262,144 bytes, like a node's {@code limits.output-bytes}. As on
     * a node, a version that {@linkplain StateMachineProvider#outputBytes declares} more gets more.
     * {@link io.dsfm.statemachine.Outputs#remainingBytes} says what counts.
     *
     * @param most from 64 to 16,777,216
     */
    public StateMachineTestKit outputBytes(int most) {
        if (most < MIN_OUTPUT_BYTES || most > MAX_OUTPUT_BYTES) {
            throw new IllegalArgumentException("output limit out of range: most=" + most + ", accepted: "
                    + MIN_OUTPUT_BYTES + " to " + MAX_OUTPUT_BYTES);
        }
        outputBytes = most;
        return this;
    }

    /** Replays a recording step by step, instead of generating inputs. */
    public StateMachineTestKit replay(Recording newRecording) {
        recording = newRecording;
        return this;
    }

    /**
     * Checks that rejected inputs leave the state unchanged.
     *
     * @param newIsRejection whether a reply is a rejection
     */
    public StateMachineTestKit rejections(Predicate<byte[]> newIsRejection) {
        isRejection = newIsRejection;
        return this;
    }

    /**
     * Checks a property of the state after each input or timer that changes it.
     *
     * @param holds receives an instance of the first variant, which it must not change; it may also throw
     */
    public StateMachineTestKit invariant(String name, Predicate<StateMachine> holds) {
        invariants.add(new Invariant.OfState(name, holds));
        return this;
    }

    /**
     * Checks a property of the output of each input and timer, such as who may see its events. Only {@link #run} checks
     * it; {@code dsfm check} does not.
     *
     * @param holds receives an instance of the first variant, which it must not change, and the output that the instance
     *     has just produced; it may also throw. The kit repeats and rolls back inputs, so keep no state between calls
     */
    public StateMachineTestKit outputInvariant(String name, BiPredicate<StateMachine, TestOutput> holds) {
        invariants.add(new Invariant.OfOutput(name, holds));
        return this;
    }

    /**
     * Exempts a member, class or package from the bytecode scan, such as {@code java.lang.System.nanoTime} or
     * {@code com.example.metrics}. Code outside the JDK may then also use files, sockets and threads in the child JVMs. Explain
     * in the test why it cannot affect results. An allowed static field causes no warning, but still fails the test if
     * results depend on it.
     *
     * @param prefix a prefix of the qualified name of the caller or the callee
     */
    public StateMachineTestKit allow(String prefix) {
        if (prefix.isBlank()) {
            throw new IllegalArgumentException("everything would be allowed: prefix='" + prefix + "'");
        }
        allowed.add(prefix);
        return this;
    }

    /**
     * Skips the runs in child JVMs. This is faster, and is required for providers that cannot be instantiated by name.
     * The kit then does not check locale, time zone or charset, and finds the use of files and threads only by scanning
     * bytecode.
     */
    public StateMachineTestKit inThisProcessOnly() {
        isInThisProcessOnly = true;
        return this;
    }

    /**
     * Checks that the variants, while they {@linkplain StateMachineProvider#minSpecificationVersion execute an earlier
     * version}, produce the same outputs, answers, digests and snapshots as a build of that version.
     *
     * @param jar the earlier build, with its dependencies; it is loaded in isolation
     */
    public StateMachineTestKit previousBuild(Path jar) {
        previousJars.add(jar);
        return this;
    }

    /** Like {@link #previousBuild(Path)}, for a build whose classes are on the test's class path. */
    public StateMachineTestKit previousBuild(StateMachineProvider provider) {
        previous.add(provider);
        return this;
    }

    /** For a kit that is built on this one and wraps the variants: wraps the providers of the previous builds too. */
    public StateMachineTestKit wrapPreviousBuilds(UnaryOperator<StateMachineProvider> wrapper) {
        previousWrapper = wrapper;
        return this;
    }

    /** Sets a command line that reruns the test, to be included in failure messages. */
    public StateMachineTestKit repeatedBy(String commandLine) {
        repeatedBy = commandLine;
        return this;
    }

    @Override
    public CheckPlan plan() {
        return new KitPlan(
                providers.get(0),
                inputs.equals(RANDOM_BYTES) ? Optional.empty() : Optional.of(inputs),
                queries,
                isRejection.equals(LogRunner.NO_REJECTIONS) ? Optional.empty() : Optional.of(isRejection),
                List.copyOf(invariants),
                List.copyOf(allowed));
    }

    /** Passes each warning about a mutable static field to {@code handler}, instead of printing it to standard error. */
    public StateMachineTestKit onWarning(Consumer<String> handler) {
        onWarning = Objects.requireNonNull(handler, "handler");
        return this;
    }

    /**
     * Runs the test. Prints a warning to standard error for each mutable static field that does not affect results.
     *
     * @return counts of what was checked
     * @throws TestKitFailure if a variant breaks the contract, or the variants disagree
     */
    public TestKitReport run() {
        List<Variant> variants = new ArrayList<>();
        for (StateMachineProvider provider : providers) {
            variants.add(new Variant(String.valueOf(provider.variant()), provider, outputBytes));
        }
        if (variants.size() == 1) {
            variants.add(new Variant(variants.get(0).name() + "/again", providers.get(0), outputBytes));
        }
        variants.set(0, variants.get(0).checking(invariants));
        TestKitReport report = prepare(variants, isInThisProcessOnly).execute(onWarning);
        if (previous.isEmpty() && previousJars.isEmpty()) {
            int oldest = providers.get(0).minSpecificationVersion();
            if (oldest < providers.get(0).specificationVersion()) {
                runEarlier(oldest, List.of());
            }
        }
        previous.forEach(build -> runEarlier(build.specificationVersion(), List.of(build)));
        for (Path jar : previousJars) {
            try (PreviousJar loader = new PreviousJar(jar)) {
                List<StateMachineProvider> builds =
                        loader.providers(providers.get(0).application());
                runEarlier(builds.get(0).specificationVersion(), builds);
            } catch (IOException e) {
                throw new UncheckedIOException("cannot load the previous build: jar=" + jar, e);
            }
        }
        return report;
    }

    /** Runs the variants at an earlier version, beside the builds of that version. */
    private void runEarlier(int version, List<StateMachineProvider> builds) {
        StateMachineProvider own = providers.get(0);
        if (version < own.minSpecificationVersion() || version > own.specificationVersion()) {
            throw new IllegalArgumentException(
                    "the variants do not execute the previous build's version: version=" + version
                            + ", accepted: " + own.minSpecificationVersion() + " to " + own.specificationVersion()
                            + "; lower their minSpecificationVersion");
        }
        List<Variant> variants = new ArrayList<>();
        for (StateMachineProvider build : builds) {
            variants.add(new Variant(build.variant() + "/previous", previousWrapper.apply(build), outputBytes));
        }
        providers.forEach(provider -> variants.add(new Variant(provider.variant(), provider, outputBytes).at(version)));
        prepare(variants, true).executeEarlier();
    }

    private Run prepare(List<Variant> variants, boolean isInProcess) {
        List<String> names = variants.stream().map(Variant::name).toList();
        StepSource.Plan plan = new StepSource.Plan(names, inputs, queries, seed, count);
        FailureText text = new FailureText(
                providers,
                discovered,
                repeatedBy,
                settings(),
                recording.size() > 0 ? "" : "seed(" + seed + ").count(" + count + ")");
        Run.Options options = new Run.Options(plan, recording, List.copyOf(allowed), isInProcess);
        return new Run(providers, new Trial(variants, isRejection), options, text);
    }

    /** The configuration calls that are needed to reproduce a failure, as Java code. */
    private String settings() {
        StringBuilder settings = new StringBuilder();
        allowed.forEach(prefix -> settings.append(".allow(\"").append(prefix).append("\")"));
        for (Path jar : previousJars) {
            settings.append(
                    ".previousBuild(java.nio.file.Path.of(\"" + jar.toString().replace('\\', '/') + "\"))");
        }
        previous.forEach(build -> settings.append(".previousBuild(" + FailureText.creation(build) + ")"));
        if (outputBytes != DEFAULT_OUTPUT_BYTES) {
            settings.append(".outputBytes(").append(outputBytes).append(")");
        }
        if (isInThisProcessOnly) {
            settings.append(".inThisProcessOnly()");
        }
        return settings.toString();
    }

    /** The default inputs. */
    private static final class RandomBytes implements InputSource {

        @Override
        public byte[] next(SeededRandom random) {
            return random.bytes(random.below(64));
        }
    }
}
