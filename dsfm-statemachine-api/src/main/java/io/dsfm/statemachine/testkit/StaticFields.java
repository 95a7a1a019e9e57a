package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.internal.FieldDigest;
import java.io.ByteArrayOutputStream;
import java.io.CharArrayWriter;
import java.io.DataOutputStream;
import java.io.StringWriter;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.Buffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CharsetEncoder;
import java.security.MessageDigest;
import java.text.DateFormat;
import java.text.NumberFormat;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.zip.Checksum;
import java.util.zip.Deflater;
import java.util.zip.Inflater;
import javax.crypto.Cipher;
import javax.crypto.Mac;

/**
 * Finds the mutable static fields in the application's classes that the variants use. A constant table and a scratch
 * buffer have the same type, so a field counts only if the code assigns it, if its contents change during the run, or if
 * it holds an object that is useless as a constant.
 */
final class StaticFields {

    /** Every use changes these objects, but the change is hidden, or is often undone before the call returns. */
    private static final List<Class<?>> SCRATCH_TYPES = List.of(
            StringBuilder.class,
            StringBuffer.class,
            StringWriter.class,
            CharArrayWriter.class,
            ByteArrayOutputStream.class,
            DataOutputStream.class,
            CharsetEncoder.class,
            CharsetDecoder.class,
            Checksum.class,
            MessageDigest.class,
            Mac.class,
            Cipher.class,
            Deflater.class,
            Inflater.class,
            Matcher.class,
            DateFormat.class,
            NumberFormat.class,
            Calendar.class,
            SplittableRandom.class);

    private final List<String> allowed;
    private final FieldDigest hasher = new FieldDigest(List.of(), this::contents);
    /** Leaves out the objects that two threads may use at once. */
    private final FieldDigest sharedHasher =
            new FieldDigest(List.of(), value -> isThreadSafe(value) ? "" : contents(value));

    /** The kit cannot tell what a lock guards, so it assumes that these classes guard all their fields. */
    private final Set<String> lockingClasses = new HashSet<>();

    private final Set<Field> watched = new LinkedHashSet<>();
    /** The initial digests of the fields that have not changed yet. */
    private final Map<Field, Long> unchanged = new LinkedHashMap<>();

    private final Set<String> mutable = new TreeSet<>();
    /** Whether the field that is being hashed leads to one of the {@link #SCRATCH_TYPES}. */
    private boolean hasScratchObject;

    /** Starts watching, which initializes the classes of the fields. */
    StaticFields(List<StateMachineProvider> providers, List<String> allowed) {
        this.allowed = allowed;
        for (StateMachineProvider provider : providers) {
            CodeScan scan = CodeScan.of(provider, List.of());
            lockingClasses.addAll(scan.lockingClasses());
            List<Field> assigned = ReachableCode.staticFields(provider, scan.assigned());
            for (Field field : ReachableCode.staticFields(provider, scan.applicationMembers())) {
                if (!FieldDigest.isGenerated(field) && !isLogger(field.getType()) && field.trySetAccessible()) {
                    watch(field, assigned.contains(field));
                }
            }
        }
    }

    private void watch(Field field, boolean isAssigned) {
        try {
            hasScratchObject = false;
            long digest = hasher.digest(field, null);
            watched.add(field);
            if (isAssigned || hasScratchObject || isEmptyAndModifiable(field.get(null))) {
                mutable.add(FieldDigest.name(field));
            } else {
                unchanged.put(field, digest);
            }
        } catch (IllegalAccessException | RuntimeException | LinkageError e) {
            // The field cannot be inspected. If its class is broken, the run reports that when it uses the class.
        }
    }

    /** Looks for fields whose contents have changed. */
    void sample() {
        for (Field field : List.copyOf(unchanged.keySet())) {
            if (hasChanged(field)) {
                unchanged.remove(field);
                mutable.add(FieldDigest.name(field));
            }
        }
    }

    private boolean hasChanged(Field field) {
        try {
            return hasher.digest(field, null) != unchanged.get(field);
        } catch (RuntimeException | LinkageError e) {
            return true; // it was readable at the start
        }
    }

    /** The names of the mutable fields so far, including allowed ones. */
    List<String> mutable() {
        sample();
        return List.copyOf(mutable);
    }

    /** Runs an action, and returns the names of the mutable fields that it changed, except thread-safe and allowed ones. */
    List<String> changedBy(Runnable action) {
        Map<Field, Long> before = new LinkedHashMap<>();
        for (Field field : watched) {
            boolean isGuarded =
                    lockingClasses.contains(field.getDeclaringClass().getName());
            if (!unchanged.containsKey(field) && !isGuarded && !isAllowed(FieldDigest.name(field))) {
                before.put(field, sharedDigest(field));
            }
        }
        action.run();
        return before.keySet().stream()
                .filter(field -> sharedDigest(field) != before.get(field))
                .map(FieldDigest::name)
                .toList();
    }

    private boolean isThreadSafe(Object value) {
        String type = value.getClass().getName();
        return value instanceof ThreadLocal<?>
                || type.startsWith("java.util.concurrent.")
                || type.startsWith("java.util.Collections$Synchronized")
                || lockingClasses.contains(type);
    }

    private long sharedDigest(Field field) {
        try {
            return sharedHasher.digest(field, null);
        } catch (RuntimeException | LinkageError e) {
            return 0; // it cannot be inspected any more, but still gets its warning
        }
    }

    private boolean isAllowed(String name) {
        return allowed.stream().anyMatch(name::startsWith);
    }

    /** One message for each mutable field that is not allowed. */
    List<String> warnings() {
        return mutable().stream()
                .filter(name -> !isAllowed(name))
                .map(name -> "mutable static state: the static field " + name
                        + " is not rolled back or saved in snapshots. A frozen view can race with its instance on it, and so can"
                        + " instances that share a class loader, as in an embedded node. Move it into the state"
                        + " machine's instance, or, if it cannot affect results, call allow(\"" + name + "\").")
                .toList();
    }

    /** Makes the digest cover whole arrays and buffers, and the values of thread locals. */
    private Object contents(Object value) {
        Class<?> type = value.getClass();
        if (type.isArray() && type.getComponentType().isPrimitive()) {
            return Arrays.deepHashCode(new Object[] {value});
        } else if (value instanceof Buffer buffer) {
            return List.of(
                    buffer.position(),
                    buffer.limit(),
                    buffer.duplicate().clear().hashCode());
        } else if (value instanceof ThreadLocal<?> local) {
            return Optional.ofNullable(local.get());
        }
        for (Class<?> scratch : SCRATCH_TYPES) {
            hasScratchObject |= scratch.isInstance(value);
        }
        return value;
    }

    /** The classes of the JDK's unmodifiable collections are not public. */
    private static boolean isEmptyAndModifiable(Object value) {
        boolean isEmpty = (value instanceof Collection<?> collection && collection.isEmpty())
                || (value instanceof Map<?, ?> map && map.isEmpty());
        return isEmpty
                && Libraries.isJdk(value.getClass().getName())
                && Modifier.isPublic(value.getClass().getModifiers());
    }

    private static boolean isLogger(Class<?> type) {
        return Libraries.isLogging(type.getName()) || type.getName().endsWith("Logger");
    }
}
