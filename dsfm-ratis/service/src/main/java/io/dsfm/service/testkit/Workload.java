package io.dsfm.service.testkit;

import com.google.protobuf.Descriptors.MethodDescriptor;
import io.dsfm.service.runtime.ServiceProvider;
import io.dsfm.service.schema.Schema;
import io.dsfm.service.testkit.CallGenerator.Choice;
import io.dsfm.service.wire.Reply;
import io.dsfm.statemachine.internal.FieldDigest;
import io.dsfm.statemachine.testkit.InputSource;
import io.dsfm.statemachine.testkit.ReachableCode;
import io.dsfm.statemachine.testkit.Recording;
import io.dsfm.statemachine.testkit.SeededRandom;
import io.dsfm.statemachine.testkit.StateMachineTestKit;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The calls of a test run. They are generated while one instance executes them, so that requests can use the ids from
 * earlier responses. That instance's fields are watched meanwhile.
 */
final class Workload {

    record Plan(long seed, int count, CallGenerator.Settings settings, List<String> allowed) {}

    private record Call(byte[] bytes, long clientId, String caller, long stepNanos) {}

    private static final int QUERY_ONE_IN = 4;
    private static final int DEADLINE_ONE_IN = 48;
    /** Two deliveries per command on average: one for a call, and one for its reply. */
    private static final int NO_DELIVERY_ONE_IN = 3;

    private static final int DENIAL_ONE_IN = 8;
    private static final int FIRINGS_PER_CALL_MAX = 64;
    /** Time does not jump to deadlines more than 100 years away. */
    private static final long LAST_NANOS = InputSource.START_NANOS + 100L * 365 * 86_400 * 1_000_000_000L;

    /** Supplies the SPI kit's usual client ids and time steps. */
    private static final InputSource USUAL = random -> new byte[0];

    private final Plan plan;
    private final ServiceDriver driver;
    private final SeededRandom random;
    private final CallGenerator generator;
    private final FieldWatch fields;
    private final List<Call> commands = new ArrayList<>();
    private final List<Call> queries = new ArrayList<>();
    private final Map<String, Long> successes = new LinkedHashMap<>();
    /** The commands and timers so far, in the syntax of a {@link Recording}. */
    private final List<String> steps = new ArrayList<>();

    private long deliveries;
    private @Nullable AssertionError failure;
    private @Nullable Call failedQuery;

    private Workload(Plan plan, ServiceDriver driver) {
        this.plan = plan;
        this.driver = driver;
        this.random = new SeededRandom(plan.seed());
        this.generator = new CallGenerator(driver.provider().model().service(), plan.settings(), random);
        this.fields = new FieldWatch(
                driver.machine().service(), ReachableCode.staticFields(driver.provider()), plan.allowed());
    }

    /** Throws {@link AssertionError} if a call changes a field. */
    static Workload generate(ServiceProvider provider, Plan plan) {
        try (ServiceDriver driver = new ServiceDriver(provider)) {
            driver.machine().pretendToBeShard();
            Workload workload = new Workload(plan, driver);
            workload.generate(provider.model().service().getMethods());
            return workload;
        }
    }

    private void generate(List<MethodDescriptor> methods) {
        for (MethodDescriptor method : methods) {
            if (plan.settings().weight(method) > 0) {
                successes.put(method.getName(), 0L);
            }
        }
        generator.examples().forEach(this::call);
        for (int i = 0; i < plan.count() && failure == null; i++) {
            if (generator.hasCommands()) {
                call(generator.nextCommand(driver.nowNanos()));
            }
            boolean isQueryDue = !generator.hasCommands() || random.chance(1, QUERY_ONE_IN);
            if (isQueryDue && generator.hasQueries()) {
                call(generator.nextQuery(driver.nowNanos()));
            }
            if (driver.provider().usesCalls()) {
                deliverSome();
            }
        }
    }

    private void deliverSome() {
        CallPort port = new CallPort(driver.provider().application(), driver::submitAsLeader, driver::queryAsLeader);
        while (failure == null && !random.chance(1, NO_DELIVERY_ONE_IN)) {
            List<String> peers = port.peers();
            if (peers.isEmpty()) {
                return;
            }
            DeliveryStep step = pickStep(peers.get(random.below(peers.size())).equals(port.name));
            long clientId = USUAL.clientId(random);
            deliveries++;
            commands.add(new Call(step.encode(), clientId, "", 0));
            record("input 1 0 " + clientId + " " + HexFormat.of().formatHex(step.encode()));
            watch(() -> driver.deliver(step, clientId), step.encode());
            driver.clearEvents();
        }
    }

    private DeliveryStep pickStep(boolean isOwnCall) {
        if (!isOwnCall) {
            return random.chance(1, 2) ? DeliveryStep.PEER_RESPONSE : DeliveryStep.PEER_REJECTION;
        }
        if (random.chance(1, 2)) {
            return DeliveryStep.REPLY;
        }
        return random.chance(1, DENIAL_ONE_IN) ? DeliveryStep.DENIAL : DeliveryStep.CALL;
    }

    /** How many of the commands are {@link DeliveryStep}s. */
    long deliveries() {
        return deliveries;
    }

