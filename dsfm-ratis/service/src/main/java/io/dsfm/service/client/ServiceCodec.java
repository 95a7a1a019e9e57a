package io.dsfm.service.client;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.Message;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.stream.StreamResult;
import io.dsfm.service.Code;
import io.dsfm.service.Rejection;
import io.dsfm.service.schema.Schema;
import io.dsfm.service.wire.CallMessages.Call;
import io.dsfm.service.wire.CallMessages.Receipt;
import io.dsfm.service.wire.Canonical;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Fields;
import io.dsfm.service.wire.GeneratedTypes;
import io.dsfm.service.wire.Reply;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts between a service's messages and the bytes of {@code GroupClient} and {@code ResultStream}. Use it to read the
 * result stream, to journal inputs, or to choose a release level.
 *
 * <p>Threading: thread-safe.
 *
 * <p>Failure: bytes that are not from this service cause {@link IllegalArgumentException}.
 */
public final class ServiceCodec {

    private final Schema schema;
    private final GeneratedTypes types;

    private ServiceCodec(Class<?> proto, ServiceDescriptor service) {
        schema = Schema.of(service, List.of(), List.of());
        types = new GeneratedTypes(proto.getClassLoader());
    }

    /**
     * Returns the codec for the only service in a .proto file.
     *
     * @param proto the file's outer class
     */
    public static ServiceCodec of(Class<?> proto) {
        List<ServiceDescriptor> services = file(proto).getServices();
        if (services.size() != 1) {
            throw new IllegalArgumentException("expected exactly one service: proto=" + proto.getName() + ", found="
                    + names(services) + "; choose among several with ServiceCodec.of(proto, name)");
        }
        return new ServiceCodec(proto, services.get(0));
    }

    /** Returns the codec for one of several services in a .proto file. */
    public static ServiceCodec of(Class<?> proto, String name) {
        FileDescriptor file = file(proto);
        ServiceDescriptor service = file.findServiceByName(name);
        if (service == null) {
            throw new IllegalArgumentException(
                    "unknown service: name='" + name + "', accepted: " + names(file.getServices()));
        }
        return new ServiceCodec(proto, service);
    }

    private static FileDescriptor file(Class<?> proto) {
        String problem = "not the outer class of a .proto file: proto=" + proto.getName();
        try {
            if (proto.getMethod("getDescriptor").invoke(null) instanceof FileDescriptor file) {
                return file;
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(problem, e);
        }
        throw new IllegalArgumentException(problem);
    }

    private static List<String> names(List<ServiceDescriptor> services) {
        return services.stream().map(ServiceDescriptor::getName).toList();
    }

    /**
     * Encodes a command for {@code submit}, or a query for {@code query}.
     *
     * @param method the name of the rpc, such as {@code Transfer}
     * @throws IllegalArgumentException if there is no such rpc, or if it takes another type
     */
    public byte[] encode(String method, Message request) {
        GeneratedTypes.requireType(schema.requireMethod(method).getInputType(), request, "request", method);
        return new Envelope(method, request.toByteArray()).encode();
    }

    /** Encodes as the API port does, so that equal requests match under an idempotency key. */
    byte[] encodeCanonical(String method, Message request) {
        try {
            return new Envelope(method, Canonical.request(request, request.toByteArray())).encode();
        } catch (Rejection e) {
            return encode(method, request); // the service rejects it in the usual way
        }
    }

    /**
     * Decodes the reply to a command or to a call that another group has sent, or the answer to a query.
     *
     * @throws RejectedException if the call was rejected
     */
    public <R extends Message> R reply(byte[] bytes, Class<R> type) {
        return reply(bytes, GeneratedTypes.prototype(type), null);
    }

    /**
     * Decodes the result of a command.
     *
     * @throws RejectedException if the call was rejected
     */
    public <R extends Message> Executed<R> executed(Result result, Class<R> type) {
        return executed(result, GeneratedTypes.prototype(type));
    }

    /** Returns a result's events in order, except those whose types the .proto file and its imports do not declare. */
    public List<Message> events(StreamResult result) {
        return decode(result.events().stream().map(StreamResult.Event::payload));
    }

    /** Returns a result's events of one type, in order. */
    public <E extends Message> List<E> events(StreamResult result, Class<E> type) {
        return decode(result.events().stream().map(StreamResult.Event::payload), type);
    }

    /** Returns the event type for a {@code ResultFilter}. It is a hash, so other events may occasionally pass too. */
    public static int eventType(Class<? extends Message> type) {
        return Envelope.eventType(
                GeneratedTypes.prototype(type).getDescriptorForType().getFullName());
    }

    Schema schema() {
        return schema;
    }

    <R extends Message> Executed<R> executed(Result result, R prototype) {
        return new Executed<>(
                reply(result.reply(), prototype, result),
                decode(result.events().stream().map(Result.Event::payload)),
                result);
    }

    <R extends Message> R reply(byte[] bytes, R prototype, @Nullable Result result) {
        Reply reply = handlersReply(Reply.decode(ByteBuffer.wrap(bytes)));
        Code code = reply.code();
        if (code != null) {
            throw new RejectedException(reply.method(), code, reply.message(), result);
        }
        GeneratedTypes.requireType(
                schema.requireMethod(reply.method()).getOutputType(), prototype, "response", reply.method());
        return GeneratedTypes.parse(prototype, reply.response());
    }

    /** Unwraps the result of a call from another group. A duplicate's must not look like a second execution. */
    private static Reply handlersReply(Reply reply) {
        if (reply.code() != null || !reply.method().startsWith("$")) {
            return reply;
        }
        Receipt receipt = reply.method().equals(Call.NAME) ? Receipt.read(Fields.of(reply.response())) : null;
        Reply inner = receipt == null || receipt.stream() == 0 ? null : receipt.asReply();
        if (inner == null) {
            throw new IllegalArgumentException(
                    "the result has no response, because its input has executed no rpc: input=" + reply.method()
                            + "; read only its events");
        }
        return inner;
    }

    private List<Message> decode(Stream<byte[]> payloads) {
        List<Message> events = new ArrayList<>();
        payloads.map(ServiceCodec::envelope).forEachOrdered(event -> {
            Descriptor type = schema.message(event.name());
            if (type != null) {
                events.add(GeneratedTypes.parse(types.prototype(type), event.body()));
            }
        });
        return List.copyOf(events);
    }

    static <E extends Message> List<E> decode(Stream<byte[]> payloads, Class<E> type) {
        E prototype = GeneratedTypes.prototype(type);
        return payloads.map(ServiceCodec::envelope)
                .filter(event ->
                        event.name().equals(prototype.getDescriptorForType().getFullName()))
                .map(event -> GeneratedTypes.parse(prototype, event.body()))
                .toList();
    }

    private static Envelope envelope(byte[] payload) {
        try {
            return Envelope.decode(ByteBuffer.wrap(payload));
        } catch (Rejection e) {
            throw new IllegalArgumentException("not the event of a service; check which application the group runs", e);
        }
    }
}
