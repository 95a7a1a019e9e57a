package io.dsfm.ratis.network.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.MetricRegistry;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import io.dsfm.ratis.core.base.replica.Output;
import io.dsfm.ratis.proto.EventMessage;
import io.dsfm.ratis.proto.GoodbyeReason;
import io.dsfm.ratis.proto.NodeFrame;
import io.dsfm.ratis.proto.Outcome;
import io.dsfm.ratis.proto.OutcomeBatch;
import io.dsfm.ratis.proto.OutcomeKind;
import io.dsfm.ratis.wire.RateLimitedWarning;
import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.local.LocalChannel;
import io.netty.channel.local.LocalIoHandler;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Holds the frames that a connection sends against the generated encoder, and checks that it releases its buffers. */
final class OutcomeEncoderTest {

    private static final int LIMIT_BYTES = 1 << 20;

    private final Random random = new Random(43);
    private final List<ByteBuf> buffers = new ArrayList<>();
    private final SendBudget budget = new SendBudget(Long.MAX_VALUE, () -> 1);
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final Connection connection = connection(channel);
    private boolean isMemoryExhausted;

    @AfterEach
    void everyBufferIsReleased() {
        assertThat(buffers).isNotEmpty().allMatch(buffer -> buffer.refCnt() == 0);
    }

    @Test
    void writesTheSameBytesAsTheGeneratedCode() throws InvalidProtocolBufferException {
        RecordingSink expected = new RecordingSink();
        for (int round = 0; round < 60; round++) {
            for (int left = random.nextInt(10); left > 0; left--) {
                long seed = random.nextLong();
                addAnything(connection, new Random(seed));
                addAnything(expected, new Random(seed));
            }
            connection.flush();

            assertThat(sent().stream().flatMap(batch -> batch.getOutcomesList().stream()))
                    .containsExactlyElementsOf(expected.received);
            expected.received.clear();
        }
        assertThat(budget.waitingBytes()).isZero();
        assertThat(Outcome.getDescriptor().getFields())
                .as("a new field of a result belongs in OutcomeEncoder too")
                .extracting(FieldDescriptor::getNumber)
                .containsExactly(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12);
        assertThat(EventMessage.getDescriptor().getFields()).hasSize(2);
        assertThat(OutcomeBatch.getDescriptor().getFields()).hasSize(1);
    }

    @Test
    void theLongestNumbersAndManyEmptyEventsFit() throws InvalidProtocolBufferException {
        RecordingSink expected = new RecordingSink();
        byte[] output = ByteBuffer.allocate(8 + 8 * 200).putInt(0).putInt(200).array();
        for (OutcomeSink sink : List.of(connection, expected)) {
            sink.onResult(-1, -1, -1, -1, -1, -1, true, output, 0);
            sink.onResult(-1, -1, -1, -1, -1, -1, true, reply(0), 0);
            sink.flush();
        }

        assertThat(sent().get(0).getOutcomesList()).isEqualTo(expected.received);
    }

    @Test
    void framesAreLimitedInOutcomesAndBytes() throws InvalidProtocolBufferException {
        for (int number = 1; number <= OutcomeEncoder.FRAME_OUTCOMES + 1; number++) {
            connection.onConfirmed(1, 1, number, 1, 1);
        }
        addResult(connection, 40 << 10);
        addResult(connection, 40 << 10);
        addResult(connection, 100 << 10);
        assertThat(sent()).as("nothing is sent before the flush").isEmpty();

        connection.flush();

        assertThat(sent())
                .extracting(OutcomeBatch::getOutcomesCount)
                .containsExactly(OutcomeEncoder.FRAME_OUTCOMES, 2, 1, 1);
    }

    @Test
    void anEmptySendBufferAcceptsAResultOfAnySize() throws InvalidProtocolBufferException {
        addResult(connection, 1);
        addResult(connection, LIMIT_BYTES + 1);
        connection.flush();

        assertThat(sent()).hasSize(2);
    }

    @Test
    void resultsBeyondTheLimitAreDroppedWithTheClient() {
        for (int i = 0; i < 3; i++) {
            addResult(connection, LIMIT_BYTES / 2);
        }
        connection.flush();

        assertThat(channel.<NodeFrame>readOutbound().getGoodbye().getReason()).isEqualTo(GoodbyeReason.TOO_SLOW);
        assertThat(channel.outboundMessages()).isEmpty();
    }

    @Test
    void resultsForAClosedConnectionAreDropped() {
        addResult(connection, 40 << 10);
        addResult(connection, 40 << 10);
        connection.onClosed();
        connection.flush();

        assertThat(channel.outboundMessages()).isEmpty();
    }

