package io.dsfm.service.runtime;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import io.dsfm.service.ShardKey;
import io.dsfm.service.wire.FieldWriter;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The {@link ShardKey}s of a service class.
 *
 * <p>A shard remembers each method's key as the name of a table with one row, {@code $key:METHOD=FIELD_NUMBER}. A later
 * version is checked before it can read rows, but sees which tables have any. The catalog already fixes the field's type.
 *
 * <p>Threading: not modified after {@link Handlers} is constructed.
 */
final class ShardKeys {

    /** The message {@code Route} of {@code calls.proto}. The field's number is 0 if the caller names the shard. */
    record Route(String method, int fieldNumber, int fieldType, String fieldName) {

        static Route of(String method, @Nullable FieldDescriptor field) {
            return field == null
                    ? new Route(method, 0, 0, "")
                    : new Route(
                            method, field.getNumber(), field.getType().toProto().getNumber(), field.getName());
        }

        boolean hasKey() {
            return fieldNumber != 0;
        }

        byte[] encode() {
            return new FieldWriter()
                    .string(1, method)
                    .number(2, fieldNumber)
                    .number(3, fieldType)
                    .string(4, fieldName)
                    .toBytes();
        }

        String table() {
            return TABLE_PREFIX + method + "=" + fieldNumber();
        }
    }

    private static final String TABLE_PREFIX = "$key:";

    private final Map<String, Route> routes = new LinkedHashMap<>();
    private final List<String> unannotated = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();

    void bind(MethodDescriptor rpc, Method handler) {
        ShardKey key = handler.getAnnotation(ShardKey.class);
        if (key == null) {
            unannotated.add(rpc.getName());
            return;
        }
        FieldDescriptor field = rpc.getInputType().findFieldByName(key.value());
        if (!key.value().equals(ShardKey.NONE) && (field == null || !canBeKey(field))) {
            List<String> accepted = rpc.getInputType().getFields().stream()
                    .filter(ShardKeys::canBeKey)
                    .map(FieldDescriptor::getName)
                    .toList();
            problems.add("rpc " + rpc.getName() + " has an invalid @ShardKey: field='" + key.value() + "', accepted: "
                    + accepted + " or ShardKey.NONE; a key is a single integer, string or bytes of the request itself,"
                    + " outside any oneof and without a declared default");
        }
        routes.put(rpc.getName(), Route.of(rpc.getName(), field));
    }

    private static boolean canBeKey(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case INT, LONG, STRING, BYTE_STRING ->
                !field.isRepeated() && field.getRealContainingOneof() == null && !field.hasDefaultValue();
            default -> false;
        };
    }

    /** Returns one line for each mistake, once all rpcs are bound to {@code handlers}, which are among {@code methods}. */
    List<String> problems(List<Method> methods, Set<Method> handlers) {
        List<String> all = new ArrayList<>(problems);
        if (!routes.isEmpty() && !unannotated.isEmpty()) {
            all.add("some rpcs have a @ShardKey, and these have none: " + unannotated
                    + "; name a field of each request, or ShardKey.NONE if the caller chooses the shard");
        }
        methods.stream()
                .filter(method -> method.isAnnotationPresent(ShardKey.class) && !handlers.contains(method))
                .forEach(method -> all.add("@ShardKey is on a method that handles no rpc: " + method.getName()));
        return all;
    }

    /** In the order of the rpcs. Empty if the service names no keys. */
    Collection<Route> routes() {
        return routes.values();
    }

    @Nullable
    Route route(String method) {
        return routes.get(method);
    }

    /** Like {@link #route}, but refuses a method whose caller must name the shard, even in a group that is no shard. */
    @Nullable
    Route requireRoutable(String method) {
        Route route = routes.get(method);
        if (route != null && !route.hasKey()) {
            throw new IllegalArgumentException("the method has no shard key: method=" + method
                    + "; name the shard in send(group, method, request)");
        }
        return route;
    }

    /** Refuses the state of a shard in which a method has had another key, since its rows would be looked for elsewhere. */
    void requireSameKeys(Map<String, Long> rowCounts) throws IOException {
        List<String> changes = new ArrayList<>();
        for (String table : rowCounts.keySet()) {
            if (!table.startsWith(TABLE_PREFIX)) {
                continue;
            }
            if (routes.isEmpty()) {
                throw new IOException("the group is a shard, and this version has no @ShardKey; keep the keys");
            }
            int separator = table.lastIndexOf('=');
            Route route = routes.get(table.substring(TABLE_PREFIX.length(), separator));
            if (route != null && !route.table().equals(table)) {
                changes.add("method=" + route.method() + ", key=" + describe(route.fieldNumber()) + ", accepted: "
                        + describe(Integer.parseInt(table.substring(separator + 1))));
            }
        }
        if (!changes.isEmpty()) {
            throw new IOException("this version changes a @ShardKey: " + String.join("; ", changes)
                    + "; keep the key, or add a method with the new one");
        }
    }

    private static String describe(int fieldNumber) {
        return fieldNumber == 0 ? "NONE" : "field number " + fieldNumber;
    }
}
