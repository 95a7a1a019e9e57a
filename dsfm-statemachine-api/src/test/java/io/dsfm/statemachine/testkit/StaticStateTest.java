package io.dsfm.statemachine.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.dsfm.statemachine.Freezable;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;

/** Mutable static fields are warnings, and failures if results depend on them. Each machine is used by only one test. */
final class StaticStateTest {

    @SuppressWarnings("ImmutableEnumChecker") // the planted fault
    private enum Side {
        BUY,
        SELL;
        long uses;
    }

    private static final class Holder {
        long value;
    }

    private interface Buffers {
        ByteBuffer INHERITED = ByteBuffer.allocateDirect(8);
    }

    private static final class Codec {
        static final byte[] LARGE = new byte[100_000];
        static final Holder HOLDER = new Holder();
        static final List<Long> CLEARED = new ArrayList<>();
        static final Map<Long, Long> CACHE = new TreeMap<>(Map.of(0L, 0L));
        static final CRC32 CRC = new CRC32();
        static final ThreadLocal<long[]> LOCAL = ThreadLocal.withInitial(() -> new long[1]);
        static int depth;
    }

    private static final class Scratching extends Tally implements Buffers {
        @Override
        long client(long id) {
            Codec.depth++;
            Codec.LARGE[99_999] = (byte) count;
            Codec.HOLDER.value = id;
            Codec.CLEARED.add(id);
            Codec.CLEARED.clear();
            Codec.CRC.reset();
            Codec.LOCAL.get()[0] = count;
            Side.BUY.uses = Side.SELL.uses + count + Codec.depth;
            Codec.depth--;
            return INHERITED
                    .clear()
                    .putLong(Codec.CACHE.computeIfAbsent(Codec.HOLDER.value, key -> key))
                    .flip()
                    .getLong();
        }
    }

    private static List<String> warningsOf(StateMachineTestKit kit) {
        List<String> warnings = new ArrayList<>();
        kit.onWarning(warnings::add).run();
        return warnings;
    }

    @Test
    void scratchSpaceIsAWarningThatNamesTheField() {
        assertThat(warningsOf(kit(Scratching::new)))
                .map(warning -> warning.replaceAll(".*allow\\(.*\\$(.*)\"\\)\\.", "$1"))
                .containsExactly(
                        "Buffers.INHERITED",
                        "Codec.CACHE",
                        "Codec.CLEARED",
                        "Codec.CRC",
                        "Codec.HOLDER",
                        "Codec.LARGE",
                        "Codec.LOCAL",
                        "Codec.depth",
                        "Side.BUY");
        assertThat(warningsOf(kit(Scratching::new).allow(Codec.class.getName())))
                .noneMatch(warning -> warning.contains("Codec"));
    }

    private static final class Constant extends Tally {
        static final System.Logger LOG = System.getLogger("constant");
        static final Map<Long, Long> FEES = new TreeMap<>(Map.of(1L, 2L));
        static final List<Long> NONE = List.of();
        static final ByteBuffer HEADER = ByteBuffer.allocate(8);
        static long[] table;

        static {
            fill();
        }

        private static void fill() {
            table = new long[] {3, 4};
        }

        @Override
        long client(long id) {
            LOG.log(System.Logger.Level.TRACE, "called");
            return switch (id == 1 ? Mutation.NONE : Mutation.CUT) {
                case NONE -> table[1] + FEES.get(id);
                default -> NONE.size() + HEADER.getLong(0);
            };
        }
    }

    @Test
    void constantsAreNoState() {
        assertThat(warningsOf(kit(Constant::new))).isEmpty();
    }

    private static final class Counting extends Tally {
        static long next;

        @Override
        long client(long id) {
            return next++;
        }
    }

    /** Instances in lockstep agree, but a node would lose the value in a restart. */
    private static final class Remembering extends Tally {
        static final long[] LAST = new long[1];

        @Override
        long client(long id) {
            LAST[0] = id;
            return id;
        }

        @Override
        public byte[] query(ByteBuffer query) {
            return new byte[] {count == 0 ? 0 : (byte) LAST[0]};
        }
    }

    /** All executions but the first agree. */
    private static final class Saturating extends Tally {
        static long highest;

        @Override
        long client(long id) {
            highest = Math.max(highest, id);
            return highest;
        }
    }

    @Test
    void aCounterFailsEvenIfItIsAllowed() {
        assertFails(kit(Counting::new).allow(Counting.class.getName() + ".next"), "Counting.next");
    }

