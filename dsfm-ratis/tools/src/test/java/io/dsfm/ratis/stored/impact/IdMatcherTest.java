package io.dsfm.ratis.stored.impact;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.replica.Output;
import io.dsfm.ratis.stored.tables.IdSequence;
import io.dsfm.ratis.stored.tables.RowKey;
import io.dsfm.ratis.stored.tables.StoreTap.Change;
import io.dsfm.ratis.stored.tables.TakenIds;
import io.dsfm.statemachine.TextFormat;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntToLongFunction;
import org.junit.jupiter.api.Test;

/** A call is a function that takes ids and writes rows. The group's counter gives ids from 11. */
final class IdMatcherTest {

    private static final long EXTRA = IdPlan.EXTRA_IDS_AFTER;

    private int attempts;

    @Test
    void aCallThatTakesAsManyIdsRunsOnce() {
        IdMatcher.Match match = match(
                original(call -> call.put("orders", call.nextId(), 70)), call -> call.put("orders", call.nextId(), 80));

        assertThat(rows(match)).containsExactly("orders/11");
        assertThat(attempts).isEqualTo(1);
    }

    @Test
    void anAddedFeeGetsAnExtraIdAlthoughItComesFirst() {
        IdMatcher.Match match = match(original(call -> call.put("orders", call.nextId(), 70)), call -> {
            call.put("fees", call.nextId(), 5);
            call.put("orders", call.nextId(), 70);
        });

        assertThat(rows(match)).containsExactly("fees/" + (EXTRA + 1), "orders/11");
        assertThat(match.isUncertain()).isFalse();
    }

    @Test
    void aNewlyAcceptedCallDoesNotGetTheIdThatTheGroupGaveToALaterOne() {
        Execution rejected = new Execution(
                null, Output.NO_CALLS, Map.of(), Map.of(), List.of(new TakenIds(11, 11, 1, 0), TakenIds.NONE));

        IdMatcher.Match match = match(rejected, call -> call.put("orders", call.nextId(), 70));

        assertThat(rows(match)).containsExactly("orders/" + (EXTRA + 1));
    }

    @Test
    void anIdThatNoEffectShowsIsFoundByTrialWhichIsAGuess() {
        IdMatcher.Match match = match(original(call -> call.put("orders", 3 * call.nextId(), 70)), call -> {
            call.put("fees", 3 * call.nextId(), 5);
            call.put("orders", 3 * call.nextId(), 70);
        });

        assertThat(rows(match)).contains("orders/33");
        assertThat(match.isUncertain()).isTrue();
    }

    private static Execution original(Consumer<Call> handler) {
        return new Call(position -> 11L + position).run(handler);
    }

    private IdMatcher.Match match(Execution original, Consumer<Call> fixed) {
        Function<IdPlan, Execution> attempt = plan -> {
            attempts++;
            return new Call(plan.choices(EXTRA).get(0)).run(fixed);
        };
        return new IdMatcher(original, new UnusedIds(), attempt, IdMatcherTest::text, TextFormat.HEXADECIMAL)
                .match(IdSequence.UNSHARDED);
    }

    private static String text(RowKey key, byte[] row) {
        return key.key().toStringUtf8() + " " + new String(row, StandardCharsets.UTF_8);
    }

    private static List<String> rows(IdMatcher.Match match) {
        return match.execution().changes().keySet().stream()
                .map(row -> row.table() + "/" + row.key().toStringUtf8())
                .sorted()
                .toList();
    }

    private static final class Call {
        private final IntToLongFunction choice;
        private final List<Long> ids = new ArrayList<>();
        private final Map<RowKey, Change> changes = new HashMap<>();

        Call(IntToLongFunction choice) {
            this.choice = choice;
        }

        long nextId() {
            long id = choice.applyAsLong(ids.size());
            ids.add(id);
            return id;
        }

        void put(String table, long key, long cents) {
            changes.put(
                    new RowKey(table, bytes(Long.toString(key))),
                    new Change(null, bytes("{\"cents\": " + cents + "}")));
        }

        private static byte[] bytes(String text) {
            return text.getBytes(StandardCharsets.UTF_8);
        }

        Execution run(Consumer<Call> handler) {
            handler.accept(this);
            TakenIds taken = new TakenIds(ids.get(0), Collections.max(ids), ids.size(), ids.size());
            return new Execution(null, Output.NO_CALLS, changes, Map.of(), List.of(taken, TakenIds.NONE));
        }
    }
}
