package io.dsfm.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.FileAppender;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.google.protobuf.Int64Value;
import com.google.protobuf.InvalidProtocolBufferException;
import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.testkit.StateMachineTestKit;
import io.dsfm.statemachine.testkit.TestKitFailure;
import io.dsfm.statemachine.testkit.TestKitFailure.Check;
import io.dsfm.statemachine.testkit.TestKitReport;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.Object2ObjectHashMap;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The test kit accepts common libraries with its default settings, and still finds violations made through them. */
@Tag("slow")
final class KitWithLibrariesTest {

    @Test
    void acceptsProtobufAgronaJacksonAndLogging() {
        List<String> warnings = new ArrayList<>();
        TestKitReport report = kit(new Ordinary()).onWarning(warnings::add).run();

        assertThat(report.notes()).isEmpty();
        assertThat(warnings).isEmpty();
    }

    @Test
    void acceptsFilesThatAllowedCodeWrites() {
        assertThat(kit(new Audited()).allow(Audit.class.getName()).run().notes())
                .isEmpty();
    }

    static Stream<Arguments> violations() {
        return Stream.of(
                Arguments.of(new AgronaClock(), Check.CLOCK, "SystemEpochClock.time"),
                Arguments.of(new OwnInitializer(), Check.CLOCK, "Started.<clinit>"),
                Arguments.of(new OwnSerializer(), Check.RANDOM, "serialize"),
                Arguments.of(new Audited(), Check.FILE, "Audit.write"));
    }

    @ParameterizedTest
    @MethodSource("violations")
    void findsViolations(StateMachineProvider wrong, Check check, String culprit) {
        TestKitFailure failure = catchThrowableOfType(TestKitFailure.class, kit(wrong)::run);

        assertThat(failure).hasMessageContaining(culprit);
        assertThat(failure.check()).isEqualTo(check);
    }

    @Test
    void findsNondeterminismInsideProtobufByItsEffect() {
        assertThat(catchThrowableOfType(TestKitFailure.class, kit(new MessageHash())::run)
                        .check())
                .isIn(Check.REPEATABILITY, Check.HASH_ORDER);
    }

    @Test
    void seesAFileThatJacksonWritesForTheApplication() {
        TestKitFailure failure =
                catchThrowableOfType(TestKitFailure.class, kit(new Audited()).allow("java.io.File")::run);

        assertThat(failure).hasMessageContaining("performed a banned action: jdk.FileWrite");
    }

    private static StateMachineTestKit kit(StateMachineProvider provider) {
        return StateMachineTestKit.of(provider)
                .inputs(() -> random -> Int64Value.of(random.below(100)).toByteArray())
                .count(100);
    }

    /** Adds up Protobuf numbers. Subclasses choose the reply. */
    abstract static class Sum implements StateMachineProvider {

        abstract byte[] reply(InputContext context, long sum) throws IOException;

        @Override
        public String application() {
            return "sum";
        }

        @Override
        public String variant() {
            return "plain";
        }

        @Override
        public int specificationVersion() {
            return 1;
        }

        @Override
        public StateMachine create() {
            return new StateMachine() {
                private long sum;

                @Override
                public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
                    try {
                        sum += Int64Value.parseFrom(input).getValue();
                        outputs.reply(reply(context, sum));
                    } catch (InvalidProtocolBufferException e) {
                        outputs.reply(new byte[0]);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }

                @Override
                public byte[] query(ByteBuffer query) {
                    return Int64Value.of(sum).toByteArray();
                }

                @Override
                public void writeSnapshot(OutputStream out) throws IOException {
                    new DataOutputStream(out).writeLong(sum);
                }

                @Override
                public void restoreSnapshot(InputStream in) throws IOException {
                    sum = new DataInputStream(in).readLong();
                }

                @Override
                public long digest() {
                    return Digest64.mix(sum);
                }
            };
        }
    }

    public record Total(long sum, List<String> notes) {}

    public static final class Ordinary extends Sum {

        /** Initialized during the first input. */
        private static final class Tools {
            static final ObjectMapper JSON = new ObjectMapper().findAndRegisterModules();
            static final Logger LOG = logger();

            /** Writes a file in the child JVMs, as an application's log configuration would. */
            private static Logger logger() {
                LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
                PatternLayoutEncoder encoder = new PatternLayoutEncoder();
                encoder.setContext(context);
                encoder.setPattern("%d %thread %msg%n");
                encoder.start();
                FileAppender<ILoggingEvent> file = new FileAppender<>();
                file.setContext(context);
                file.setFile("target/sum.log");
                file.setEncoder(encoder);
                file.start();
                ch.qos.logback.classic.Logger logger = context.getLogger("sum");
                logger.setAdditive(false);
                logger.addAppender(file);
                return logger;
            }
        }

        @Override
        byte[] reply(InputContext context, long sum) throws IOException {
            if (!context.isReplay()) {
                Tools.LOG.error("sum={}", sum);
            }
            if (context.sequence() == 1) {
                System.getLogger("sum").log(System.Logger.Level.INFO, "started");
            }
            Long2LongHashMap numbers = new Long2LongHashMap(-1);
            numbers.put(1, sum & 0xffff);
            Object2ObjectHashMap<String, String> names = new Object2ObjectHashMap<>();
            names.put("sum", Int64Value.of(sum).toString());
            ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
            new UnsafeBuffer(new byte[8]).getBytes(0, buffer, 0, 8);
            buffer.putLong(0, numbers.get(1));
            byte[] json = Tools.JSON.writeValueAsBytes(new Total(buffer.getLong(0), List.of(names.get("sum"))));
            return Tools.JSON.readValue(json, Total.class).toString().getBytes(UTF_8);
        }
    }

    /** The clock is an object that the library creates while it initializes. */
    public static final class AgronaClock extends Sum {
        private final EpochClock clock = SystemEpochClock.INSTANCE;

        @Override
        byte[] reply(InputContext context, long sum) {
            return new byte[clock.time() > 0 ? 1 : 2];
        }
    }

    public static final class OwnInitializer extends Sum {
        private static final class Started {
            static final long AT = SystemNanoClock.INSTANCE.nanoTime();
        }

        @Override
        byte[] reply(InputContext context, long sum) {
            return new byte[Started.AT == 0 ? 1 : 2];
        }
    }

    /** Only Jackson calls the serializer. */
    public static final class OwnSerializer extends Sum {
        @Override
        byte[] reply(InputContext context, long sum) throws IOException {
            SimpleModule module = new SimpleModule().addSerializer(Total.class, new JsonSerializer<>() {
                @Override
                public void serialize(Total total, JsonGenerator out, SerializerProvider others) throws IOException {
                    out.writeBoolean(Math.random() < 1);
                }
            });
            return new ObjectMapper().registerModule(module).writeValueAsBytes(new Total(sum, List.of()));
        }
    }

    /** A message's hash code includes the identity hash code of its descriptor. */
    public static final class MessageHash extends Sum {
        @Override
        byte[] reply(InputContext context, long sum) {
            return Int64Value.of(Int64Value.of(sum).hashCode()).toByteArray();
        }
    }

    public static final class Audited extends Sum {
        @Override
        byte[] reply(InputContext context, long sum) throws IOException {
            if (context.sequence() == 1) {
                Audit.write(sum);
            }
            return new byte[1];
        }
    }

    private static final class Audit {
        static void write(long sum) throws IOException {
            File file = new File("target/audit.json");
            if (file.getParentFile().isDirectory() || file.getParentFile().mkdir()) {
                new ObjectMapper().writeValue(file, sum);
            }
        }
    }
}
