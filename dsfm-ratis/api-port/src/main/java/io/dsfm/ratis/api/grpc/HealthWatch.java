package io.dsfm.ratis.api.grpc;

import io.dsfm.ratis.api.call.Refusal;
import io.dsfm.ratis.api.method.Checks;
import io.dsfm.ratis.api.method.Health;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import org.jspecify.annotations.Nullable;

/**
 * A call of {@code Health/Watch}: sends the status, and then each change.
 *
 * <p>Threading: the port's event loop.
 */
final class HealthWatch extends EndableCall<byte[], byte[]> {

    /** Bounds what an open call retains. No service has a longer name. */
    private static final int NAME_CHARS_MAX = 1_024;

    private final Health health;
    private final String service;
    private @Nullable ServingStatus sent;

    HealthWatch(ServerCall<byte[], byte[]> call, byte[] request, Health health) throws Refusal {
        super(call);
        String name =
                Checks.parse(HealthCheckRequest.getDefaultInstance(), request).getService();
        this.health = health;
        this.service = name.substring(0, Math.min(name.length(), NAME_CHARS_MAX));
    }

    @Override
    void pump() {
        if (!isReady()) {
            return;
        }
        ServingStatus status = health.status(service);
        if (status != sent) {
            sent = status;
            sendMessage(Health.response(status));
        }
    }

    @Override
    void end(Status status) {
        pump();
        super.end(status);
    }
}
