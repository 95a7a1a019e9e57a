package io.dsfm.ratis.api.grpc;

import com.google.protobuf.Descriptors;
import io.dsfm.ratis.api.call.Admission;
import io.dsfm.ratis.api.call.CallOptions;
import io.dsfm.ratis.api.call.Refusal;
import io.dsfm.ratis.api.forward.OwnShard;
import io.dsfm.ratis.api.method.Checks;
import io.dsfm.ratis.api.method.MethodTable;
import io.dsfm.ratis.api.v1.SubscribeRequest;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.network.access.FairShare;
import io.dsfm.ratis.network.api.ApiHost;
import io.dsfm.ratis.tls.Caller;
import io.dsfm.ratis.wire.Transport;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerBuilder;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoFileDescriptorSupplier;
import io.grpc.protobuf.services.ProtoReflectionService;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Everything that the port serves over gRPC. Methods are looked up for each call, so they follow an activation.
 *
 * <p>Threading: the port's one event loop, except for {@link #addTo} and {@link #subscribers}.
 */
public final class GrpcServices extends HandlerRegistry {

    private static final int SUBSCRIBERS_MAX = 1_024;
    /** Only for callers with the right {@code follow}, so that end users cannot lock out a worker. */
    private static final int SUBSCRIBERS_RESERVED = 16;

    private static final int REFLECTIONS_MAX = 256;

    private final ApiHost host;
    private final MethodTable methods;
    private final UnaryHandler unary;
    private final UnaryHandler healthCheck;
    private final Supplier<Transport> transport;
    /** Limited by {@link #makeRoom}, since that depends on the caller. */
    private final OpenStreams subscribers = new OpenStreams("subscribers", Integer.MAX_VALUE);

    private final OpenStreams reflections = new OpenStreams("reflection calls", REFLECTIONS_MAX);
    private final OpenStreams watches;

    /** Creates the services; {@code transport} connects to the group on the port's event loop. */
    public GrpcServices(ApiHost host, MethodTable methods, Admission admission, Supplier<Transport> transport) {
        this.host = host;
        this.methods = methods;
        this.unary = new UnaryHandler(methods, admission);
        // Health checks never wait, and bypass the limit so that overload does not make a probe remove the node.
        this.healthCheck = new UnaryHandler(methods, new Admission(Integer.MAX_VALUE, Integer.MAX_VALUE));
        this.transport = transport;
        // A client that balances by health keeps one watch on each connection.
        this.watches = new OpenStreams("health watches", 2 * host.api().maxConnections());
    }

    @SuppressWarnings("deprecation") // many clients still speak only v1alpha
    public void addTo(ServerBuilder<?> server) {
        // Interactive tools keep a reflection call open.
        server.addService(ServerInterceptors.intercept(ProtoReflectionServiceV1.newInstance(), reflections));
        server.addService(ServerInterceptors.intercept(ProtoReflectionService.newInstance(), reflections));
        server.fallbackHandlerRegistry(this);
    }

    @Override
    public ServerMethodDefinition<byte[], byte[]> lookupMethod(String fullName, @Nullable String authority) {
        ServerCallHandler<byte[], byte[]> handler = switch (fullName) {
            case "grpc.health.v1.Health/Check" -> healthCheck;
            case "grpc.health.v1.Health/Watch" ->
                watches.handler((call, headers, request) -> new HealthWatch(call, request, methods.health()));
            case "dsfm.v1.Group/Subscribe" -> subscribers.handler(this::subscribe);
            default -> unary;
        };
        MethodDescriptor<byte[], byte[]> method = MethodDescriptor.newBuilder(Bytes.MARSHALLER, Bytes.MARSHALLER)
                .setFullMethodName(fullName)
                .setType(handler instanceof UnaryHandler ? MethodType.UNARY : MethodType.SERVER_STREAMING)
                .build();
        return ServerMethodDefinition.create(method, handler);
    }

    /** Only reflection calls this, and it reads the methods from the service's file. */
    @Override
    public List<ServerServiceDefinition> getServices() {
        return methods.services().stream().map(GrpcServices::describe).toList();
    }

    private static ServerServiceDefinition describe(Descriptors.ServiceDescriptor service) {
        ProtoFileDescriptorSupplier file = service::getFile;
        return ServerServiceDefinition.builder(ServiceDescriptor.newBuilder(service.getFullName())
                        .setSchemaDescriptor(file)
                        .build())
                .build();
    }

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

    /** If the port is full, ends a subscription of a caller that has more than its share, or else refuses. */
    private void makeRoom(Caller caller) throws Refusal {
        boolean mayFollow = caller.may(Right.FOLLOW);
        int limit = mayFollow ? SUBSCRIBERS_MAX : SUBSCRIBERS_MAX - SUBSCRIBERS_RESERVED;
        if (subscribers.count() < limit) {
            return;
        }
        ResultFeed displaced = FairShare.displacedBy(ownerOf(caller), rivals(mayFollow), ResultFeed::owner);
        if (displaced == null) {
            throw new Refusal(
                    Status.Code.RESOURCE_EXHAUSTED,
                    "too many subscribers on this node: accepted" + (mayFollow ? "" : " without the right 'follow'")
                            + ": up to " + limit);
        }
        subscribers.end(displaced, Replies.status(Status.Code.RESOURCE_EXHAUSTED, FairShare.DISPLACED));
    }

    /** Returns the subscriptions that a caller may displace. Workers that fit into the reserve are safe from end users. */
    private List<ResultFeed> rivals(boolean mayFollow) {
        List<ResultFeed> all = subscribers.list(ResultFeed.class);
        List<ResultFeed> ofEndUsers =
                all.stream().filter(feed -> !feed.mayFollow()).toList();
        boolean workersFitReserve = all.size() - ofEndUsers.size() <= SUBSCRIBERS_RESERVED;
        return !mayFollow && workersFitReserve ? ofEndUsers : all;
    }

    private static String ownerOf(Caller caller) {
        return FairShare.ownerOf(caller, "");
    }

    private ResultFeed subscribe(ServerCall<byte[], byte[]> call, Metadata headers, byte[] request) throws Refusal {
        Caller caller = UnaryHandler.caller(call);
        SubscribeRequest wanted = Checks.parse(SubscribeRequest.getDefaultInstance(), request);
        if (!wanted.getOwnEvents() || !caller.mayReceive()) {
            Checks.requireRight(host, caller, Right.FOLLOW);
        }
        OwnShard shard = OwnShard.of(host.config());
        if (shard != null) {
            shard.requireNamed(CallOptions.shardOf(name -> UnaryHandler.values(headers, name)));
        }
        Selection selection = Selection.of(wanted, caller, methods.schema());
        makeRoom(caller);
        return new ResultFeed(
                call,
                ownerOf(caller),
                caller.may(Right.FOLLOW),
                selection,
                () -> methods.schema() != null,
                host.clientOptions().build(),
                transport.get());
    }
}
