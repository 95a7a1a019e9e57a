package io.dsfm.ratis.node.monitoring;

import io.dsfm.ratis.network.access.MethodSet;
import io.dsfm.ratis.network.access.ServiceOutline;
import io.dsfm.ratis.support.metrics.LatencyHistogram;
import io.dsfm.ratis.wire.RateLimitedWarning;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.internal.CallRecorder;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Counts and times the calls of one instance by method, and logs the slow ones. It outlives the instance's machines and
 * holds only their names, so the counts continue after a rebuild or a deploy, and no jar's classes are kept.
 *
 * <p>Threading: any thread. Only the first call of a method and a slow call allocate or lock.
 */
final class MethodMetrics implements CallRecorder {

    /** Per kind of call. A service declares its methods, but every deploy can bring new ones. */
    static final int METHODS_MAX = 256;

    static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    // No rpc or message can have these names.
    static final String UNKNOWN = "(unknown)";
    static final String OTHER = "(other)";

    /** The codes with which a service can reject a call. */
    private static final List<String> CODES = List.of(
            "INVALID_ARGUMENT",
            "NOT_FOUND",
            "ALREADY_EXISTS",
            "PERMISSION_DENIED",
            "RESOURCE_EXHAUSTED",
            "FAILED_PRECONDITION",
            "ABORTED",
            "OUT_OF_RANGE",
            "UNIMPLEMENTED",
            "INTERNAL");

    private static final Logger LOG = LoggerFactory.getLogger(MethodMetrics.class);
    /** The subject of a token is any text, which must not forge a log line. */
    private static final Pattern LINE_BREAKING = Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}]");

    /**
     * The calls of one method.
     *
     * @param call the kind of call: input, timer or query
     * @param rejections by code
     */
    record Method(String call, String name, LatencyHistogram times, Map<String, AtomicLong> rejections) {

        Method(String call, String name) {
            this(call, name, LatencyHistogram.wide(), new ConcurrentHashMap<>());
            CODES.forEach(code -> rejections.put(code, new AtomicLong()));
        }
    }

    /** The methods of one kind of call. */
    private record Methods(String call, Map<String, Method> byName) {

        Methods(String call) {
            this(call, new ConcurrentHashMap<>());
        }

        Method of(String name) {
            Method known = byName.get(name);
            if (known != null) {
                return known;
            }
            String label = name.isEmpty() ? UNKNOWN : byName.size() < METHODS_MAX ? name : OTHER;
            known = byName.get(label); // first, since the lambda is an allocation
            return known != null ? known : byName.computeIfAbsent(label, first -> new Method(call, label));
        }
    }

    private final Methods inputs = new Methods("input");
    private final Methods timers = new Methods("timer");
    private final Methods queries = new Methods("query");
    private final RateLimitedWarning slowCalls = new RateLimitedWarning();
    private final Supplier<String> instance;
    private final LongSupplier executedSequence;

    /** Takes the instance's name and the last sequence that it has executed, for the log. */
    MethodMetrics(Supplier<String> instance, LongSupplier executedSequence) {
        this.instance = instance;
        this.executedSequence = executedSequence;
    }

    /** Starts the counters of a build's handlers at zero, because a rate misses what precedes a series' first sample. */
    void declare(byte[] schema) {
        MethodSet rpcs = MethodSet.of(schema);
        if (rpcs.names().isEmpty()) {
            return; // not a service
        }
        // Sorted, so that all nodes have the same methods within the limit.
        for (String name : new TreeSet<>(rpcs.names())) {
            (rpcs.queries().contains(name) ? queries : inputs).of(name);
        }
        ServiceOutline outline = ServiceOutline.of(schema);
        outline.replyHandlers().forEach(inputs::of);
        outline.timers().forEach(timers::of);
        new TreeSet<>(rpcs.queries()).forEach(inputs::of); // a query can also be submitted
        inputs.of("");
        queries.of("");
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public void onInput(InputContext context, String name, String code, long durationNanos) {
        Method method = (context.clientId() == InputContext.NO_CLIENT ? timers : inputs).of(name);
        count(method, code, durationNanos);
        if (durationNanos >= SLOW_NANOS) {
            logSlow(method, context.sequence(), context.caller(), durationNanos);
        }
    }

    @Override
    public void onQuery(String caller, String name, String code, long durationNanos) {
        Method method = queries.of(name);
        count(method, code, durationNanos);
        if (durationNanos >= SLOW_NANOS) {
            logSlow(method, executedSequence.getAsLong(), caller, durationNanos);
        }
    }

    private static void count(Method method, String code, long durationNanos) {
        if (durationNanos != NOT_RUN) {
            method.times().recordConcurrently(durationNanos);
        }
        if (!code.isEmpty()) {
            AtomicLong count = method.rejections().get(code); // first, since computeIfAbsent may lock
            if (count == null) {
                count = method.rejections().computeIfAbsent(code, first -> new AtomicLong());
            }
            count.incrementAndGet();
        }
    }

    /** Each method has its own limit, so that a slow report does not hide a slow command. */
    private void logSlow(Method method, long sequence, String caller, long durationNanos) {
        String text = "slow " + method.call() + ": method=" + method.name() + ", sequence=" + sequence + ", caller="
                + LINE_BREAKING.matcher(caller).replaceAll("?") + ", durationMillis="
                + TimeUnit.NANOSECONDS.toMillis(durationNanos) + ", instance=" + instance.get();
        // Not a warning, because a cold JVM or a garbage collection makes any call slow once.
        slowCalls.log(LOG, Level.INFO, method.call() + " " + method.name(), text);
    }

    /** Returns the methods that have been declared or called since the node started. */
    List<Method> methods() {
        return Stream.of(inputs, timers, queries)
                .flatMap(kind -> kind.byName().values().stream())
                .toList();
    }
}
