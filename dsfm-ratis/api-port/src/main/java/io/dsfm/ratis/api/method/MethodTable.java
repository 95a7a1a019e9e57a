package io.dsfm.ratis.api.method;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import io.dsfm.ratis.api.call.Answer;
import io.dsfm.ratis.api.call.CallOptions;
import io.dsfm.ratis.api.call.Fate;
import io.dsfm.ratis.api.call.Methods;
import io.dsfm.ratis.api.call.Refusal;
import io.dsfm.ratis.api.call.Tracing;
import io.dsfm.ratis.api.call.UnaryMethod;
import io.dsfm.ratis.api.forward.Forwarding;
import io.dsfm.ratis.network.access.ReadLog;
import io.dsfm.ratis.network.api.ApiHost;
import io.dsfm.service.schema.Schema;
import io.dsfm.service.text.JsonMessages;
import io.dsfm.service.wire.Canonical;
import io.grpc.Status.Code;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The methods of the application version that the node runs, and the port's own. The first lookup after an activation
 * rebuilds the table.
 *
 * <p>Threading: thread-safe.
 */
public final class MethodTable implements Methods {

    private static final Logger LOG = LoggerFactory.getLogger(MethodTable.class);

    private final ApiHost host;
    private final Forwarding forwarder;
    private final ObjLongConsumer<Answer> metrics;
    private final Tracing tracing;
    private final Health health;
    private final ReadLog reads = new ReadLog("api");
    private final List<UnaryMethod> builtIn = new ArrayList<>();
    /** By the identity of the encoded schema. */
    private final Map<byte[], Version> earlier = Collections.synchronizedMap(new IdentityHashMap<>());

    private volatile Version version;

    /** What one schema provides. */
    private record Version(byte[] encoded, @Nullable Schema schema, Map<String, UnaryMethod> byName) {}

    /** Creates the table; {@code metrics} receives each answer and its latency in nanoseconds. */
    public MethodTable(ApiHost host, Forwarding forwarder, ObjLongConsumer<Answer> metrics, Tracing tracing) {
        this.tracing = tracing;
        this.host = host;
        this.forwarder = forwarder;
        this.metrics = metrics;
        this.health = new Health(host::isReady, this::services);
        builtIn.addAll(new GroupMethods(host, forwarder).all());
        builtIn.add(health.check());
        version = build(new byte[0], false);
    }

    /** Returns {@code package.Service/Method}. */
    public static String fullName(MethodDescriptor method) {
        return method.getService().getFullName() + "/" + method.getName();
    }

    public Health health() {
        return health;
    }

    /** Returns the active version's schema, or null if the state machine is not a service. */
    public @Nullable Schema schema() {
        return current().schema();
    }

    /** Returns the application's service, if there is one, and then the port's own. */
    public List<ServiceDescriptor> services() {
        Schema schema = schema();
        return schema == null
                ? List.of(GroupMethods.SERVICE, Health.SERVICE)
                : List.of(schema.service(), GroupMethods.SERVICE, Health.SERVICE);
    }

    /**
     * Converts an empty request and response of every method, and sends nothing to the group. Loading the schema and the
     * converters would otherwise block the event loop during the first call.
     */
    public void preload() {
        for (ServiceDescriptor service : services()) {
            JsonMessages json = new JsonMessages(service.getFile());
            for (MethodDescriptor method : service.getMethods()) {
                try {
                    Descriptor input = method.getInputType();
                    Canonical.request(DynamicMessage.getDefaultInstance(input), json.parse(input, "{}", 1));
                    json.format(method.getOutputType(), new byte[0]);
                } catch (InvalidProtocolBufferException | RuntimeException e) { // such as for a required field
                    LOG.debug("cannot preload a method: method={}, {}", method.getFullName(), e.toString());
                }
            }
        }
    }

    @Override
    public @Nullable UnaryMethod find(String fullName) {
        return current().byName().get(fullName);
    }

    @Override
    public List<String> names() {
        return List.copyOf(current().byName().keySet());
    }

