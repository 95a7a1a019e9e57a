package io.dsfm.ratis.network.access;

import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodOptions.IdempotencyLevel;
import java.util.HashSet;
import java.util.Set;

/**
 * The methods of a service.
 *
 * @param names all methods; empty for a state machine that is not a service
 * @param queries those that are declared with {@code NO_SIDE_EFFECTS}
 */
public record MethodSet(Set<String> names, Set<String> queries) {

    public static final MethodSet EMPTY = new MethodSet(Set.of(), Set.of());

    public MethodSet {
        names = Set.copyOf(names);
        queries = Set.copyOf(queries);
    }

    public static MethodSet of(byte[] schema) {
        Set<String> names = new HashSet<>();
        Set<String> queries = new HashSet<>();
        for (MethodDescriptorProto method : ServiceOutline.of(schema).rpcs()) {
            names.add(method.getName());
            if (method.getOptions().getIdempotencyLevel() == IdempotencyLevel.NO_SIDE_EFFECTS) {
                queries.add(method.getName());
            }
        }
        return new MethodSet(names, queries);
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
