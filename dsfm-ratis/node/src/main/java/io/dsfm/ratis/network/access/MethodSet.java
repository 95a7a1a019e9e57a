package io.dsfm.ratis.network.access;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodOptions.IdempotencyLevel;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The methods of a service.
 *
 * @param names all methods; empty for a state machine that is not a service
 * @param queries those that are declared with {@code NO_SIDE_EFFECTS}
 */
public record MethodSet(Set<String> names, Set<String> queries) {

    public static final MethodSet EMPTY = new MethodSet(Set.of(), Set.of());

    private static final int SERVICE_SCHEMA_FORMAT = 1;

    public MethodSet {
        names = Set.copyOf(names);
        queries = Set.copyOf(queries);
    }

    /** Reads the start of a schema, because a node does not have the service library. */
    public static MethodSet of(byte[] schema) {
        Set<String> names = new HashSet<>();
        Set<String> queries = new HashSet<>();
        for (MethodDescriptorProto method : methods(schema)) {
            names.add(method.getName());
            if (method.getOptions().getIdempotencyLevel() == IdempotencyLevel.NO_SIDE_EFFECTS) {
                queries.add(method.getName());
            }
        }
        return new MethodSet(names, queries);
    }

    private static List<MethodDescriptorProto> methods(byte[] schema) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(schema))) {
            if (in.read() != SERVICE_SCHEMA_FORMAT) {
                return List.of();
            }
            List<FileDescriptorProto> files = new ArrayList<>();
            for (int left = in.readInt(); left > 0; left--) {
                files.add(FileDescriptorProto.parseFrom(in.readNBytes(in.readInt())));
            }
            String fileName = in.readUTF();
            String serviceName = in.readUTF();
            return files.stream()
                    .filter(file -> file.getName().equals(fileName))
                    .flatMap(file -> file.getServiceList().stream())
                    .filter(service -> service.getName().equals(serviceName))
                    .flatMap(service -> service.getMethodList().stream())
                    .toList();
        } catch (IOException | IllegalArgumentException notAService) {
            return List.of();
        }
    }

    /** Adds another version's methods. If both have a method, this set decides whether it is a query. */
    public MethodSet plus(MethodSet other) {
        Set<String> allNames = new HashSet<>(names);
        Set<String> allQueries = new HashSet<>(queries);
        for (String name : other.names) {
            allNames.add(name);
            if (!names.contains(name) && other.queries.contains(name)) {
                allQueries.add(name);
            }
        }
        return new MethodSet(allNames, allQueries);
    }
}