    @Test
    void stateOnWhichInstancesAgreeFailsReproducibly() {
        Recording steps = Recording.of("input 1 1 2 00", "input 1 1 3 00", "input 1 1 4 00", "query 00");
        TestKitFailure failure = assertFails(kit(Remembering::new).replay(steps), "Remembering.LAST");

        assertThat(failure.recording().size()).isEqualTo(3);
        assertFails(kit(Remembering::new).replay(failure.recording()), "Remembering.LAST");
    }

    @Test
    void stateThatStopsChangingFails() {
        assertFails(
                kit(Saturating::new).replay(Recording.of("input 1 1 2 00", "input 1 1 3 00")), "Saturating.highest");
    }

    @Test
    void aSharedArrayDoesNotHideDifferentAnswers() {
        byte[] shared = new byte[1];
        Function<String, StateMachineProvider> answering = name -> new Tally.Provided(name, () -> new Tally() {
            @Override
            public byte[] query(ByteBuffer query) {
                shared[0] = (byte) name.charAt(0);
                return shared;
            }
        });
        TwoVariants variants = new TwoVariants(answering.apply("a"), answering.apply("b"));

        assertThat(catchThrowableOfType(AssertionError.class, () -> variants.query("")))
                .hasMessageContaining("the variants differ");
    }

    private abstract static class Freezing extends Tally implements Freezable {
        abstract ByteBuffer scratch();

        @Override
        long client(long id) {
            return scratch().putLong(0, -id).getLong(0);
        }

        @Override
        public View freeze() {
            long frozenCount = count;
            long frozenLength = length;
            return out -> out.write(
                    scratch().putLong(0, frozenCount).putLong(8, frozenLength).array());
        }
    }

    private static final class Racing extends Freezing {
        static final ByteBuffer SCRATCH = ByteBuffer.allocate(16);

        @Override
        ByteBuffer scratch() {
            return SCRATCH;
        }
    }

    private static final class PerThread extends Freezing {
        static final ThreadLocal<ByteBuffer> SCRATCH = ThreadLocal.withInitial(() -> ByteBuffer.allocate(16));

        @Override
        ByteBuffer scratch() {
            return SCRATCH.get();
        }
    }

    @Test
    void aBufferThatAFrozenViewSharesFailsUnlessEachThreadHasItsOwn() {
        assertThat(catchThrowableOfType(TestKitFailure.class, kit(Racing::new)::run))
                .hasMessageContainingAll("and its frozen view both change", "Racing.SCRATCH");
        assertThat(warningsOf(kit(PerThread::new))).hasSize(1);
    }

    private static final class Meter {
        long uses;

        synchronized void mark() {
            uses++;
        }
    }

    private static final class Metered extends Freezing {
        static final AtomicLong USES = new AtomicLong();
        static final Map<String, Long> CONCURRENT = new ConcurrentSkipListMap<>();
        static final Map<String, Long> WRAPPED = Collections.synchronizedMap(new TreeMap<>());
        static final Meter METER = new Meter();

        @Override
        ByteBuffer scratch() {
            USES.incrementAndGet();
            CONCURRENT.merge("uses", 1L, Long::sum);
            WRAPPED.merge("uses", 1L, Long::sum);
            METER.mark();
            return ByteBuffer.allocate(16);
        }
    }

    private static final class Locking extends Freezing {
        static final Holder USES = new Holder();

        @Override
        ByteBuffer scratch() {
            synchronized (USES) {
                USES.value++;
            }
            return ByteBuffer.allocate(16);
        }
    }

    @Test
    void aThreadSafeObjectThatAFrozenViewSharesIsOnlyAWarning() {
        assertThat(warningsOf(kit(Metered::new))).hasSize(4);
        assertThat(Metered.METER.uses).isPositive();
    }

    @Test
    void aLockedFieldThatAFrozenViewSharesIsOnlyAWarning() {
        assertThat(warningsOf(kit(Locking::new))).hasSize(1);
    }

    private static TestKitFailure assertFails(StateMachineTestKit kit, String field) {
        TestKitFailure failure = catchThrowableOfType(TestKitFailure.class, kit::run);
        assertThat(failure)
                .hasMessageStartingWith("REPEATABILITY")
                .hasMessageContainingAll("mutable static state: ", field);
        return failure;
    }

    private static StateMachineTestKit kit(Supplier<StateMachine> machines) {
        return StateMachineTestKit.of(Tally.Provided.wrong(machines)).count(100).inThisProcessOnly();
    }
}