    private void call(Choice choice) {
        MethodDescriptor method = choice.method();
        String caller = choice.caller();
        byte[] bytes = Calls.encode(method, choice.request());
        long clientId = USUAL.clientId(random);
        long endNanos = driver.nowNanos();
        if (Schema.isQuery(method)) {
            queries.add(new Call(bytes, clientId, caller, 0));
        } else {
            // The examples come first, and no timer should get between them.
            boolean isJump = commands.size() > plan.settings().examples().size()
                    && random.chance(1, DEADLINE_ONE_IN)
                    && driver.nextDeadlineNanos() < LAST_NANOS;
            endNanos = Math.max(endNanos + USUAL.stepNanos(random), isJump ? driver.nextDeadlineNanos() : 0);
            commands.add(new Call(bytes, clientId, caller, endNanos - driver.nowNanos()));
            for (int left = FIRINGS_PER_CALL_MAX; left > 0 && driver.nextDeadlineNanos() <= endNanos; left--) {
                long dueNanos = endNanos;
                record("timers 1 deadline+0 1");
                watch(() -> driver.tryFire(dueNanos), null);
            }
            record("input 1 " + (endNanos - driver.nowNanos()) + " " + clientId + " "
                    + HexFormat.of().formatHex(bytes) + Recording.callerSuffix(caller));
        }
        driver.moveTo(endNanos);
        boolean hadFailed = failure != null;
        watch(() -> learn(choice, driver.call(method, bytes, clientId, caller)), bytes);
        if (Schema.isQuery(method) && !hadFailed && failure != null) {
            failedQuery = queries.get(queries.size() - 1);
        }
    }

    private void record(String step) {
        if (failure == null) {
            steps.add(step);
        }
    }

    private void learn(Choice choice, Reply reply) {
        if (reply.code() == null) {
            MethodDescriptor method = choice.method();
            successes.merge(method.getName(), 1L, Long::sum);
            generator.onSuccess(choice, driver.parse(method.getOutputType(), reply.response()), driver.events());
        }
        driver.clearEvents();
    }

    /** Runs a call, or a timer if {@code call} is null, and checks that no field changes. */
    private void watch(Runnable step, byte @Nullable [] call) {
        try {
            step.run();
        } catch (AssertionError e) {
            failure = failure != null
                    ? failure
                    : new AssertionError(e.getMessage() + "\n  call: " + text(call), e.getCause());
        }
        Optional<Field> changed = fields.changed();
        if (changed.isPresent()) {
            String name = FieldDigest.name(changed.get());
            throw new AssertionError("state outside the tables: the "
                    + (Modifier.isStatic(changed.get().getModifiers()) ? "static field " : "field ") + name + " changed"
                    + "\n  call: " + text(call)
                    + "\n  Fields are not rolled back, compared or saved in snapshots. Keep the state in a table, or, if it"
                    + " cannot affect results, call allow(\"" + name + "\").");
        }
    }

    private String text(byte @Nullable [] call) {
        return call == null ? "a timer" : driver.provider().textFormat().formatInput(ByteBuffer.wrap(call));
    }

    /** For each method that was called, how often it succeeded. */
    Map<String, Long> successes() {
        return successes;
    }

    /**
     * Throws if a handler's exception ended the generation.
     *
     * @param kit replays the steps up to the exception, to find the few that cause it
     */
    void throwIfFailed(StateMachineTestKit kit) {
        if (failure == null) {
            return;
        }
        Call query = failedQuery;
        if (query != null) {
            // The SPI has no way to mark an answer as failed, so the kit sees the exception only through an invariant.
            kit.invariant(text(query.bytes()) + " does not throw", machine -> {
                Loopback.unwrap(machine).query(query.caller(), ByteBuffer.wrap(query.bytes()), cause -> {
                    if (cause instanceof RuntimeException unchecked) {
                        throw unchecked;
                    }
                    throw new AssertionError(cause);
                });
                return true;
            });
        }
        if (!steps.isEmpty()) {
            kit.replay(Recording.of(steps.toArray(String[]::new)))
                    .inThisProcessOnly()
                    .run();
        }
        throw failure;
    }

    /** Returns the commands, with their callers and times. */
    InputSource commands() {
        return new Source(commands, false);
    }

    /** Returns the queries in random order, since the SPI kit asks for only a few. */
    InputSource queries() {
        return new Source(queries, true);
    }

    private static final class Source implements InputSource {

        private final List<Call> calls;
        private final boolean isShuffled;
        private int next;
        private Call last = new Call(new byte[0], 1, "", 0);

        Source(List<Call> calls, boolean isShuffled) {
            this.calls = calls;
            this.isShuffled = isShuffled;
        }

        @Override
        public byte @Nullable [] next(SeededRandom random) {
            if (next == calls.size()) {
                return null;
            }
            last = calls.get(isShuffled ? random.below(calls.size()) : next++);
            return last.bytes();
        }

        @Override
        public long clientId(SeededRandom random) {
            return last.clientId();
        }

        @Override
        public String caller(SeededRandom random) {
            return last.caller();
        }

        @Override
        public long stepNanos(SeededRandom random) {
            return last.stepNanos();
        }

        @Override
        public boolean keepsTime() {
            return true;
        }
    }
}
