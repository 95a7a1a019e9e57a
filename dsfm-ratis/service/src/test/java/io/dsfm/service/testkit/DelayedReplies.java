package io.dsfm.service.testkit;

import com.google.protobuf.Descriptors.MethodDescriptor;
import io.dsfm.service.runtime.ServiceProvider;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Reply;
import io.dsfm.statemachine.internal.CallSource;
import io.dsfm.statemachine.testkit.SeededRandom;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Executes the calls of a source as a group under faults would: replies come late and out of order, and some never do. */
final class DelayedReplies {

    private static final int DELAY_CALLS_MAX = 50;
    private static final int LOST_ONE_IN = 20;

    private DelayedReplies() {}

    /** Returns how many calls of each method succeeded. */
    static Map<String, Long> run(ServiceProvider provider, CallSource source, int count) {
        Map<String, Long> successes = new LinkedHashMap<>();
        provider.model().methodNames().forEach(method -> successes.put(method, 0L));
        Map<Integer, List<Runnable>> deliveriesByStep = new HashMap<>();
        SeededRandom random = new SeededRandom(0);
        try (ServiceDriver driver = new ServiceDriver(provider)) {
            for (int step = 0; step < count; step++) {
                CallSource.Call call = source.next(driver.nowNanos());
                MethodDescriptor method = provider.model()
                        .requireMethod(
                                Envelope.decode(ByteBuffer.wrap(call.bytes())).name());
                Reply reply = driver.call(method, call.bytes(), call.clientId(), call.caller());
                if (reply.code() == null) {
                    successes.merge(method.getName(), 1L, Long::sum);
                }
                List<byte[]> events = driver.events().stream()
                        .map(event ->
                                new Envelope(event.getDescriptorForType().getFullName(), event.toByteArray()).encode())
                        .toList();
                driver.clearEvents();
                if (!random.chance(1, LOST_ONE_IN)) {
                    deliveriesByStep
                            .computeIfAbsent(step + random.below(DELAY_CALLS_MAX + 1), absent -> new ArrayList<>())
                            .add(() -> source.onReply(call, reply.encode(), events));
                }
                deliveriesByStep.getOrDefault(step, List.of()).forEach(Runnable::run);
            }
        }
        return successes;
    }
}
