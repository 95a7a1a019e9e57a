package io.dsfm.service.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DoubleValue;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.dsfm.service.fixture.Shapes;
import io.dsfm.service.fixture.Shapes2;
import io.dsfm.service.schema.Schema;
import io.dsfm.service.schema.Schema.TableType;
import io.dsfm.service.schema.Sketch;
import io.dsfm.service.wire.Canonical;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.RandomWides;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Maps, unknown fields and the version of Protobuf change no output, digest or snapshot. */
final class LibraryVersionsTest {

    /** Protobuf 3.25, which the build copies there. */
    private static final Path OLDER = Path.of("target/older/protobuf-java.jar");

    private static URLClassLoader older;

    @BeforeAll
    static void loadTheOlderLibrary() throws Exception {
        assertThat(OLDER).exists();
        older = loader(
                List.of("com.google.protobuf.", "io.dsfm.service."),
                OLDER.toUri().toURL());
        assertThat(locationOf(older.loadClass(Message.class.getName())).toString())
                .contains("older");
    }

    @AfterAll
    static void close() throws IOException {
        older.close();
    }

    @Test
    void aServiceGivesTheSameOutputsAndStateWhateverTheLibraryAndTheSendersOrder() throws Exception {
        StateMachineProvider provider = (StateMachineProvider) ((Supplier<?>) olderProbe()).get();
        try (Driver current = new Driver(new LibraryProbe().get().create());
                Driver old = new Driver(provider.create())) {
            List<String> outputs = run(current, document("b", "a") + "7801" + "7002");

            assertThat(run(old, "7002" + document("a", "b") + "7801")).isEqualTo(outputs);
            assertThat(old.snapshot()).isEqualTo(current.snapshot());
            assertThat(old.digest()).isEqualTo(current.digest());
            assertThat(outputs)
                    .containsExactly(
                            "Put 0a0f0a06216f7264657212051a03612c620a070a0161120220000a070a01621202200070027801"
                                    + " [google.protobuf.StringValue 0a106c6f6e65203f20737572726f67617465]",
                            "Put INVALID_ARGUMENT: malformed google.protobuf.Struct:"
                                    + " field google.protobuf.Struct.FieldsEntry.key is not valid UTF-8 []",
                            "Negate  []",
                            "Negate 09000000000000f87f []");
        }
    }

    @Test
    void bothLibrariesAcceptAndRejectTheSameRequestsAndWriteTheSameCatalog() throws Exception {
        @SuppressWarnings("unchecked")
        BiFunction<byte[], byte[], byte[]> old = (BiFunction<byte[], byte[], byte[]>) olderProbe();
        for (Message row : List.of(
                Shapes.Wide.getDefaultInstance(),
                Shapes.Narrow.getDefaultInstance(),
                Shapes2.Old.getDefaultInstance())) {
            byte[] schema = Schema.of(
                            Shapes.getDescriptor().getServices().get(0),
                            List.of(new TableType("rows", "long", row.getDescriptorForType())),
                            List.of())
                    .encode();
            List<byte[]> requests = new ArrayList<>(
                    List.of(new byte[0], HexFormat.of().parseHex("220201021b0a0208020a0208011c10090800")));
            for (int seed = 0; seed < 60; seed++) {
                Random random = new Random(seed);
                byte[] bytes = new RandomWides(seed).next(2).toByteArray();
                if (seed % 3 == 0 && bytes.length > 0) {
                    bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
                }
                requests.add(bytes);
            }
            for (byte[] request : requests) {
                assertThat(old.apply(schema, request))
                        .as(HexFormat.of().formatHex(request))
                        .isEqualTo(new LibraryProbe().apply(schema, request));
            }
        }
    }

    @Test
    @Timeout(60)
    void cachesKeepNeitherATypeNorTheLibraryAlive() throws Exception {
        for (WeakReference<?> reference : List.of(usedType(), usedLoader())) {
            while (!reference.refersTo(null)) {
                System.gc();
                Thread.sleep(10);
            }
        }
    }

    private static WeakReference<?> usedType() {
        Schema schema = Sketch.of("message Row: Row next 1", "table rows long Row");
        Canonical.encode(
                DynamicMessage.getDefaultInstance(schema.tables().get(0).row()));
        return new WeakReference<>(schema.tables().get(0).row());
    }

    /** The library in a loader of its own, used with a message class that outlives it. */
    private static WeakReference<?> usedLoader() throws Exception {
        try (URLClassLoader loader = loader(List.of("io.dsfm.service."), locationOf(Canonical.class))) {
            loader.loadClass(Canonical.class.getName())
                    .getMethod("encode", Message.class)
                    .invoke(null, Struct.getDefaultInstance());
            return new WeakReference<>(loader);
        }
    }

    private static List<String> run(Driver driver, String document) {
        List<String> outputs = new ArrayList<>();
        for (byte[] input : List.of(
                new Envelope("Put", HexFormat.of().parseHex(document)).encode(),
                new Envelope("Put", HexFormat.of().parseHex("0a030a01ff")).encode(),
                Driver.encode("Negate", DoubleValue.of(0)),
                Driver.encode("Negate", DoubleValue.of(Double.NaN)))) {
            Driver.Output output = driver.submit(input);
            outputs.add(output.reply() + " " + output.events);
        }
        return outputs;
    }

    private static String document(String... keys) {
        Struct.Builder document = Struct.newBuilder();
        for (String key : keys) {
            document.putFields(key, Value.newBuilder().setBoolValue(false).build());
        }
        return HexFormat.of().formatHex(document.build().toByteArray());
    }

    private static Object olderProbe() throws ReflectiveOperationException {
        return older.loadClass(LibraryProbe.class.getName()).getConstructor().newInstance();
    }

    /** Loads these packages again, looking in {@code first} before the library and its tests. */
    private static URLClassLoader loader(List<String> packages, URL first) {
        URL[] path = {first, locationOf(Canonical.class), locationOf(LibraryProbe.class)};
        return new URLClassLoader(path, LibraryVersionsTest.class.getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (packages.stream().noneMatch(name::startsWith) || name.startsWith("com.google.protobuf.util.")) {
                    return super.loadClass(name, resolve);
                }
                synchronized (getClassLoadingLock(name)) {
                    Class<?> loaded = findLoadedClass(name);
                    return loaded == null ? findClass(name) : loaded;
                }
            }
        };
    }

    private static URL locationOf(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation();
    }
}
