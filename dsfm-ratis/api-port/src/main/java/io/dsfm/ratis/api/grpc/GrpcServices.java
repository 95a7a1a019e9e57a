package io.dsfm.ratis.api.grpc;

import io.dsfm.ratis.api.call.Admission;
import io.dsfm.ratis.api.call.Refusal;
import io.dsfm.ratis.api.method.Checks;
import io.dsfm.ratis.api.method.MethodTable;
import io.dsfm.ratis.api.v1.SubscribeRequest;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.node.api.ApiHost;
import io.dsfm.ratis.wire.Transport;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerBuilder;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Everything that the port serves over gRPC.
 *
 * <p>Threading: the port's one event loop, except for {@link #addTo} and {@link #subscribers}.
 */
public final class GrpcServices {

    private static final int SUBSCRIBERS_MAX = 256;
    private static final int REFLECTIONS_MAX = 256;

    private final ApiHost host;
    private final MethodTable methods;
    private final Admission admission;
    private final Supplier<Transport> transport;
    private final OpenStreams subscribers = new OpenStreams("subscribers", SUBSCRIBERS_MAX);
    private final OpenStreams reflections = new OpenStreams("reflection calls", REFLECTIONS_MAX);
    private final OpenStreams watches;

    /** Creates the services; {@code transport} connects to the group on the port's event loop. */
    public GrpcServices(ApiHost host, MethodTable methods, Admission admission, Supplier<Transport> transport) {
        this.host = host;
        this.methods = methods;
        this.admission = admission;
        this.transport = transport;
        // A client that balances by health keeps one watch on each connection.
        this.watches = new OpenStreams("health watches", 2 * host.api().maxConnections());
    }

    /** Registers the services with a server. */
    public void addTo(ServerBuilder<?> server) {
        // Health checks never wait, and bypass the limit so that overload does not make a probe remove the node.
        UnaryHandler check = new UnaryHandler(methods, new Admission(Integer.MAX_VALUE, Integer.MAX_VALUE));
        ServerCallHandler<byte[], byte[]> watch =
                watches.handler((call, request) -> new HealthWatch(call, request, methods.health()));
        Map<String, ServerMethodDefinition<byte[], byte[]>> special = Stream.of(
                        Registry.define("grpc.health.v1.Health/Check", MethodType.UNARY, check),
                        Registry.define("grpc.health.v1.Health/Watch", MethodType.SERVER_STREAMING, watch),
                        Registry.define(
                                "dsfm.v1.Group/Subscribe",
                                MethodType.SERVER_STREAMING,
                                subscribers.handler(this::subscribe)))
                .collect(Collectors.toMap(
                        method -> method.getMethodDescriptor().getFullMethodName(), Function.identity()));
        server.addServices(Reflection.services(reflections));
        server.fallbackHandlerRegistry(new Registry(methods, new UnaryHandler(methods, admission), special));
    }

    /** Returns the number of open result streams. */
    public int subscribers() {
        return subscribers.count();
    }

    /** Reports a change of health to those who watch it. */
    public void onTick() {
        watches.onTick();
    }

    /** Ends all streams, and refuses new ones. */
    public void drain() {
        List.of(watches, subscribers, reflections).forEach(OpenStreams::drain);
    }

    private OpenStreams.Stream subscribe(ServerCall<byte[], byte[]> call, byte[] request) throws Refusal {
        Checks.requireRight(host, UnaryHandler.caller(call), Right.FOLLOW);
        Selection selection =
                Selection.of(Checks.parse(SubscribeRequest.getDefaultInstance(), request), methods.schema());
        return new ResultFeed(
                call,
                selection,
                () -> methods.schema() != null,
                host.clientOptions().build(),
                transport.get());
    }
}
