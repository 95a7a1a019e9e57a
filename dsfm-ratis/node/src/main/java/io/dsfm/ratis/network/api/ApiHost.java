package io.dsfm.ratis.network.api;

import com.codahale.metrics.MetricRegistry;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.config.Api;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.network.access.CallerPolicy;
import io.dsfm.ratis.network.access.MethodGuard;
import io.dsfm.ratis.network.access.TokenVerifier;
import io.dsfm.ratis.tls.Caller;
import io.dsfm.ratis.tls.NodeTls;
import io.dsfm.ratis.wire.Transport;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * What a node offers its API port.
 *
 * <p>Threading: any thread may call any method. None waits for the group.
 */
public interface ApiHost {

    NodeConfig config();

    default Api api() {
        return Objects.requireNonNull(config().api(), "the configuration has no api section");
    }

    /** The port's TLS settings; null for plaintext. */
    @Nullable
    NodeTls tls();

    /** Returns a new builder for a client of the node's group, with the current members and the node's certificate. */
    ClientOptions.Builder clientOptions();

    /** Returns a transport for such a client. It reaches this node in-process, and the others through {@code sockets}. */
    Transport transport(Transport sockets);

    /**
     * The schema of the application version that the node runs; empty for a state machine that has none. Cheap, and the
     * same array until the version changes. Callers must not modify it.
     */
    byte[] schema();

    /** Whether the group may run another version than that of {@link #schema}, because this node has not caught up. */
    default boolean isSchemaInDoubt() {
        return false;
    }

    /**
     * The schema of the version that executed a committed log entry, always as the same array. Null if that is the active
     * version, or if the node does not know it. Cheap.
     */
    default byte @Nullable [] earlierSchemaAt(long index) {
        return null;
    }

    /**
     * Finds the log entry that executed an idempotency key, in the node's own state.
     *
     * @return its index; 0 if the key is new, or if the node knows only one version. Fails if the node cannot tell
     */
    default CompletableFuture<Long> indexOfKey(String caller, String key) {
        return CompletableFuture.completedFuture(0L);
    }

    boolean isReady();

    /** Counts and logs that a caller lacks a right, and returns the message for the caller. */
    String deny(Caller caller, Right right);

    /** Counts and logs that a caller may not call a method. */
    default void onDenied(Caller caller, Right right, String message) {}

    /** The identities and methods of callers. */
    CallerPolicy callers();

    default MethodGuard methodGuard() {
        return MethodGuard.NO_METHODS;
    }

    /** The node's token verifier; null if tokens are not configured. */
    default @Nullable TokenVerifier tokens() {
        return null;
    }

    MetricRegistry metrics();
}
