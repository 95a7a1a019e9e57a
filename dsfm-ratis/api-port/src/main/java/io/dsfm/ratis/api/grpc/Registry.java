package io.dsfm.ratis.api.grpc;

import com.google.protobuf.Descriptors;
import io.dsfm.ratis.api.method.MethodTable;
import io.grpc.HandlerRegistry;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoFileDescriptorSupplier;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tells grpc-java which handler serves a method, and its reflection service which services exist. It keeps no state, so
 * both follow an activation.
 *
 * <p>Threading: thread-safe.
 */
final class Registry extends HandlerRegistry {

    private final MethodTable methods;
    private final ServerCallHandler<byte[], byte[]> unary;
    private final Map<String, ServerMethodDefinition<byte[], byte[]>> special;

    /**
     * Creates the registry.
     *
     * @param unary serves or refuses every method that is not in {@code special}
     * @param special methods with a handler of their own, by full name
     */
    Registry(
            MethodTable methods,
            ServerCallHandler<byte[], byte[]> unary,
            Map<String, ServerMethodDefinition<byte[], byte[]>> special) {
        this.methods = methods;
        this.unary = unary;
        this.special = special;
    }

    /** Defines a method on bytes. */
    static ServerMethodDefinition<byte[], byte[]> define(
            String fullName, MethodType type, ServerCallHandler<byte[], byte[]> handler) {
        MethodDescriptor<byte[], byte[]> method = MethodDescriptor.newBuilder(Bytes.MARSHALLER, Bytes.MARSHALLER)
                .setFullMethodName(fullName)
                .setType(type)
                .build();
        return ServerMethodDefinition.create(method, handler);
    }

    @Override
    public ServerMethodDefinition<byte[], byte[]> lookupMethod(String fullName, @Nullable String authority) {
        ServerMethodDefinition<byte[], byte[]> found = special.get(fullName);
        return found != null ? found : define(fullName, MethodType.UNARY, unary);
    }

    /** Only reflection calls this, and it reads the methods from the service's file. */
    @Override
    public List<ServerServiceDefinition> getServices() {
        return methods.services().stream().map(Registry::describe).toList();
    }

    private static ServerServiceDefinition describe(Descriptors.ServiceDescriptor service) {
        ProtoFileDescriptorSupplier file = service::getFile;
        return ServerServiceDefinition.builder(ServiceDescriptor.newBuilder(service.getFullName())
                        .setSchemaDescriptor(file)
                        .build())
                .build();
    }
}
