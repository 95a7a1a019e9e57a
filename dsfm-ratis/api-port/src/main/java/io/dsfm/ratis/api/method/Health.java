package io.dsfm.ratis.api.method;

import com.google.protobuf.Descriptors.ServiceDescriptor;
import io.dsfm.ratis.api.call.Answer;
import io.dsfm.ratis.api.call.Refusal;
import io.dsfm.ratis.api.call.UnaryMethod;
import io.grpc.Status.Code;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthProto;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The status in gRPC's health checking protocol. The empty name and every service have the same one: serving while the
 * node is ready and not shutting down.
 *
 * <p>Threading: thread-safe.
 */
public final class Health {

    public static final ServiceDescriptor SERVICE = HealthProto.getDescriptor().findServiceByName("Health");

    private final BooleanSupplier isReady;
    private final Supplier<List<ServiceDescriptor>> services;
    private volatile boolean isDraining;

    Health(BooleanSupplier isReady, Supplier<List<ServiceDescriptor>> services) {
        this.isReady = isReady;
        this.services = services;
    }

    /** Reports NOT_SERVING from now on. */
    public void drain() {
        isDraining = true;
    }

    /** Returns the status of a service, or of the node for the empty name. */
    public ServingStatus status(String service) {
        if (!service.isEmpty() && !names().contains(service)) {
            return ServingStatus.SERVICE_UNKNOWN;
        }
        return !isDraining && isReady.getAsBoolean() ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
    }

    public static byte[] response(ServingStatus status) {
        return HealthCheckResponse.newBuilder().setStatus(status).build().toByteArray();
    }

    UnaryMethod check() {
        return new UnaryMethod(SERVICE.findMethodByName("Check"), (request, options) -> {
            String service = Checks.parse(HealthCheckRequest.getDefaultInstance(), request)
                    .getService();
            ServingStatus status = status(service);
            if (status == ServingStatus.SERVICE_UNKNOWN) {
                throw new Refusal(
                        Code.NOT_FOUND,
                        "unknown service: " + Refusal.quote(service) + ", accepted: \"\", "
                                + String.join(", ", names()));
            }
            return CompletableFuture.completedFuture(Answer.ok(response(status), Answer.NO_SEQUENCE));
        });
    }

    private List<String> names() {
        return services.get().stream().map(ServiceDescriptor::getFullName).toList();
    }
}
