package io.dsfm.service.testkit;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.dsfm.service.Rejection;
import io.dsfm.service.schema.Schema;
import io.dsfm.service.testkit.CallGenerator.Choice;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Reply;
import io.dsfm.statemachine.internal.CallSource;
import io.dsfm.statemachine.testkit.SeededRandom;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Generates the calls of {@code dsfm check}, from descriptors alone. Replies and events may come from another version of the
 * service, so whatever does not fit the schema is ignored.
 *
 * <p>Threading: one thread.
 */
final class ServiceCallSource implements CallSource {

    private record Pending(byte[] bytes, Choice choice) {}

    private static final int QUERY_ONE_IN = 3;
    private static final int CLIENTS = 6;
    /** Some calls never get a reply, so the oldest are forgotten. */
    private static final int PENDING_MAX = 1_024;

    private final Schema schema;
    private final SeededRandom random;
    private final CallGenerator generator;
    private final List<Choice> examples;
    private final Deque<Pending> pending = new ArrayDeque<>();
    private int nextExample;

    ServiceCallSource(Schema schema, CallGenerator.Settings settings, long seed) {
        this.schema = schema;
        this.random = new SeededRandom(seed);
        this.generator = new CallGenerator(schema.service(), settings, random);
        this.examples = generator.examples();
    }

    @Override
    public int orderedCalls() {
        return examples.size();
    }

    @Override
    public Call next(long nowNanos) {
        Choice choice = choose(nowNanos);
        byte[] bytes = Calls.encode(choice.method(), choice.request());
        if (pending.size() == PENDING_MAX) {
            pending.removeLast();
        }
        pending.addFirst(new Pending(bytes, choice));
        return new Call(bytes, Schema.isQuery(choice.method()), random.between(1, CLIENTS), choice.caller());
    }

    private Choice choose(long nowNanos) {
        if (nextExample < examples.size()) {
            return examples.get(nextExample++);
        }
        if (generator.hasCommands() && generator.hasQueries()) {
            return random.chance(1, QUERY_ONE_IN) ? generator.nextQuery(nowNanos) : generator.nextCommand(nowNanos);
        }
        if (generator.hasCommands()) {
            return generator.nextCommand(nowNanos);
        }
        if (generator.hasQueries()) {
            return generator.nextQuery(nowNanos);
        }
        throw new IllegalStateException("no method to call; give at least one a positive weight: service="
                + schema.service().getFullName());
    }

    @Override
    public void onReply(Call call, byte[] reply, List<byte[]> events) {
        Optional<Choice> choice = removePending(call);
        if (choice.isEmpty()) {
            return;
        }
        Optional<Message> response = response(choice.get().method().getOutputType(), reply);
        if (response.isPresent()) {
            List<Message> parsed =
                    events.stream().flatMap(event -> event(event).stream()).toList();
            generator.onSuccess(choice.get(), response.get(), parsed);
        }
    }

    /** A call is recognized by its array, since equal bytes may be in flight twice. */
    private Optional<Choice> removePending(Call call) {
        Optional<Pending> found =
                pending.stream().filter(sent -> sent.bytes() == call.bytes()).findFirst();
        found.ifPresent(pending::remove);
        return found.map(Pending::choice);
    }

    /** Returns nothing unless the call succeeded. */
    private static Optional<Message> response(Descriptor type, byte[] bytes) {
        Reply reply;
        try {
            reply = Reply.decode(ByteBuffer.wrap(bytes));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
        return reply.code() == null ? parse(type, reply.response()) : Optional.empty();
    }

    private Optional<Message> event(byte[] bytes) {
        Envelope event;
        try {
            event = Envelope.decode(ByteBuffer.wrap(bytes));
        } catch (Rejection e) {
            return Optional.empty();
        }
        return Optional.ofNullable(schema.message(event.name())).flatMap(type -> parse(type, event.body()));
    }

    private static Optional<Message> parse(Descriptor type, byte[] bytes) {
        try {
            return Optional.of(DynamicMessage.newBuilder(type).mergeFrom(bytes).buildPartial());
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty();
        }
    }
}
