package io.dsfm.service.testkit;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import io.dsfm.service.Service;
import io.dsfm.service.Services;
import io.dsfm.service.State;
import io.dsfm.service.runtime.ServiceProvider;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.internal.CheckPlan;
import io.dsfm.statemachine.testkit.Recording;
import io.dsfm.statemachine.testkit.StateMachineTestKit;
import io.dsfm.statemachine.testkit.TestKit;
import io.dsfm.statemachine.testkit.TestKitReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * A property-based test of a service, with calls that it generates from the .proto file.
 *
 * <pre>{@code
 * ServiceTestKit.of(Ledger.class)
 *         .invariant("no overdraft", state -> state.table("accounts", Keys.LONG, Account.getDefaultInstance())
 *                 .scan().stream().allMatch(row -> row.value().getCents() >= 0))
 *         .run();
 * }</pre>
 *
 * <p>It checks that no handler throws anything but a rejection, that no call changes a field, and that the invariants hold.
 * It also makes the checks of {@link StateMachineTestKit}, on every storage engine on the class path.
 *
 * <p>A service with shard keys runs as one group, in which {@code isLocal} is false for half of the keys. The calls that it
 * sends to itself are delivered after random delays, and some are denied. Other groups respond with an empty message, or reject.
 *
 * <p>Threading: one thread.
 *
 * <p>Failure: {@link #run} throws {@link AssertionError}. An invalid setting throws {@link IllegalArgumentException}.
 */
public final class ServiceTestKit implements TestKit {

    private static final int DEFAULT_COUNT = 2_000;
    private static final int WEIGHT_MAX = 1_000;
    /** Engines differ only in storage, and the disk is slow, so their comparison is shorter. */
    private static final int ENGINE_COUNT_DIVISOR = 4;

    private final List<StateMachineProvider> providers;
    private final ServiceProvider heap;
    private final Map<String, Integer> weights = new HashMap<>();
    private final List<CallGenerator.Example> examples = new ArrayList<>();
    private final List<String> allowed = new ArrayList<>();
    private final List<Consumer<StateMachineTestKit>> settings = new ArrayList<>();
    private final List<String> callers = new ArrayList<>();
    private String exampleCaller = "";
    private boolean isReplay;
    private long seed = 1;
    private int count = DEFAULT_COUNT;

    private ServiceTestKit(Class<?> service) {
        providers = new ArrayList<>(Services.variants(service));
        heap = (ServiceProvider) providers.get(0);
    }

    /**
     * Tests a service class.
     *
     * @throws IllegalArgumentException if the class is not a valid service
     */
    public static ServiceTestKit of(Class<?> service) {
        return new ServiceTestKit(service);
    }

    /** Checks that another implementation of the service has the same outputs and tables. */
    public ServiceTestKit beside(Class<?> implementation) {
        providers.add(Services.variant(implementation, "heap"));
        return this;
    }

    /**
     * Checks a property of the tables after each command or timer that changes them.
     *
     * @param holds reads tables through {@link State#table}, and returns false or throws if the property is violated
     */
    public ServiceTestKit invariant(String name, Predicate<State> holds) {
        return configure(kit -> kit.invariant(
                name, machine -> holds.test(Loopback.unwrap(machine).reader())));
    }

    /**
     * Sets how often a method is called, relative to the others: from 0 (never) to 1,000. Methods without a weight count as 1
     * each, and share their calls so that those that have seldom succeeded get more.
     */
    public ServiceTestKit weight(String method, int weight) {
        if (weight < 0 || weight > WEIGHT_MAX) {
            throw new IllegalArgumentException(
                    "weight out of range: weight=" + weight + ", accepted: 0 to " + WEIGHT_MAX);
        }
        weights.put(heap.model().requireMethod(method).getName(), weight);
        return this;
    }

    /** Adds an example request. The run starts with the examples in order, and later repeats and varies them. */
    public ServiceTestKit example(String method, Message request) {
        MethodDescriptor rpc = heap.model().requireMethod(method);
        examples.add(CallGenerator.Example.of(rpc, exampleCaller, Calls.encode(rpc, request)));
        return this;
    }

    /** Like {@link #example(String, Message)}, with the request in JSON. */
    public ServiceTestKit example(String method, String json) {
        MethodDescriptor rpc = heap.model().requireMethod(method);
        examples.add(CallGenerator.Example.of(rpc, exampleCaller, Calls.encode(heap, rpc, json)));
        return this;
    }

    /**
     * Adds a caller, such as {@code token:ann}, who also makes the examples that follow. Each generated call comes from one
     * of the added callers. By default, all calls are anonymous.
     */
    public ServiceTestKit caller(String name) {
        exampleCaller = Objects.requireNonNull(name, "name");
        callers.add(name);
        return this;
    }

    /** Sets the random seed; the default is 1. */
    public ServiceTestKit seed(long newSeed) {
        seed = newSeed;
        return this;
    }

    /** Sets the number of commands to generate; the default is 2,000. */
    public ServiceTestKit count(int newCount) {
        if (newCount < 1) {
            throw new IllegalArgumentException("nothing to execute: count=" + newCount + ", accepted: from 1");
        }
        count = newCount;
        return this;
    }

    /**
     * Exempts fields from the search for state, and code from the bytecode scan. Use it for what cannot affect results,
     * such as metrics.
     *
     * @param prefix a prefix of qualified names, such as {@code com.example.Ledger.callCounter}
     */
    public ServiceTestKit allow(String prefix) {
        if (prefix.isBlank()) {
            throw new IllegalArgumentException("everything would be allowed: prefix='" + prefix + "'");
        }
        allowed.add(prefix);
        return configure(kit -> kit.allow(prefix));
    }

    /** Checks a counterexample from a failure message, instead of the generated calls. */
    public ServiceTestKit replay(Recording recording) {
        isReplay = true;
        return configure(kit -> kit.replay(recording));
    }

    /**
     * Changes other settings of the underlying kit, as in {@code configure(StateMachineTestKit::inThisProcessOnly)}.
     *
     * <p>{@code previousBuild} needs a build of the same version, because a service executes only its own version.
     */
    public ServiceTestKit configure(Consumer<StateMachineTestKit> setting) {
        settings.add(setting);
        return this;
    }

    @Override
    public CheckPlan plan() {
        StateMachineTestKit kit = StateMachineTestKit.of(heap).rejections(ServiceCalls::isRejection);
        settings.forEach(setting -> setting.accept(kit));
        return new ServicePlan(heap, new CallGenerator.Settings(weights, examples, callers), kit.plan());
    }

    /** Runs the test. If a method never succeeded, it prints a warning. */
    public ServiceTestReport run() {
        Workload workload = Workload.generate(
                heap,
                isReplay
                        ? new Workload.Plan(seed, 0, new CallGenerator.Settings(weights, List.of(), callers), allowed)
                        : new Workload.Plan(
                                seed, count, new CallGenerator.Settings(weights, examples, callers), allowed));
        // The heap engine goes first and alone, since shrinking a counterexample creates thousands of instances.
        workload.throwIfFailed(kit(workload, List.of(heap), count));
        TestKitReport checks = kit(workload, List.of(heap), count).run();
        if (providers.size() > 1) {
            boolean hasOneClass = providers.stream().allMatch(other -> other.hostedClass() == heap.hostedClass());
            kit(workload, providers, hasOneClass ? count / ENGINE_COUNT_DIVISOR + 1 : count)
                    .inThisProcessOnly()
                    .run();
        }
        ServiceTestReport report = new ServiceTestReport(
                providers.stream().map(StateMachineProvider::variant).toList(), workload.successes(), checks);
        if (!isReplay && !report.neverSucceeded().isEmpty()) {
            System.getLogger(ServiceTestKit.class.getName())
                    .log(
                            System.Logger.Level.WARNING,
                            "every call was rejected, so add an example() of each method: service="
                                    + heap.hostedClass().getName() + ", methods=" + report.neverSucceeded());
        }
        return report;
    }

    private StateMachineTestKit kit(Workload workload, List<StateMachineProvider> variants, int commands) {
        UnaryOperator<StateMachineProvider> wrapper = heap.usesCalls() ? Loopback::new : UnaryOperator.identity();
        StateMachineTestKit kit = StateMachineTestKit.of(
                        variants.stream().map(wrapper).toArray(StateMachineProvider[]::new))
                .wrapPreviousBuilds(wrapper)
                .inputs(workload::commands)
                .queries(workload::queries)
                .rejections(ServiceCalls::isRejection)
                .outputBytes(heap.hostedClass().getAnnotation(Service.class).outputBytes())
                .seed(seed)
                // The last tenth is for malformed inputs.
                .count(((long) commands + examples.size() + workload.deliveries() * commands / count) * 10 / 9 + 1);
        settings.forEach(setting -> setting.accept(kit));
        return kit;
    }
}
