package io.dsfm.service.runtime;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import io.dsfm.service.Service;
import io.dsfm.service.State;
import io.dsfm.service.guard.MigrationGuard;
import io.dsfm.service.schema.Catalog;
import io.dsfm.service.schema.Schema;
import io.dsfm.service.store.HeapStore;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A service class that has been checked against its .proto file.
 *
 * <p>Threading: thread-safe.
 *
 * @param firstCatalog the encoded catalog of a new state; do not modify it
 */
record Definition(
        Service service,
        Constructor<?> constructor,
        Handlers handlers,
        Schema schema,
        byte[] firstCatalog,
        Logger log,
        MigrationGuard migrations) {

    private static final Pattern APPLICATION = Pattern.compile("[a-z0-9-]{1,64}");
    /** Leaves room for the engine's name in the name of a variant. */
    private static final Pattern IMPLEMENTATION = Pattern.compile("[a-z0-9-]{0,48}");

    private static final int OUTPUT_BYTES_MIN = 1024;
    private static final int OUTPUT_BYTES_MAX = 16 << 20;
    private static final long STEPS_MIN = 1_000_000;
    private static final long STEPS_DEFAULT = 5_000_000_000L;
    private static final long TIME_LIMIT_UNSET = Long.MIN_VALUE;
    private static final Duration TIME_LIMIT_MIN = Duration.ofSeconds(1);
    private static final Duration TIME_LIMIT_MAX = Duration.ofDays(1);
    private static final long MEMORY_BYTES_MIN = 1 << 20;

    /** Checks a class, and throws an {@link IllegalArgumentException} that lists all its problems. */
    static Definition of(Class<?> type) {
        Service service = type.getAnnotation(Service.class);
        if (service == null) {
            throw invalid(type, List.of("the class has no @Service annotation"), null);
        }
        List<String> problems = new ArrayList<>();
        checkAttributes(service, problems);
        ServiceDescriptor descriptor = findService(service, problems);
        Handlers handlers = descriptor == null ? null : new Handlers(type, descriptor);
        if (handlers != null) {
            problems.addAll(handlers.problems());
        }
        Constructor<?> constructor = findConstructor(type, problems);
        if (descriptor == null || handlers == null || constructor == null) {
            throw invalid(type, problems, null);
        }
        // Only running the constructor shows which tables it declares.
        List<Schema.TableType> tables;
        try (Rows rows = new Rows(HeapStore::new)) {
            Declarations declarations = new Indexes(rows, new Access(), service.version()).tables;
            construct(constructor, declarations);
            tables = declarations.types();
        } catch (IllegalArgumentException e) {
            problems.add(Objects.requireNonNull(e.getMessage()));
            throw invalid(type, problems, e.getCause());
        }
        if (!problems.isEmpty()) {
            throw invalid(type, problems, null);
        }
        List<Descriptor> timers = handlers.timers().values().stream()
                .map(timer -> timer.request().getDescriptorForType())
                .toList();
        Schema schema = Schema.of(descriptor, tables, timers);
        return new Definition(
                service,
                constructor,
                handlers,
                schema,
                Catalog.of(schema).encode(),
                LoggerFactory.getLogger(type),
                new MigrationGuard(timeLimit(service), service.memoryBytes()));
    }

    static Duration timeLimit(Service service) {
        return service.timeLimitMillis() == TIME_LIMIT_UNSET
                ? Duration.ofNanos(Math.max(steps(service), TIME_LIMIT_MIN.toNanos()))
                : Duration.ofMillis(service.timeLimitMillis());
    }

    @SuppressWarnings("deprecation") // existing services still set it
    private static long steps(Service service) {
        return service.steps();
    }

    Class<?> type() {
        return constructor.getDeclaringClass();
    }

    /** Creates a service object with the tables of {@code declarations}. */
    Object newService(Declarations declarations, Access access) {
        Object created = construct(constructor, declarations);
        access.leave();
        if (!declarations.types().equals(schema.tables())) {
            throw invalid(type(), List.of("the constructor does not always declare the same tables"), null);
        }
        return created;
    }

    private static Object construct(Constructor<?> constructor, State state) {
        try {
            return constructor.newInstance(state);
        } catch (ReflectiveOperationException e) {
            Throwable cause = e instanceof InvocationTargetException thrown ? thrown.getTargetException() : e;
            if (cause instanceof VirtualMachineError error) {
                throw error;
            }
            throw new IllegalArgumentException("the constructor failed: " + cause, cause);
        }
    }

    private static void checkAttributes(Service service, List<String> problems) {
        if (!APPLICATION.matcher(service.application()).matches()) {
            problems.add("invalid @Service attribute: application='" + service.application()
                    + "', accepted: 1 to 64 characters from a-z, 0-9 and '-'");
        }
        if (!IMPLEMENTATION.matcher(service.implementation()).matches()) {
            problems.add("invalid @Service attribute: implementation='" + service.implementation()
                    + "', accepted: up to 48 characters from a-z, 0-9 and '-'");
        }
        if (service.version() < 1) {
            problems.add("invalid @Service attribute: version=" + service.version() + ", accepted: from 1");
        }
        checkTimeLimit(service.timeLimitMillis(), steps(service), problems);
        if (service.memoryBytes() < MEMORY_BYTES_MIN) {
            problems.add("invalid @Service attribute: memoryBytes=" + service.memoryBytes() + ", accepted: from "
                    + MEMORY_BYTES_MIN);
        }
        if (service.backlog() < 1) {
            problems.add("invalid @Service attribute: backlog=" + service.backlog() + ", accepted: from 1");
        }
        if (service.outputBytes() < OUTPUT_BYTES_MIN || service.outputBytes() > OUTPUT_BYTES_MAX) {
            problems.add("invalid @Service attribute: outputBytes=" + service.outputBytes() + ", accepted: "
                    + OUTPUT_BYTES_MIN + " to " + OUTPUT_BYTES_MAX);
        }
    }

    private static void checkTimeLimit(long millis, long steps, List<String> problems) {
        if (millis == TIME_LIMIT_UNSET) {
            if (steps < STEPS_MIN) {
                problems.add("invalid @Service attribute: steps=" + steps + ", accepted: from " + STEPS_MIN);
            }
        } else if (steps != STEPS_DEFAULT) {
            problems.add("@Service sets the time limit twice: timeLimitMillis=" + millis + ", steps=" + steps
                    + "; remove steps, which is deprecated");
        } else if (millis < TIME_LIMIT_MIN.toMillis() || millis > TIME_LIMIT_MAX.toMillis()) {
            problems.add("invalid @Service attribute: timeLimitMillis=" + millis + ", accepted: "
                    + TIME_LIMIT_MIN.toMillis() + " to " + TIME_LIMIT_MAX.toMillis());
        }
    }

    private static @Nullable ServiceDescriptor findService(Service service, List<String> problems) {
        FileDescriptor file = fileOf(service.proto());
        if (file == null) {
            problems.add("invalid @Service attribute: proto=" + service.proto().getName()
                    + ", accepted: the outer class that protoc generates for the service's file");
            return null;
        }
        List<ServiceDescriptor> found = file.getServices().stream()
                .filter(candidate -> service.name().isEmpty()
                        || candidate.getName().equals(service.name())
                        || candidate.getFullName().equals(service.name()))
                .toList();
        if (found.size() == 1) {
            return found.get(0);
        }
        problems.add(
                file.getServices().isEmpty()
                        ? file.getName() + " declares no service"
                        : "@Service must name one of the services in " + file.getName() + ": name='" + service.name()
                                + "', accepted: "
                                + file.getServices().stream()
                                        .map(ServiceDescriptor::getName)
                                        .toList());
        return null;
    }

    private static @Nullable FileDescriptor fileOf(Class<?> proto) {
        try {
            return proto.getMethod("getDescriptor").invoke(null) instanceof GenericDescriptor descriptor
                    ? descriptor.getFile()
                    : null;
        } catch (NoSuchMethodException e) {
            return null;
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("cannot read the descriptor of " + proto.getName(), e);
        }
    }

    private static @Nullable Constructor<?> findConstructor(Class<?> type, List<String> problems) {
        if (Modifier.isAbstract(type.getModifiers())
                || (type.isMemberClass() && !Modifier.isStatic(type.getModifiers()))) {
            problems.add("the class must be concrete, and static if it is nested");
            return null;
        }
        try {
            Constructor<?> constructor = type.getDeclaredConstructor(State.class);
            constructor.trySetAccessible();
            return constructor;
        } catch (NoSuchMethodException e) {
            problems.add("the constructor is missing; expected: public " + type.getSimpleName() + "(State state)");
            return null;
        }
    }

    private static IllegalArgumentException invalid(Class<?> type, List<String> problems, @Nullable Throwable cause) {
        return new IllegalArgumentException(
                "invalid service " + type.getName() + ":" + (problems.size() == 1 ? " " : "\n  ")
                        + String.join("\n  ", problems),
                cause);
    }
}