    @Test
    void resultsForATerminatedEventLoopAreDropped() throws InterruptedException {
        EventLoopGroup eventLoops = new MultiThreadIoEventLoopGroup(1, LocalIoHandler.newFactory());
        Channel local = new LocalChannel();
        eventLoops.register(local).sync();
        Connection late = connection(local);
        eventLoops.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();

        addResult(late, 40 << 10);
        addResult(late, 40 << 10);
        late.flush();

        assertThat(buffers).hasSize(2);
    }

    @Test
    void lackOfMemoryClosesTheConnectionInsteadOfFailingTheCaller() {
        addResult(connection, 40 << 10);
        isMemoryExhausted = true;
        addResult(connection, 40 << 10);
        isMemoryExhausted = false;
        addResult(connection, 1);
        connection.flush();

        assertThat(channel.isOpen()).isFalse();
        assertThat(channel.outboundMessages()).isEmpty();
    }

    private List<OutcomeBatch> sent() throws InvalidProtocolBufferException {
        List<OutcomeBatch> batches = new ArrayList<>();
        for (ByteBuf frame = channel.readOutbound(); frame != null; frame = channel.readOutbound()) {
            assertThat(frame.readInt()).isEqualTo(frame.readableBytes());
            byte[] bytes = ByteBufUtil.getBytes(frame);
            frame.release();
            NodeFrame parsed = NodeFrame.parseFrom(bytes);
            assertThat(parsed.toByteArray()).isEqualTo(bytes);
            batches.add(parsed.getOutcomes());
        }
        return batches;
    }

    private static void addAnything(OutcomeSink sink, Random random) {
        switch (random.nextInt(4)) {
            case 0 -> sink.onConfirmed(number(random), number(random), number(random), number(random), number(random));
            case 1 ->
                sink.onOutcome(Outcome.newBuilder()
                        .setKind(OutcomeKind.OUT_OF_ORDER)
                        .setExpectedRequestNumber(number(random))
                        .build());
            default -> {
                byte[] output = output(random);
                byte[] shifted =
                        ByteBuffer.allocate(5 + output.length).put(5, output).array();
                sink.onResult(
                        number(random),
                        number(random),
                        number(random),
                        number(random),
                        number(random),
                        number(random),
                        random.nextBoolean(),
                        shifted,
                        5);
            }
        }
    }

    private static byte[] output(Random random) {
        byte[] bytes = new byte[300];
        random.nextBytes(bytes);
        Output output = new Output(LIMIT_BYTES, Output.Timers.IGNORED);
        output.begin(true);
        output.reply(bytes, 0, random.nextInt(300) >> random.nextInt(9));
        for (int left = random.nextInt(4); left > 0; left--) {
            output.event(
                    random.nextInt(65_536) >> random.nextInt(17), bytes, 0, random.nextInt(300) >> random.nextInt(9));
        }
        output.scheduleTimer(1, 2);
        return output.end();
    }

    private static long number(Random random) {
        return random.nextInt(5) == 0 ? 0 : random.nextLong() >>> random.nextInt(Long.SIZE);
    }

    private static void addResult(OutcomeSink sink, int replyBytes) {
        sink.onResult(1, 1, 1, 1, 1, 1, false, reply(replyBytes), 0);
    }

    private static byte[] reply(int bytes) {
        return ByteBuffer.allocate(12 + bytes).putInt(bytes).array();
    }

    private Connection connection(Channel to) {
        to.config().setAllocator(new Allocator());
        GatewayMetrics metrics = new GatewayMetrics(new MetricRegistry(), new AtomicInteger(), budget);
        return new Connection(
                to,
                new ConnectionPublisher(to, () -> LIMIT_BYTES, budget, metrics, new RateLimitedWarning()),
                new SubmitGate(1 << 10, request -> null),
                new AccessGuard(new Denials(new MetricRegistry())));
    }

    private final class Allocator extends AbstractByteBufAllocator {

        @Override
        protected ByteBuf newHeapBuffer(int capacity, int capacityMax) {
            if (isMemoryExhausted) {
                throw new OutOfMemoryError("exhausted by the test");
            }
            ByteBuf buffer = new UnpooledHeapByteBuf(this, capacity, capacityMax);
            buffers.add(buffer);
            return buffer;
        }

        @Override
        protected ByteBuf newDirectBuffer(int capacity, int capacityMax) {
            return newHeapBuffer(capacity, capacityMax);
        }

        @Override
        public boolean isDirectBufferPooled() {
            return false;
        }
    }
}
