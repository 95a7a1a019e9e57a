package io.dsfm.check.judge;

import io.dsfm.statemachine.Audience;
import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.Freezable;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.Recipient;
import io.dsfm.statemachine.Revertible;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.TextFormat;
import io.dsfm.statemachine.testkit.FaultCheck;
import io.dsfm.statemachine.testkit.StateMachineTestKit;
import io.dsfm.statemachine.testkit.TestKit;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Applications that add up numbers, each with one mistake. Most mistakes show only once {@link #TRIGGER} is added. */
public final class Sums implements io.dsfm.statemachine.VariantSource {

    static final long TRIGGER = 7;

    @Override
    public List<StateMachineProvider> variants(ClassLoader loader) {
        return List.of(
                new Provider("correct", "a", Sum.class),
                new Provider("correct", "b", Undoing.class),
                new Provider("clock", "a", Clock.class),
                new Provider("clock-in-query", "a", ClockInQuery.class),
                new Provider("harmless-clock", "a", HarmlessClock.class),
                new Provider("static", "a", Static.class),
                new Provider("omits", "a", Omits.class),
                new Provider("omits-twice", "a", OmitsFromDigestToo.class),
                new Provider("differs", "a", Sum.class),
                new Provider("differs", "b", Differs.class),
                new Provider("answers-differ", "a", Sum.class),
                new Provider("answers-differ", "b", AnswersDiffer.class),
                new Provider("one-throws", "a", Sum.class),
                new Provider("one-throws", "b", Throws.class),
                new Provider("other-format", "a", Sum.class),
                new Provider("other-format", "b", OtherFormat.class),
                new Provider("query-writes", "a", QueryWrites.class),
                new Provider("bad-undo", "a", BadUndo.class),
                new Provider("live-view", "a", LiveView.class),
                new Provider("throws", "a", Throws.class),
                new Provider("timer-throws", "a", TimerThrows.class),
                new Provider("keeps-old-state", "a", KeepsOldState.class),
                new Provider("short-read", "a", ShortRead.class),
                new Provider("slow-clock", "a", SlowClock.class),
                new Provider("date-in-state", "a", DateInState.class),
                new Provider("digits-in-event", "a", Sum.class),
                new Provider("digits-in-event", "b", DigitsInEvent.class),
                new Provider("charset-in-query", "a", CharsetInQuery.class),
                new Provider("audiences", "a", Audiences.class),
                new Provider("hangs", "a", Hangs.class));
    }

    static byte[] bytes(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    /** Creates machines by reflection, so that the scan of one does not reach the others. */
    record Provider(String application, String variant, Class<? extends Sum> type)
            implements StateMachineProvider, TextFormat {

        @Override
        public int specificationVersion() {
            return 1;
        }

        @Override
        public StateMachine create() {
            try {
                return type.getDeclaredConstructor().newInstance();
            } catch (ReflectiveOperationException e) {
                throw new LinkageError(type.getName(), e);
            }
        }

        @Override
        public TextFormat textFormat() {
            return this;
        }

        @Override
        public String formatInput(ByteBuffer input) {
            return "add " + input.getLong();
        }

        @Override
        public String formatQuery(ByteBuffer query) {
            return "sum";
        }

        @Override
        public String formatReply(ByteBuffer reply) {
            return "<b>sum " + reply.getLong();
        }

        @Override
        public String formatAnswer(ByteBuffer answer) {
            return formatReply(answer);
        }
    }

    /** The search must also find a class that implements FaultCheck indirectly. */
    interface SumCheck extends FaultCheck {}

    /** Has the invariant that the sum stays below 20. */
    static final class SmallSum implements SumCheck {

        @Override
        public TestKit kit() {
            return StateMachineTestKit.of(new Provider("correct", "a", Sum.class))
                    .invariant("small", machine -> ((Sum) machine).sum < 20);
        }
    }

    static class Sum implements StateMachine {

        long sum;

        /** Returns what the reply adds to the sum. */
        long bonus(long added) {
            return 0;
        }

        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
            long added = input.getLong();
            sum += added;
            outputs.reply(bytes(sum + bonus(added)));
        }

        @Override
        public byte[] query(ByteBuffer query) {
            return bytes(sum);
        }

        @Override
        public void writeSnapshot(OutputStream out) throws IOException {
            out.write(bytes(sum));
        }

        @Override
        public void restoreSnapshot(InputStream in) throws IOException {
            sum = new DataInputStream(in).readLong();
        }

        @Override
        public long digest() {
            return sum;
        }
    }

    static class Undoing extends Sum implements Revertible {

        private final Map<Long, Long> marks = new TreeMap<>();

        @Override
        public void mark(long point) {
            marks.put(point, sum);
        }

        @Override
        public void revertTo(long point) {
            sum = marks.getOrDefault(point, 0L);
        }

        @Override
        public void forgetBefore(long point) {
            marks.keySet().removeIf(marked -> marked < point);
        }
    }

    static final class BadUndo extends Undoing {

        private long last;

        @Override
        long bonus(long added) {
            last = added;
            return 0;
        }

        @Override
        public void revertTo(long point) {
            if (last != TRIGGER) {
                super.revertTo(point);
            }
        }
    }

    static final class Clock extends Sum {

        @Override
        long bonus(long added) {
            return added == TRIGGER ? System.nanoTime() : 0;
        }
    }

    static final class ClockInQuery extends Sum {

        @Override
        public byte[] query(ByteBuffer query) {
            return bytes(System.nanoTime());
        }
    }

    /** Reads a clock that all class loaders share, and that ticks only when the trials have reached the snapshots. */
    static final class SlowClock extends Sum {

        static final String TIME = "sums.time";

        @Override
        long bonus(long added) {
            return added == TRIGGER ? Long.getLong(TIME, 0) : 0;
        }

        @Override
        public void writeSnapshot(OutputStream out) throws IOException {
            System.setProperty(TIME, "1");
            super.writeSnapshot(out);
        }
    }

    static final class HarmlessClock extends Sum {

        @Override
        long bonus(long added) {
            return System.currentTimeMillis() < 0 ? 1 : 0;
        }
    }

    static final class Static extends Sum {

        private static final AtomicLong TRIGGERS = new AtomicLong();

        @Override
        long bonus(long added) {
            return added == TRIGGER ? TRIGGERS.incrementAndGet() : 0;
        }
    }

    /** Its snapshot and its digest lack the bonus. */
    static class OmitsFromDigestToo extends Sum {

        long bonus;

        @Override
        long bonus(long added) {
            bonus += added == TRIGGER ? 1 : 0;
            return bonus;
        }
    }

    static final class Omits extends OmitsFromDigestToo {

        @Override
        public long digest() {
            return Digest64.append(sum, bonus);
        }
    }

    static final class LiveView extends Sum implements Freezable {

        @Override
        public View freeze() {
            return this::writeSnapshot;
        }
    }

    static final class Differs extends Sum {

        @Override
        long bonus(long added) {
            return added == TRIGGER ? 1 : 0;
        }
    }

    static final class AnswersDiffer extends Sum {

        @Override
        public byte[] query(ByteBuffer query) {
            return bytes(sum + 1);
        }
    }

    static final class OtherFormat extends Sum {

        @Override
        public void writeSnapshot(OutputStream out) throws IOException {
            out.write(bytes(-sum));
        }

        @Override
        public void restoreSnapshot(InputStream in) throws IOException {
            sum = -new DataInputStream(in).readLong();
        }
    }

    static final class QueryWrites extends Sum {

        private long queries;

        @Override
        public byte[] query(ByteBuffer query) {
            queries++;
            return super.query(query);
        }

        @Override
        long bonus(long added) {
            return added == TRIGGER ? queries : 0;
        }
    }

    static final class Throws extends Sum {

        @Override
        long bonus(long added) {
            return 0 / (added - TRIGGER);
        }
    }

    /** Sets a timer, but has no handler for it. */
    static final class TimerThrows extends Sum {

        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
            if (input.getLong(input.position()) == TRIGGER) {
                outputs.scheduleTimer(3, context.timestampNanos());
            }
            super.execute(context, input, outputs);
        }
    }

    static final class KeepsOldState extends Sum {

        @Override
        public void restoreSnapshot(InputStream in) throws IOException {
            sum += new DataInputStream(in).readLong();
        }
    }

    static final class ShortRead extends Sum {

        @Override
        public void restoreSnapshot(InputStream in) throws IOException {
            byte[] bytes = new byte[Long.BYTES];
            if (in.read(bytes) > 0) {
                sum = ByteBuffer.wrap(bytes).getLong();
            }
        }
    }

    static final class DateInState extends Sum {
        @Override
        public long digest() {
            return sum < TRIGGER
                    ? sum
                    : sum
                            + LocalDate.ofInstant(Instant.EPOCH, ZoneId.systemDefault())
                                    .toEpochDay();
        }
    }

    static final class DigitsInEvent extends Sum {
        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
            super.execute(context, input, outputs);
            outputs.event(1, String.format(Locale.getDefault(), "%d", sum).getBytes(StandardCharsets.UTF_8));
        }
    }

    static final class CharsetInQuery extends Sum {
        @Override
        public byte[] query(ByteBuffer query) {
            return bytes(sum + "é".getBytes(Charset.defaultCharset()).length);
        }
    }

    static final class Audiences extends Sum {
        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
            super.execute(context, input, outputs);
            outputs.event(Audience.EVERYBODY, 1, new byte[0]);
            outputs.event(Audience.of(Recipient.senderOf(context)), 2, new byte[0]);
            outputs.event(Audience.named("somebody else"), 3, new byte[0]);
        }
    }

    static final class Hangs extends Sum {

        @Override
        @SuppressWarnings("LoopConditionChecker") // it is meant to hang
        long bonus(long added) {
            while (added == TRIGGER) {
                LockSupport.park();
            }
            return 0;
        }
    }
}
