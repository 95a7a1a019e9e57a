package io.dsfm.service.testkit;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.dsfm.service.schema.Schema;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.GeneratedTypes;
import io.dsfm.statemachine.testkit.SeededRandom;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * Chooses the method, caller and request of each call to a service. It executes nothing, and learns from the calls that are
 * reported to have succeeded, whenever and in whatever order that happens.
 */
final class CallGenerator {

    /** What a test has said about its calls. */
    record Settings(Map<String, Integer> weights, List<Example> examples, List<String> callers) {

        static final Settings DEFAULT = new Settings(Map.of(), List.of(), List.of());

        Settings {
            weights = Map.copyOf(weights);
            examples = List.copyOf(examples);
            callers = List.copyOf(callers);
        }

        int weight(MethodDescriptor method) {
            return weights.getOrDefault(method.getName(), 1);
        }
    }

    record Example(MethodDescriptor method, String caller, Message request) {

        static Example of(MethodDescriptor method, String caller, byte[] call) {
            byte[] body = Envelope.decode(ByteBuffer.wrap(call)).body();
            return new Example(
                    method,
                    caller,
                    GeneratedTypes.parse(DynamicMessage.getDefaultInstance(method.getInputType()), body));
        }
    }

    record Choice(MethodDescriptor method, String caller, Message request) {}

    private final Settings settings;
    private final SeededRandom random;
    private final MessageGenerator messages;
    /** Each method is listed as many times as its weight says. */
    private final List<MethodDescriptor> commands = new ArrayList<>();

    private final List<MethodDescriptor> queries = new ArrayList<>();

    CallGenerator(ServiceDescriptor service, Settings settings, SeededRandom random) {
        this.settings = settings;
        this.random = random;
        this.messages = new MessageGenerator(random);
        for (MethodDescriptor method : service.getMethods()) {
            (Schema.isQuery(method) ? queries : commands).addAll(Collections.nCopies(settings.weight(method), method));
        }
    }

    /** The calls with which a run starts, in order. */
    List<Choice> examples() {
        return settings.examples().stream()
                .map(example -> new Choice(example.method(), example.caller(), example.request()))
                .toList();
    }

    boolean hasCommands() {
        return !commands.isEmpty();
    }

    boolean hasQueries() {
        return !queries.isEmpty();
    }

    /** Requires {@link #hasCommands}. */
    Choice nextCommand(long nowNanos) {
        return next(pick(commands), nowNanos);
    }

    /** Requires {@link #hasQueries}. */
    Choice nextQuery(long nowNanos) {
        return next(pick(queries), nowNanos);
    }

    private Choice next(MethodDescriptor method, long nowNanos) {
        List<Example> examples = settings.examples().stream()
                .filter(example -> example.method().equals(method))
                .toList();
        String caller = settings.callers().isEmpty() ? "" : pick(settings.callers());
        if (examples.isEmpty() || random.chance(1, 3)) {
            return new Choice(method, caller, messages.next(method.getInputType(), nowNanos));
        }
        Message example = pick(examples).request();
        return new Choice(method, caller, random.chance(1, 4) ? example : messages.vary(example, nowNanos));
    }

    void onSuccess(Choice call, Message response, List<Message> events) {
        messages.remember(call.request());
        events.forEach(messages::remember);
        messages.remember(response);
    }

    private <T> T pick(List<T> values) {
        return values.get(random.below(values.size()));
    }
}
