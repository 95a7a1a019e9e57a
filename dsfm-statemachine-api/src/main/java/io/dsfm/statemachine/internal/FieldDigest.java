package io.dsfm.statemachine.internal;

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
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.IntSummaryStatistics;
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
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Hashes everything that is reachable from a field, so that the test kits notice when it changes. The JDK's objects are
 * read through their public methods.
 */
public final class FieldDigest {

    /** Bounds the work for one field. Beyond that, only the sizes of collections count. */
    private static final int OBJECTS_MAX = 2_000;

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

    /** This module cannot depend on Protobuf, so it knows those types by name. */
    private static final ClassValue<Set<String>> PROTOBUF_SUPERTYPES = new ClassValue<>() {
        @Override
        protected Set<String> computeValue(Class<?> type) {
            Set<String> names = new HashSet<>();
            if (type.getPackageName().equals("com.google.protobuf")) {
                names.add(type.getSimpleName());
            }
            Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                    .forEach(parent -> names.addAll(get(parent)));
            return names;
        }
    };

    private final List<String> allowed;
    private final UnaryOperator<Object> view;

    /**
     * Creates a hasher.
     *
     * @param allowed prefixes of the qualified names of fields to ignore
     * @param view returns what to hash for an object, which is usually the object itself
     */
    public FieldDigest(List<String> allowed, UnaryOperator<Object> view) {
        this.allowed = allowed;
        this.view = view;
    }

    /** Returns the readable instance fields of a class, including inherited ones. */
    public static List<Field> instanceFields(Class<?> type) {
        return INSTANCE_FIELDS.get(type);
    }

    /** Whether a compiler, a coverage tool or Protobuf has added the field. */
    public static boolean isGenerated(Field field) {
        return field.isSynthetic()
                || PROTOBUF_SUPERTYPES.get(field.getDeclaringClass()).contains("MessageLite");
    }

    /** Returns the qualified name of a field. */
    public static String name(Field field) {
        return field.getDeclaringClass().getName() + "." + field.getName();
    }

    /** Whether the field has none of the allowed prefixes. */
    public boolean isWatched(Field field) {
        return allowed.isEmpty() || allowed.stream().noneMatch(name(field)::startsWith);
    }

    /** Hashes an accessible field of {@code owner}, which may be null for a static field. */
    public long digest(Field field, Object owner) {
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        seen.add(owner); // its fields are watched under their own names
        Deque<Optional<Object>> left = new ArrayDeque<>();
        left.add(Optional.ofNullable(read(field, owner)));
        long digest = Digest64.EMPTY;
        for (int count = 0; count < OBJECTS_MAX && !left.isEmpty(); count++) {
            Object value = left.remove().map(view).orElse(null);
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
    private static long shallowDigest(Object value) {
        if (value == null) {
            return 0;
        } else if (value instanceof Long number) {
            return Digest64.mix(number);
        } else if (isProtobuf(value, "MessageLite") || isProtobuf(value, "ByteString") || value instanceof Buffer) {
            return value.hashCode();
        } else if (isProtobuf(value, "MessageOrBuilder")) {
            return value.toString().hashCode();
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

    private static boolean isProtobuf(Object value, String type) {
        return PROTOBUF_SUPERTYPES.get(value.getClass()).contains(type);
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

    private Iterable<?> parts(Object value) {
        List<Object> parts = new ArrayList<>();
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
        } else if (!isProtobuf(value, "MessageOrBuilder")) {
            INSTANCE_FIELDS.get(value.getClass()).stream()
                    .filter(this::isWatched)
                    .forEach(field -> parts.add(read(field, value)));
        }
        return parts;
    }

    private static boolean isOpaque(Class<?> type) {
        return type.getClassLoader() == null
                || type.getClassLoader() == ClassLoader.getPlatformClassLoader()
                || TRUSTED.stream().anyMatch(type.getName()::startsWith);
    }

    private static Object read(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("cannot read a field: field=" + name(field), e);
        }
    }
}
