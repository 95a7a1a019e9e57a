package io.dsfm.ratis.stored.impact;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Each row is written as {@code table json}. The fixed build's rows have markers from 901, the group's have ids from 1. */
final class IdAlignmentTest {

    @Test
    void anAddedRowOfAnotherTableDoesNotTakeTheOriginalId() {
        IdAlignment alignment = align(
                List.of("fees {\"id\": 901}", "orders {\"id\": 902, \"cents\": 70}"),
                List.of("orders {\"id\": 1, \"cents\": 80}"));

        assertThat(alignment.pairs()).isEqualTo(Map.of(902L, 1L));
        assertThat(alignment.isUncertain()).isFalse();
    }

    @Test
    void equalRowsKeepTheirIdsIfOneBetweenThemIsDropped() {
        IdAlignment alignment = align(
                List.of(line(901, "ann", 70), line(902, "cy", 70)),
                List.of(line(1, "ann", 70), line(2, "bob", 70), line(3, "cy", 70)));

        assertThat(alignment.pairs()).isEqualTo(Map.of(901L, 1L, 902L, 3L));
        assertThat(alignment.isUncertain()).isFalse();
    }

    @Test
    void changedRowsArePairedByAValueThatOnlyTheyHaveWhichIsAGuess() {
        IdAlignment alignment = align(
                List.of(line(901, "bob", 80), line(902, "cy", 80)),
                List.of(line(1, "ann", 70), line(2, "bob", 70), line(3, "cy", 70)));

        assertThat(alignment.pairs()).isEqualTo(Map.of(901L, 2L, 902L, 3L));
        assertThat(alignment.isUncertain()).isTrue();
    }

    @Test
    void indistinguishableRowsArePairedInOrderWhichIsAGuess() {
        IdAlignment alignment = align(List.of(line(901, "ann", 70)), List.of(line(1, "ann", 70), line(2, "ann", 70)));

        assertThat(alignment.pairs()).isEqualTo(Map.of(901L, 1L));
        assertThat(alignment.isUncertain()).isTrue();
    }

    @Test
    void anAmountThatEqualsAnIdIsNotTakenForOne() {
        IdAlignment alignment = align(List.of(line(901, "bob", 1)), List.of(line(1, "ann", 2), line(2, "bob", 1)));

        assertThat(alignment.pairs()).isEqualTo(Map.of(901L, 2L));
        assertThat(alignment.isUncertain()).isFalse();
    }

    @Test
    void idsThatAppearInNoEffectStayUnpaired() {
        IdAlignment alignment = new IdAlignment(List.of(), List.of(901L), List.of(), List.of(1L, 2L), Set.of());

        assertThat(alignment.pairs()).isEmpty();
        assertThat(alignment.isUncertain()).isTrue();
    }

    @Test
    void eachElementOfAListIsAnEffect() {
        List<Effect> effects = Effect.parse("reply", "{\"lines\": [{\"id\": 1}, {\"id\": 2, \"note\": \"hold 1\"}]}");

        assertThat(effects)
                .extracting(Effect::values)
                .containsExactly(
                        Map.of("reply.id#1", "1"),
                        Map.of("reply.id#1", "2", "reply.note#1", "hold", "reply.note#2", "1"));
    }

    private static String line(long id, String account, long cents) {
        return "lines {\"id\": " + id + ", \"account\": \"" + account + "\", \"cents\": " + cents + "}";
    }

    /** Each row has taken one id. */
    private static IdAlignment align(List<String> fixedRows, List<String> originalRows) {
        List<Effect> marked = effects(fixedRows);
        List<Long> markers = ids(901, fixedRows.size());
        return new IdAlignment(
                marked,
                markers,
                effects(originalRows),
                ids(1, originalRows.size()),
                IdAlignment.placesOf(marked, markers));
    }

    private static List<Long> ids(long first, int count) {
        return LongStream.range(first, first + count).boxed().toList();
    }

    private static List<Effect> effects(List<String> rows) {
        List<Effect> effects = new ArrayList<>();
        for (String row : rows) {
            int space = row.indexOf(' ');
            effects.addAll(Effect.parse(row.substring(0, space), row.substring(space)));
        }
        return effects;
    }
}
