package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.application.jar.OlderBudgets;
import io.dsfm.ratis.core.base.machine.MachineCall;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeKind;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts and logs the inputs on which an instance failed and produced a {@linkplain Outcome#isFallback fallback}. Each
 * place in the code is rate-limited separately, so that a frequent bug does not hide another.
 *
 * <p>Threading: the instance's thread. Any thread may call the getters.
 */
final class FallbackLog {

    private static final Logger LOG = LoggerFactory.getLogger(FallbackLog.class);
    /** The number of stack frames that identify a bug. */
    private static final int FRAMES = 8;

    private final RateLimitedWarning limiter = new RateLimitedWarning();

    /** By the label of the build that failed. */
    private final Map<String, Long> counts = new ConcurrentHashMap<>();

    private volatile @Nullable Fault last;

    void onFallback(Instance instance, Outcome fallback, Throwable cause) {
        Fault fault = new Fault(
                Fault.Kind.FAILED,
                new MachineCall(
                        fallback.kind() == OutcomeKind.TIMER_FIRED ? MachineCall.Kind.TIMER : MachineCall.Kind.INPUT,
                        fallback.term(),
                        fallback.logIndex(),
                        fallback.position(),
                        Objects.requireNonNull(fallback.response()).sequence()),
                cause);
        last = fault;
        long number = counts.merge(instance.profile().label(), 1L, Long::sum);
        if (limiter.isDue(place(cause), System.nanoTime())) {
            LOG.error(
                    "the state machine failed on an input and rolled it back; deploy the fix as a new version, since"
                            + " it changes results: instance={}, method={}, sequence={}, index={}, clientId={}, failures={}",
                    instance,
                    fault.method(),
                    fault.call().sequence(),
                    fallback.logIndex(),
                    fallback.clientId(),
                    number,
                    cause);
        }
    }

    /** A replayed failure is not news, unless the budget of an older jar may have failed an acknowledged call. */
    void onReplayed(long sequence, Throwable cause) {
        OlderBudgets.describe(cause)
                .filter(overrun -> limiter.isDue("replayed", System.nanoTime()))
                .ifPresent(overrun -> LOG.warn("a limit failed a replayed call: sequence={}, {}", sequence, overrun));
    }

    /** Identifies a bug by its top stack frames. A host process sends those as part of the message. */
    static String place(Throwable cause) {
        Stream<String> remote = String.valueOf(cause.getMessage()).lines().filter(line -> line.startsWith("\tat "));
        return Stream.concat(remote, Arrays.stream(cause.getStackTrace()).map(StackTraceElement::toString))
                .limit(FRAMES)
                .collect(Collectors.joining(" ", cause.getClass().getName() + " ", ""));
    }

    @Nullable
    Fault last() {
        return last;
    }

    long count(String label) {
        return counts.getOrDefault(label, 0L);
    }
}
