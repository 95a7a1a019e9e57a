package io.dsfm.ratis.network.api;

import com.google.protobuf.Descriptors.MethodDescriptor;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.Tokens;
import io.dsfm.ratis.network.access.CallerPolicy;
import io.dsfm.ratis.network.access.TokenVerifier;
import io.dsfm.ratis.proto.TablePage;
import io.dsfm.statemachine.TextFormat;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Starts API ports. Registered for {@link java.util.ServiceLoader}. */
public interface ApiPortProvider {

    /**
     * Starts a port, and returns once it listens. Must not wait for the group, which may have no leader yet.
     *
     * @throws IOException if the address cannot be bound; nothing is left running
     */
    ApiPort start(ApiHost host) throws IOException, ConfigException;

    /**
     * Starts verifying tokens; returns null if this provider cannot. Must not wait for the issuer.
     *
     * @param requiresFile whether to throw if the keys are in a file that is unusable
     */
    default @Nullable TokenVerifier startTokenVerifier(Tokens settings, CallerPolicy callers, boolean requiresFile)
            throws ConfigException {
        return null;
    }

    /**
     * Returns the text format of a service, given only its schema.
     *
     * @throws IllegalArgumentException if the bytes are not a service's schema
     */
    default TextFormat textFormat(byte[] schema) {
        throw new IllegalArgumentException("this port knows no schemas");
    }

    default List<MethodDescriptor> commands(byte[] schema) {
        return List.of();
    }

    /**
     * Parses a method's reply, in the form that {@link #textFormat} prints.
     *
     * @throws IllegalArgumentException if the text is invalid, or the schema has no such method
     */
    default byte[] parseReply(byte[] schema, String method, String text) {
        throw new IllegalArgumentException("this port knows no schemas");
    }

    default TableFormat tableFormat(TablePage description) {
        throw new IllegalArgumentException("this port knows no tables");
    }
}
