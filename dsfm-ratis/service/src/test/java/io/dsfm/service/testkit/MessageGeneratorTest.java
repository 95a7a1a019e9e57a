package io.dsfm.service.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.service.testkit.OrderDesk.Order;
import io.dsfm.service.wire.GeneratedTypes;
import io.dsfm.statemachine.testkit.SeededRandom;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MessageGeneratorTest {

    private static final long NOW_SECONDS = 1_000_000;

    private static List<Order> orders(long seed, int count) {
        MessageGenerator generator = new MessageGenerator(new SeededRandom(seed));
        FieldPath root = FieldPath.root("Place");
        return Stream.generate(() -> generator.next(
                        Order.getDescriptor(), root, MessageGenerator.Reuse.NONE, NOW_SECONDS * 1_000_000_000))
                .limit(count)
                .map(message -> GeneratedTypes.parse(Order.getDefaultInstance(), message.toByteArray()))
                .toList();
    }

    @Test
    void coversEveryKindOfField() {
        List<Order> orders = orders(1, 2_000);

        assertThat(orders.stream().map(Order::getPriceCase).distinct()).contains(Order.PriceCase.values());
        assertThat(orders.stream().map(Order::getSide).distinct()).contains(Order.Side.values());
        assertThat(orders.stream().map(Order::getQuantity).distinct())
                .contains(0L, 1L, -1L, Long.MAX_VALUE, Long.MIN_VALUE);
        assertThat(orders.stream().map(Order::hasToken).distinct()).contains(true, false);
        assertThat(orders.stream().filter(order -> order.getNotesCount() > 1)).isNotEmpty();
        assertThat(orders.stream()
                        .flatMap(order -> order.getNotesMap().values().stream())
                        .filter(note -> note.getRepliesCount() > 0))
                .isNotEmpty();
        assertThat(orders.stream().filter(order -> order.getUnknownFields().getSerializedSize() > 0))
                .isNotEmpty();
        assertThat(orders.stream()
                        .filter(order -> Math.abs(order.getExpires().getSeconds() - NOW_SECONDS) <= 120)
                        .count())
                .isGreaterThan(1_000);
        assertThat(orders.stream().mapToInt(Order::getSerializedSize).max().orElseThrow())
                .isLessThan(16_384);
    }

    @Test
    void dependsOnlyOnTheSeed() {
        assertThat(orders(1, 50)).isEqualTo(orders(1, 50)).isNotEqualTo(orders(2, 50));
    }
}
