package io.dsfm.service.runtime;

import io.dsfm.service.schema.Changes;
import io.dsfm.service.schema.Intents;
import io.dsfm.service.schema.Schema;
import io.dsfm.service.store.Engine;
import io.dsfm.service.store.HeapEngine;
import io.dsfm.service.text.JsonText;
import io.dsfm.statemachine.SchemaChange;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.TextFormat;
import io.dsfm.statemachine.VersionDifference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One variant of a service: its class on one storage engine.
 *
 * <p>Threading: safe for any thread.
 */
public final class ServiceProvider implements StateMachineProvider {

    private record Decoded(byte[] bytes, Schema schema) {}

    private final Definition definition;
    private final Engine engine;
    private final TextFormat textFormat;
    /** A shadow passes the same schema with every difference. */
    private volatile @Nullable Decoded lastEarlier;

    ServiceProvider(Definition definition, Engine engine) {
        this.definition = definition;
        this.engine = engine;
        this.textFormat = new JsonText(definition.schema());
    }

    /**
     * Returns the variants of a service class: on the heap engine, then on the other engines by name.
     *
     * @throws IllegalArgumentException if the class is not a valid service
     */
    public static List<ServiceProvider> of(Class<?> service) {
        Definition definition = Definition.of(service);
        Engine heap = new HeapEngine();
        SortedMap<String, Engine> others = new TreeMap<>();
        ServiceLoader.load(Engine.class, service.getClassLoader())
                .forEach(found -> others.putIfAbsent(found.name(), found));
        others.remove(heap.name());
        List<ServiceProvider> providers = new ArrayList<>(List.of(new ServiceProvider(definition, heap)));
        others.values().forEach(other -> providers.add(new ServiceProvider(definition, other)));
        return List.copyOf(providers);
    }

    @Override
    public Class<?> hostedClass() {
        return definition.type();
    }

    /** The service's methods, tables and timers. */
    public Schema model() {
        return definition.schema();
    }

    /** Whether the service has shard keys or reply handlers, which suggest that it sends calls. */
    public boolean usesCalls() {
        Handlers handlers = definition.handlers();
        return !handlers.shardKeys().routes().isEmpty()
                || !handlers.replies().byType().isEmpty();
    }

    public String engine() {
        return engine.name();
    }

    @Override
    public String application() {
        return definition.service().application();
    }

    @Override
    public String variant() {
        String implementation = definition.service().implementation();
        return implementation.isEmpty() ? engine.name() : implementation + "-" + engine.name();
    }

    @Override
    public int specificationVersion() {
        return definition.service().version();
    }

    @Override
    public boolean readsSnapshotsOf(int otherVersion) {
        return true;
    }

    @Override
    public int outputBytes(int version) {
        return definition.service().outputBytes();
    }

    /** For a node before 1.2, which does not know {@link #outputBytes}. */
    @Override
    public int requiredOutputBytes() {
        return definition.service().outputBytes();
    }

    @Override
    public Duration callTimeLimit() {
        return Definition.timeLimit(definition.service());
    }

    @Override
    public byte[] schema() {
        List<String> replyHandlers = definition.handlers().replies().byType().values().stream()
                .flatMap(List::stream)
                .map(ReplyHandler::name)
                .distinct()
                .toList();
        return definition.schema().encode(replyHandlers);
    }

    @Override
    public List<SchemaChange> changesFrom(byte[] earlierSchema) {
        return Changes.between(earlierSchema, definition.schema());
    }

    @Override
    public VersionDifference.Intent intentOf(VersionDifference difference, byte[] earlierSchema) {
        Decoded earlier = lastEarlier;
        if (earlier == null || !Arrays.equals(earlier.bytes(), earlierSchema)) {
            try {
                earlier = new Decoded(earlierSchema.clone(), Schema.decode(earlierSchema));
            } catch (IllegalArgumentException e) {
                // The other version is not a service, so nothing explains the difference.
                return VersionDifference.Intent.UNINTENDED;
            }
            lastEarlier = earlier;
        }
        return Intents.of(difference, earlier.schema(), definition.schema());
    }

    @Override
    public ServiceMachine create() {
        return create(Map.of());
    }

    @Override
    public ServiceMachine create(Map<String, String> settings) {
        return new ServiceMachine(definition, engine, Map.copyOf(settings));
    }

    @Override
    public TextFormat textFormat() {
        return textFormat;
    }

    @Override
    public String toString() {
        return definition.type().getName() + "/" + variant();
    }
}
