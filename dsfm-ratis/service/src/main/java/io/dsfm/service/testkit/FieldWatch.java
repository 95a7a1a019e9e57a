package io.dsfm.service.testkit;

import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.ExtensionLite;
import io.dsfm.service.Context;
import io.dsfm.service.Index;
import io.dsfm.service.Keys;
import io.dsfm.service.Scan;
import io.dsfm.service.State;
import io.dsfm.service.Table;
import io.dsfm.statemachine.internal.FieldDigest;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds state outside the tables: it notices when anything changes that is reachable from the service's instance fields,
 * or from the static fields that its code uses.
 */
final class FieldWatch {

    /** Types whose objects are immutable, or are views of the replicated state. */
    private static final List<Class<?>> STATELESS = List.of(
            Table.class,
            Index.class,
            Scan.class,
            State.class,
            Context.class,
            Keys.class,
            GenericDescriptor.class,
            ExtensionLite.class,
            Class.class);

    private final Object service;
    private final FieldDigest hasher;
    private final Map<Field, Long> digests = new LinkedHashMap<>();

    /** Starts watching, except for the fields whose qualified names start with an {@code allowed} prefix. */
    FieldWatch(Object service, List<Field> staticFields, List<String> allowed) {
        this.service = service;
        this.hasher = new FieldDigest(
                allowed, value -> isStateless(value) ? value.getClass().getName() : value);
        List<Field> fields = new ArrayList<>(FieldDigest.instanceFields(service.getClass()));
        staticFields.stream()
                .filter(field -> !FieldDigest.isGenerated(field))
                .filter(Field::trySetAccessible)
                .forEach(fields::add);
        fields.stream().filter(hasher::isWatched).forEach(field -> digests.put(field, hasher.digest(field, service)));
    }

    /** Returns a field whose contents have changed since the watch began. */
    Optional<Field> changed() {
        return digests.entrySet().stream()
                .filter(entry -> hasher.digest(entry.getKey(), service) != entry.getValue())
                .map(Map.Entry::getKey)
                .findFirst();
    }

    private static boolean isStateless(Object value) {
        for (Class<?> type : STATELESS) {
            if (type.isInstance(value)) {
                return true;
            }
        }
        return false;
    }
}
