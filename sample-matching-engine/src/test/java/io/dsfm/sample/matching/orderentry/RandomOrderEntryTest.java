package io.dsfm.sample.matching.orderentry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.sample.matching.domain.Event;
import io.dsfm.sample.matching.domain.Side;
import io.dsfm.sample.matching.harness.Engine;
import io.dsfm.sample.matching.harness.Result;
import io.dsfm.sample.matching.harness.TestContext;
import io.dsfm.sample.matching.ladder.LadderProvider;
import io.dsfm.sample.matching.orderentry.Request.Kind;
import io.dsfm.sample.matching.tree.TreeProvider;
import io.dsfm.statemachine.Revertible;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Random steps, some of them damaged, on one variant that restores snapshots and on one that rolls back. */
final class RandomOrderEntryTest {

    private static final long SEED = Long.getLong("dsfm.seed", 1);
    private static final int INPUTS = 20_000;
    private static final List<String> TRADERS = List.of("ann", "bob", "cy");

    private final Random random = new Random(SEED);

    @Test
    void theVariantsAgreeAndNoInputMakesThemThrow() throws IOException {
        Engine tree = TestGateway.venue(new TreeProvider().create());
        Engine ladder = TestGateway.venue(new LadderProvider().create());
        TestGateway gateway = new TestGateway(tree, "gateway");
        gateway.claim("holder", 1, true);
        new TestGateway(ladder, "gateway").claim("holder", 1, true);
        Set<String> missing = new HashSet<>(TRADERS);
        long fills = 0;

        for (int i = 0; i < INPUTS; i++) {
            String trader = TRADERS.get(random.nextInt(TRADERS.size()));
            byte[] input =
                    damaged(gateway.next(trader, missing.remove(trader) ? new Step.Attach() : step(tree.nowNanos())));
            tryAndRollBack(ladder, trader, input, i);
            Result result = tree.as(trader).execute(1, input);
            assertThat(ladder.as(trader).execute(1, input).isSameAs(result))
                    .as("seed %d, input %d", SEED, i)
                    .isTrue();
            assertThat(ladder.fireAll(ladder.nowNanos())).hasSameSizeAs(tree.fireAll(tree.nowNanos()));
            assertThat(ladder.digest()).isEqualTo(tree.digest());
            fills += result.events(Event.OwnFill.class).size();
            if (!TestGateway.outcomeOf(result).isDone()) {
                missing.add(trader);
            }
            if (i % 1_000 == 0) {
                tree.restore(ladder.snapshot());
            }
        }

        assertThat(fills).isGreaterThan(INPUTS / 50);
        for (String trader : TRADERS) {
            assertThat(reportedOpenOrders(gateway, trader)).isEqualTo(new Books(tree.machine()).openOrders(trader));
        }
    }

    @Test
    void refusesADamagedSnapshot() {
        Engine engine = TestGateway.venue(new TreeProvider().create());
        new TestGateway(engine, "gateway").claim("holder", 1, true);
        byte[] snapshot = engine.snapshot();

        for (int at = 0; at < snapshot.length; at++) {
            byte[] damaged = snapshot.clone();
            damaged[at] ^= 1;
            assertThatThrownBy(() -> engine.restore(damaged)).as("byte %d", at).isInstanceOf(IOException.class);
        }
    }

    private static Map<Long, Long> reportedOpenOrders(TestGateway gateway, String trader) {
        Rows rows = ((OrderEntryMachine) gateway.engine.machine()).rows;
        Result anyOutputs = gateway.execute(trader, new Step.Attach());
        Execution execution = new Execution(rows, new Books(gateway.engine.machine()), new TestContext(), anyOutputs);
        return execution.trader(trader).openOrders();
    }

    private static void tryAndRollBack(Engine ladder, String trader, byte[] input, long point) {
        Revertible machine = (Revertible) ladder.machine();
        long digest = ladder.digest();
        machine.mark(point);
        ladder.fork(ladder.machine()).as(trader).execute(1, input);
        machine.revertTo(point);
        machine.forgetBefore(point + 1);
        assertThat(ladder.digest()).isEqualTo(digest);
    }

    private byte[] damaged(byte[] input) {
        if (random.nextInt(10) == 0) {
            input[Integer.BYTES + 1 + random.nextInt(input.length - Integer.BYTES - 1)] = (byte) random.nextInt();
        }
        return input;
    }

    private Step step(long nowNanos) {
        return switch (random.nextInt(100)) {
            case 0 -> new Step.Logon(random.nextBoolean());
            case 1 -> new Step.Disconnect();
            case 2, 3 -> new Step.Day(nowNanos + 1_000_000, nowNanos + 200_000);
            case 4, 5 -> new Step.Confirm(random.nextInt(INPUTS));
            default -> request();
        };
    }

    private Step request() {
        Kind kind = random.nextBoolean() ? Kind.NEW : List.of(Kind.values()).get(random.nextInt(Kind.values().length));
        Side side = random.nextBoolean() ? Side.BUY : Side.SELL;
        String original = kind == Kind.NEW ? "" : "id" + random.nextInt(30);
        Request request = TestGateway.request(
                kind, "id" + random.nextInt(30), original, side, 1 + random.nextInt(9), 18 + random.nextInt(5));
        return new Step.Execute(request, 1, 1, random.nextInt(20) == 0);
    }
}
