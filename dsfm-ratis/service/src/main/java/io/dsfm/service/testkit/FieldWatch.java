package io.dsfm.service.testkit;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.ExtensionLite;
import com.google.protobuf.MessageLite;
import com.google.protobuf.MessageOrBuilder;
import io.dsfm.service.Context;
import io.dsfm.service.Index;
import io.dsfm.service.Keys;
import io.dsfm.service.Scan;
import io.dsfm.service.State;
import io.dsfm.service.Table;
import io.dsfm.statemachine.Digest64;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.lang.ref.Reference;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URI;
import java.nio.Buffer;
import java.time.ZoneId;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Currency;
import java.util.Date;
import java.util.Deque;
import java.util.DoubleSummaryStatistics;
import java.util.IdentityHashMap;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Finds state outside the tables: it notices when anything changes that is reachable from the service's instance fields,
 * or from the static fields that its code uses. The JDK's objects are read through their public methods.
 */
final class FieldWatch {

    /** Bounds the work for one field. Beyond that, only the sizes of collections count. */
    private static final int OBJECTS_MAX = 2_000;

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

    /** Libraries whose objects memoize, or buffer what they write, without effect on their callers. */
    private static final List<String> TRUSTED = List.of(
            "com.google.protobuf.",
            "com.fasterxml.jackson.",
            "tools.jackson.",
            "com.google.gson.",
            "org.slf4j.",
            "ch.qos.logback.",
            "org.apache.logging.",
            "org.apache.commons.logging.");

    private static final List<Class<?>> PRINTABLE = List.of(
            CharSequence.class,
            Enum.class,
            Boolean.class,
            Character.class,
            BitSet.class,
            Date.class,
            TemporalAccessor.class,
            TemporalAmount.class,
            ZoneId.class,
            UUID.class,
            URI.class,
            Locale.class,
            Currency.class,
            OptionalInt.class,
            OptionalLong.class,
            OptionalDouble.class,
            IntSummaryStatistics.class,
            LongSummaryStatistics.class,
            DoubleSummaryStatistics.class,
            StringJoiner.class,
            AtomicBoolean.class,
            AtomicIntegerArray.class,
            AtomicLongArray.class);