    @Override
    public Refusal unknown(String fullName) {
        boolean isStreaming = services().stream()
                .flatMap(service -> service.getMethods().stream())
                .anyMatch(
                        method -> method.isServerStreaming() && fullName(method).equals(fullName));
        if (isStreaming) {
            return new Refusal(Code.UNIMPLEMENTED, "streaming method, use gRPC: " + Refusal.quote(fullName));
        }
        Refusal unknown = Methods.super.unknown(fullName);
        if (host.isSchemaInDoubt()) {
            return new Refusal(
                    Code.UNAVAILABLE,
                    "this node may not have reached the active version, retry on another node: "
                            + unknown.getMessage());
        }
        return unknown;
    }

    @Override
    public @Nullable UnaryMethod findAt(String fullName, long index) {
        byte[] encoded = host.earlierSchemaAt(index);
        if (encoded == null) {
            return null;
        }
        UnaryMethod method = earlier.computeIfAbsent(encoded, schema -> build(schema, true))
                .byName()
                .get(fullName);
        return method != null && isServiceCommand(method) ? method : null;
    }

    /** Only the application's commands leave a result whose encoding depends on the version. */
    private boolean isServiceCommand(UnaryMethod method) {
        boolean isOfPort =
                builtIn.contains(method) || method.descriptor().getService().equals(GroupMethods.SERVICE);
        return !isOfPort && !Schema.isQuery(method.descriptor());
    }

    @Override
    public CompletableFuture<Answer> orFirstResult(
            Answer answer,
            String fullName,
            CallOptions options,
            Function<UnaryMethod, CompletableFuture<Answer>> repeat) {
        boolean isMisfit = answer.code() == Code.INVALID_ARGUMENT || answer.code() == Code.UNIMPLEMENTED;
        if (options.key() == null || answer.fate() != Fate.NOT_EXECUTED || !isMisfit) {
            return completedFuture(answer);
        }
        // Only a known key may be forwarded: the active version would execute a new call without the fields it lacks.
        return host.indexOfKey(options.caller().keyOwner(), options.key())
                .thenCompose(index -> {
                    UnaryMethod method = index == Answer.NO_INDEX ? null : findAt(fullName, index);
                    return method == null
                            ? completedFuture(answer)
                            : repeat.apply(method).thenApply(MethodTable::orKeyReused);
                })
                .exceptionally(failure -> Answer.notExecuted(
                        Code.UNAVAILABLE,
                        "this node cannot tell yet whether another version executed the call, retry on another node: "
                                + answer.message()));
    }

    /** A request that does not fit the version that executed its key is not the first one, whatever else is wrong. */
    private static Answer orKeyReused(Answer answer) {
        if (answer.fate() == Fate.NOT_EXECUTED && answer.code() == Code.INVALID_ARGUMENT) {
            return Answer.notExecuted(
                    answer.code(), "the idempotency key was already used for a different request; use a new key");
        }
        return answer;
    }

    @Override
    public Tracing tracing() {
        return tracing;
    }

    @Override
    public void onAnswered(Answer answer, long elapsedNanos) {
        metrics.accept(answer, elapsedNanos);
    }

    /** Compares the schemas by identity, which costs a call nothing: the host returns one array for each version. */
    private Version current() {
        Version known = version;
        return known.encoded() == host.schema() ? known : refresh();
    }

    private synchronized Version refresh() {
        byte[] encoded = host.schema();
        if (version.encoded() != encoded) {
            version = build(encoded, false);
        }
        return version;
    }

    private Version build(byte[] encoded, boolean isEarlier) {
        Schema schema = decode(encoded);
        List<UnaryMethod> methods = new ArrayList<>();
        if (schema != null) {
            JsonMessages json = new JsonMessages(schema);
            for (MethodDescriptor method : schema.service().getMethods()) {
                methods.add(new ServiceMethods(host, forwarder, isEarlier).of(method, json));
            }
        }
        methods.addAll(new TableMethods(host, forwarder, reads).all(schema));
        methods.addAll(builtIn);
        Map<String, UnaryMethod> byName = new LinkedHashMap<>();
        methods.forEach(method -> byName.put(fullName(method.descriptor()), method));
        return new Version(encoded, schema, byName);
    }

    /** A state machine on the SPI may have a schema in a format of its own. */
    private static @Nullable Schema decode(byte[] encoded) {
        try {
            return encoded.length == 0 ? null : Schema.decode(encoded);
        } catch (IllegalArgumentException e) {
            LOG.info("the API port offers only dsfm.v1.Group for this application: {}", e.getMessage());
            return null;
        }
    }
}
