package io.dsfm.service.testkit;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.dsfm.service.schema.Schema;
import io.dsfm.service.testkit.Experience.Recipe;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.GeneratedTypes;
import io.dsfm.statemachine.testkit.SeededRandom;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the method, caller and request of each call to a service. It executes nothing, and learns from the calls that are
 * reported to have succeeded, whenever and in whatever order that happens.
 *
 * <p>{@link MessageGenerator} builds a request, and asks {@link ValueReuse} for each value that is not a boundary value.
 * {@link Experience} keeps the successful calls, each as an {@link Exchange}.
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

        boolean hasWeight(MethodDescriptor method) {
            return weights.containsKey(method.getName());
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

    /**
     * A call, and how it was built.
     *
     * @param parents the exchanges that supplied its values
     * @param recipe null if the request is based on an example, without which the recipe would not work
     */
    record Choice(
            MethodDescriptor method,
            String caller,
            Message request,
            List<Exchange> parents,
            @Nullable Recipe recipe) {}

    private static final Recipe ALL_NEW = new Recipe(Map.of());
    private static final int ALL_NEW_ONE_IN = 16;
    private static final int GUESS_ONE_IN = 2;
    private static final int PRACTICED_GUESS_ONE_IN = 4;
    private static final int ANY_CALLER_ONE_IN = 4;
    /** A method that cannot succeed must not take the turns of the others for ever. */
    private static final int PRACTICE_CALLS_MAX = 500;

    private final Settings settings;
    private final SeededRandom random;
    private final MessageGenerator messages;
    private final Experience experience;
    private final Map<MethodDescriptor, Long> callCounts = new HashMap<>();
    /** Each method is listed as many times as its weight says. */
    private final List<MethodDescriptor> commands = new ArrayList<>();

    private final List<MethodDescriptor> queries = new ArrayList<>();

    CallGenerator(ServiceDescriptor service, Settings settings, SeededRandom random) {
        this.settings = settings;
        this.random = random;
        this.messages = new MessageGenerator(random);
        this.experience = new Experience(random);
        for (MethodDescriptor method : service.getMethods()) {
            (Schema.isQuery(method) ? queries : commands).addAll(Collections.nCopies(settings.weight(method), method));
        }
    }

    /** The calls with which a run starts, in order. */
    List<Choice> examples() {
        return settings.examples().stream()
                .map(example -> new Choice(example.method(), example.caller(), example.request(), List.of(), null))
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
        return next(pickMethod(commands), nowNanos);
    }

    /** Requires {@link #hasQueries}. */
    Choice nextQuery(long nowNanos) {
        return next(pickMethod(queries), nowNanos);
    }

    /** Methods without a weight of their own give half of their turns to those among them that still need practice. */
    private MethodDescriptor pickMethod(List<MethodDescriptor> methods) {
        MethodDescriptor method = pick(methods);
        if (!settings.hasWeight(method) && random.chance(1, 2)) {
            List<MethodDescriptor> needy =
                    methods.stream().filter(this::needsPractice).toList();
            method = needy.isEmpty() ? method : pick(needy);
        }
        callCounts.merge(method, 1L, Long::sum);
        return method;
    }

    private boolean needsPractice(MethodDescriptor method) {
        return !settings.hasWeight(method)
                && !experience.isPracticed(method)
                && callCounts.getOrDefault(method, 0L) < PRACTICE_CALLS_MAX;
    }

    private Choice next(MethodDescriptor method, long nowNanos) {
        List<Example> examples = settings.examples().stream()
                .filter(example -> example.method().equals(method))
                .toList();
        FieldPath root = experience.requestRoot(method);
        ValueReuse reuse = new ValueReuse(experience, random, method, pickRecipe(method));
        if (examples.isEmpty() || random.chance(1, 3)) {
            Message request = messages.next(method.getInputType(), root, reuse, nowNanos);
            return new Choice(method, caller(reuse.parents()), request, reuse.parents(), reuse.usedRecipe());
        }
        Message example = pick(examples).request();
        Message request = random.chance(1, 4) ? example : messages.vary(example, root, reuse, nowNanos);
        return new Choice(method, caller(reuse.parents()), request, reuse.parents(), null);
    }

    /** Returns null for a guess. Guessing continues after a success, since other recipes may reach other code. */
    private @Nullable Recipe pickRecipe(MethodDescriptor method) {
        if (random.chance(1, ALL_NEW_ONE_IN)) {
            return ALL_NEW;
        }
        boolean isGuess = random.chance(1, experience.isPracticed(method) ? PRACTICED_GUESS_ONE_IN : GUESS_ONE_IN);
        return isGuess ? null : experience.pickRecipe(method).orElse(null);
    }

    /** Mostly returns the caller of the first parent, who may own what the request names. */
    private String caller(List<Exchange> parents) {
        if (settings.callers().isEmpty()) {
            return "";
        }
        // An example may be anonymous, although no generated call is.
        boolean hasOwner =
                !parents.isEmpty() && settings.callers().contains(parents.get(0).caller());
        if (hasOwner && !random.chance(1, ANY_CALLER_ONE_IN)) {
            return parents.get(0).caller();
        }
        return pick(settings.callers());
    }

    void onSuccess(Choice call, Message response, List<Message> events) {
        experience.addExchange(call, response, events);
        if (call.recipe() != null) {
            experience.addRecipe(call.method(), call.recipe());
        }
    }

    private <T> T pick(List<T> values) {
        return values.get(random.below(values.size()));
    }
}