    private static final ClassValue<Boolean> IS_PRINTABLE = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return PRINTABLE.stream().anyMatch(printable -> printable.isAssignableFrom(type));
        }
    };

    private static final ClassValue<List<Field>> INSTANCE_FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            List<Field> fields = new ArrayList<>();
            for (Class<?> owner = type; owner != null && !isOpaque(owner); owner = owner.getSuperclass()) {
                for (Field field : owner.getDeclaredFields()) {
                    if (!Modifier.isStatic(field.getModifiers()) && field.trySetAccessible()) {
                        fields.add(field);
                    }
                }
            }
            return List.copyOf(fields);
        }
    };

    private final Object service;
    private final List<String> allowed;
    private final Map<Field, Long> digests = new LinkedHashMap<>();

    /** Starts watching, except for the fields whose qualified names start with an {@code allowed} prefix. */
    FieldWatch(Object service, List<Field> staticFields, List<String> allowed) {
        this.service = service;
        this.allowed = allowed;
        List<Field> fields = new ArrayList<>(INSTANCE_FIELDS.get(service.getClass()));
        staticFields.stream()
                // Compilers and coverage tools add synthetic fields.
                .filter(field -> !field.isSynthetic() && !MessageLite.class.isAssignableFrom(field.getDeclaringClass()))
                .filter(Field::trySetAccessible)
                .forEach(fields::add);
        fields.stream().filter(this::isWatched).forEach(field -> digests.put(field, digest(field)));
    }

    static String name(Field field) {
        return field.getDeclaringClass().getName() + "." + field.getName();
    }

    /** Returns a field whose contents have changed since the watch began. */
    Optional<Field> changed() {
        return digests.entrySet().stream()
                .filter(entry -> digest(entry.getKey()) != entry.getValue())
                .map(Map.Entry::getKey)
                .findFirst();
    }

    private boolean isWatched(Field field) {
        return allowed.isEmpty() || allowed.stream().noneMatch(name(field)::startsWith);
    }

    private long digest(Field field) {
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        seen.add(service); // its fields are watched under their own names
        Deque<Optional<Object>> left = new ArrayDeque<>();
        left.add(Optional.ofNullable(read(field, service)));
        long digest = Digest64.EMPTY;
        for (int count = 0; count < OBJECTS_MAX && !left.isEmpty(); count++) {
            Object value = left.remove().orElse(null);
            digest = Digest64.append(digest, shallowDigest(value));
            if (value != null && seen.add(value)) {
                for (Object part : parts(value)) {
                    if (left.size() >= OBJECTS_MAX) {
                        break;
                    }
                    left.add(Optional.ofNullable(part));
                }
            }
        }
        return digest;
    }

    /** Covers the contents that {@link #parts} does not return. */
    private static long shallowDigest(@Nullable Object value) {
        if (value == null) {
            return 0;
        } else if (value instanceof Long number) {
            return Digest64.mix(number);
        } else if (value instanceof MessageLite || value instanceof ByteString || value instanceof Buffer) {
            return value.hashCode();
        } else if (value instanceof MessageOrBuilder builder) {
            return builder.toString().hashCode();
        } else if (value instanceof Collection<?> collection) {
            return 1L + collection.size();
        } else if (value instanceof Map<?, ?> map) {
            return 1L + map.size();
        } else if (value.getClass().isArray()) {
            return 1L + Array.getLength(value);
        } else if (value instanceof Random random) {
            return serialized(random);
        } else if (isPrintable(value)) {
            return value.toString().hashCode();
        }
        return value.getClass().getName().hashCode();
    }

    /** Whether the object is one of the JDK's whose text shows all its contents. */
    private static boolean isPrintable(Object value) {
        return (value instanceof Number && value.getClass().getName().startsWith("java."))
                || IS_PRINTABLE.get(value.getClass());
    }

    private static long serialized(Random random) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(random);
        } catch (IOException e) {
            return 0; // a subclass that cannot be serialized
        }
        return Digest64.of(bytes.toByteArray());
    }

    private Iterable<? extends @Nullable Object> parts(Object value) {
        List<@Nullable Object> parts = new ArrayList<>();
        if (value instanceof Collection<?> collection) {
            return collection;
        } else if (value instanceof Map<?, ?> map) {
            map.entrySet().stream()
                    .limit(OBJECTS_MAX)
                    .forEach(entry -> Collections.addAll(parts, entry.getKey(), entry.getValue()));
        } else if (value instanceof Map.Entry<?, ?> entry) {
            Collections.addAll(parts, entry.getKey(), entry.getValue());
        } else if (value instanceof Optional<?> optional) {
            parts.add(optional.orElse(null));
        } else if (value instanceof AtomicReference<?> reference) {
            parts.add(reference.get());
        } else if (value instanceof Reference<?> reference) {
            parts.add(reference.get());
        } else if (value instanceof AtomicReferenceArray<?> array) {
            for (int i = 0; i < Math.min(OBJECTS_MAX, array.length()); i++) {
                parts.add(array.get(i));
            }
        } else if (value.getClass().isArray()) {
            for (int i = 0; i < Math.min(OBJECTS_MAX, Array.getLength(value)); i++) {
                parts.add(Array.get(value, i));
            }
        } else if (!(value instanceof MessageOrBuilder)) {
            INSTANCE_FIELDS.get(value.getClass()).stream()
                    .filter(this::isWatched)
                    .forEach(field -> parts.add(read(field, value)));
        }
        return parts;
    }

    private static boolean isOpaque(Class<?> type) {
        return type.getClassLoader() == null
                || type.getClassLoader() == ClassLoader.getPlatformClassLoader()
                || STATELESS.stream().anyMatch(other -> other.isAssignableFrom(type))
                || TRUSTED.stream().anyMatch(type.getName()::startsWith);
    }

    private static @Nullable Object read(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("cannot read a field: field=" + name(field), e);
        }
    }
}
