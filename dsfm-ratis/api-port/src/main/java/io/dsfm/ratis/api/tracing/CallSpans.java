package io.dsfm.ratis.api.tracing;

import io.dsfm.ratis.api.call.Answer;
import io.dsfm.ratis.api.call.CallTrace;
import io.dsfm.ratis.proto.InputTiming;
import io.dsfm.ratis.wire.RateLimitedWarning;
import io.grpc.Status.Code;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The spans of one call: a server span, with a child for each stage of its input. All are created after the answer, with
 * explicit times. They have no application data, such as a request, a key, a caller or the message of a rejection.
 *
 * <p>The leader's times are ages, which are counted back from their arrival. The network's delay in both directions
 * therefore counts as queued.
 *
 * <p>Threading: one thread at a time, ordered by the call's future.
 */
final class CallSpans implements CallTrace {

    private static final Logger LOG = LoggerFactory.getLogger(CallSpans.class);
    private static final RateLimitedWarning FAILURES = new RateLimitedWarning();

    /** The codes that are a server's errors by OpenTelemetry's conventions for gRPC. */
    private static final Set<Code> ERRORS = EnumSet.of(
            Code.UNKNOWN, Code.DEADLINE_EXCEEDED, Code.UNIMPLEMENTED, Code.INTERNAL, Code.UNAVAILABLE, Code.DATA_LOSS);

    private final Tracer tracer;
    private final Context parent;
    private final String name;
    private final Attributes attributes;
    private final Instant start = Instant.now();
    private final long startNanos = System.nanoTime();

    private @Nullable InputTiming timing;
    /** When the timing arrived, counted from the start. */
    private long timedNanos;

    CallSpans(Tracer tracer, Context parent, String name, Attributes attributes) {
        this.tracer = tracer;
        this.parent = parent;
        this.name = name;
        this.attributes = attributes;
    }

    @Override
    public void onTiming(InputTiming arrived) {
        timing = arrived;
        timedNanos = System.nanoTime() - startNanos;
    }

    @Override
    public void end(Answer answer) {
        try {
            report(answer, start.plusNanos(System.nanoTime() - startNanos));
        } catch (RuntimeException e) { // from a sampler or span processor of the embedding program
            FAILURES.log(LOG, Level.WARN, "report", "cannot report a call to its trace: " + e);
        }
    }

    private void report(Answer answer, Instant end) {
        Span span = tracer.spanBuilder(name)
                .setParent(parent)
                .setSpanKind(SpanKind.SERVER)
                .setStartTimestamp(start)
                .setAllAttributes(attributes)
                .setAttribute("rpc.response.status_code", answer.code().name())
                .setAttribute("dsfm.outcome", answer.fate().text())
                .startSpan();
        if (answer.sequence() != Answer.NO_SEQUENCE) {
            span.setAttribute("dsfm.sequence", answer.sequence());
        }
        if (!answer.shard().isEmpty()) {
            span.setAttribute("dsfm.shard", answer.shard());
        }
        if (ERRORS.contains(answer.code())) {
            span.setStatus(StatusCode.ERROR);
            span.setAttribute("error.type", answer.code().name());
        }
        if (timing != null && timing.getDuplicate()) {
            span.setAttribute("dsfm.duplicate", true);
        } else if (timing != null && span.isRecording()) {
            reportStages(parent.with(span), timing);
        }
        span.end(end);
    }

    private void reportStages(Context call, InputTiming ages) {
        Instant appended = ago(ages.getAppendedAgeNanos());
        Instant executing = ago(ages.getExecutingAgeNanos());
        reportStage(call, "queued", start, appended);
        reportStage(call, "replicating", appended, ago(ages.getReplicatedAgeNanos()));
        if (executing.isAfter(appended)) {
            reportStage(call, "queued for execution", appended, executing);
        }
        reportStage(call, "executing", executing, ago(ages.getExecutedAgeNanos()));
    }

    private void reportStage(Context call, String stage, Instant from, Instant to) {
        tracer.spanBuilder(stage)
                .setParent(call)
                .setStartTimestamp(from)
                .startSpan()
                .end(to);
    }

    /** Never before the call's start, even if the leader's clock runs faster. */
    private Instant ago(long ageNanos) {
        return start.plusNanos(Math.max(0, timedNanos - ageNanos));
    }
}
