package io.dsfm.sample.matching.flow;

import io.dsfm.sample.matching.domain.AddSymbol;
import io.dsfm.sample.matching.domain.Cancel;
import io.dsfm.sample.matching.domain.CancelFor;
import io.dsfm.sample.matching.domain.CancelScope;
import io.dsfm.sample.matching.domain.Command;
import io.dsfm.sample.matching.domain.Configure;
import io.dsfm.sample.matching.domain.Feed;
import io.dsfm.sample.matching.domain.Limits;
import io.dsfm.sample.matching.domain.MassCancel;
import io.dsfm.sample.matching.domain.MassCancelFor;
import io.dsfm.sample.matching.domain.NewOrder;
import io.dsfm.sample.matching.domain.OrderKey;
import io.dsfm.sample.matching.domain.Query;
import io.dsfm.sample.matching.domain.Replace;
import io.dsfm.sample.matching.domain.ReplaceTotal;
import io.dsfm.sample.matching.domain.SetOperator;
import io.dsfm.sample.matching.domain.SetState;
import io.dsfm.sample.matching.domain.SymbolState;
import io.dsfm.sample.matching.domain.Venue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A test flow that repeatedly exercises every rule of the specification. It uses all commands and options, with a
 * narrow price range and few ids so that orders trade, collide, trigger and expire. It includes invalid and corrupted
 * commands, and occasional bursts that reach a limit. It does not model the order books.
 *
 * <p>Threading: one thread.
 *
 * <p>Determinism: the same arguments produce the same inputs on every machine.
 */
public final class AllCommandsFlow {

    /** Client ids range from 1 to this value. */
    public static final int CLIENTS = 5;

    /** Symbol ids range from 1 to this value. */
    public static final int SYMBOLS = 3;

    /** The sender of the operator's commands. In a flow with callers, it is a node, and has itself named. */
    public static final long OPERATOR = Venue.FIRST_OPERATOR_CLIENT_ID;

    private static final String NODE = "dsfm:local/n1";
    private static final String ANN = "ann";
    private static final String BOB = "bob";

    /** Nobody, the operator, and the last two clients of a flow with callers. */
    public static final List<String> CALLERS = List.of("", NODE, ANN, BOB);

    private static final int MEAN_STEP_NANOS = 1_000;
    private static final int LATE_INPUTS = 200;
    private static final int BURST_ONE_IN = 15_000;

    private enum Burst {
        SWEEP,
        STOPS,
        CLOSE,
        ICEBERGS,
        MASS_CANCEL
    }

    private final SeededRandom random;
    private final AllOrders orders;
    private final long count;
    private final boolean hasCallers;
    /** Planned inputs, which take precedence over random ones. */
    private final Queue<TimedInput> burst = new ArrayDeque<>();

    private long generated;
    private long nowNanos = MEAN_STEP_NANOS;

    /** Creates a flow of {@code count} inputs from anonymous clients. */
    public AllCommandsFlow(long seed, long count) {
        this(seed, count, false);
    }

    private AllCommandsFlow(long seed, long count, boolean hasCallers) {
        this.hasCallers = hasCallers;
        this.random = new SeededRandom(seed);
        this.orders = new AllOrders(random);
        this.count = count;
    }

    /** Creates a flow in which some clients are authenticated, and operators are named. */
    public static AllCommandsFlow withCallers(long seed, long count) {
        return new AllCommandsFlow(seed, count, true);
    }

    /** Queries of every kind about the flow's traders and symbols; the same for the same seed. */
    public static List<Query> queries(long seed) {
        SeededRandom random = new SeededRandom(seed);
        int symbol = 1 + random.below(SYMBOLS);
        List<Query> queries = new ArrayList<>(List.of(
                new Query.Depth(symbol, Query.Depth.ALL_LEVELS),
                new Query.Report(symbol),
                new Query.Counts(),
                new Query.Trader(ANN),
                new Query.Operators()));
        for (long trader = -2; trader <= CLIENTS; trader++) {
            queries.add(new Query.Order(new OrderKey(trader, random.below(AllOrders.IDS))));
            queries.add(new Query.OpenOrders(trader, 0, 0));
            queries.add(new Query.OpenOrders(trader, symbol, random.below(AllOrders.IDS)));
        }
        return queries;
    }

    /** Makes the next inputs a mass cancel that takes several inputs to report, and the orders for it. */
    public void planLongMassCancel() {
        startBurst(Burst.MASS_CANCEL);
    }

    /** Advances the log time, so that the next input is not earlier than {@code timestampNanos}. */
    public void advanceTo(long timestampNanos) {
        nowNanos = Math.max(nowNanos, timestampNanos);
    }

    /** The next input, or null at the end. */
    public @Nullable TimedInput next() {
        if (generated == count) {
            return null;
        }
        generated++;
        if (generated <= SYMBOLS) {
            return input(OPERATOR, new AddSymbol((int) generated, "S" + generated).encode());
        }
        if (burst.isEmpty() && random.chance(1, BURST_ONE_IN)) {
            startBurst(Burst.values()[random.below(Burst.values().length)]);
        }
        TimedInput planned = burst.poll();
        if (planned != null) {
            return planned;
        }
        int roll = random.below(1000);
        if (roll < 580) {
            return newOrder();
        } else if (roll < 950) {
            return amendRecent(roll);
        } else if (roll < 952 && hasCallers) {
            return changeOperators();
        }
        if (roll < 955) {
            return input(client(), perhapsGarbled(ownMassCancel(symbol()), 10));
        }
        return input(random.chance(1, 10) ? client() : OPERATOR, perhapsGarbled(rare(roll), 10));
    }

    private TimedInput newOrder() {
        long clientId = client();
        NewOrder order = orders.next(symbol(), nowNanos);
        orders.remember(clientId, order);
        return input(clientId, perhapsGarbled(order, 40));
    }

    /** Cancels or replaces a recent order, occasionally from the wrong client or with a random id. */
    private TimedInput amendRecent(int roll) {
        AllOrders.Sent sent = orders.anySent();
        long orderId = random.chance(1, 20) ? orders.id() : sent.orderId();
        long lots = 1L + random.below(25);
        long priceTicks = random.chance(1, 3) ? sent.priceTicks() : orders.priceTicks(sent.symbolId(), sent.side());
        Command command;
        if (roll < 740) {
            command = new Cancel(orderId, random.chance(1, 2) ? Cancel.ALL : lots);
        } else if (roll < 840) {
            command = new Replace(orderId, priceTicks, lots);
        } else {
            command = new ReplaceTotal(orderId, priceTicks, random.chance(1, 4) ? sent.lots() : lots);
        }
        return input(random.chance(1, 20) ? client() : sent.clientId(), perhapsGarbled(command, 40));
    }

    /** Names the node before anybody else and never removes it, so that the flow keeps its operator. */
    private TimedInput changeOperators() {
        TimedInput first = input(OPERATOR, new SetOperator(NODE, true).encode());
        boolean isAdded = random.chance(1, 2);
        plan(OPERATOR, new SetOperator(ANN, isAdded));
        if (!isAdded) {
            plan(OPERATOR, new SetOperator(NODE, false));
        }
        return first;
    }

    private byte[] perhapsGarbled(Command command, int oneIn) {
        return random.chance(1, oneIn) ? garbled(command.encode()) : command.encode();
    }

    private TimedInput input(long clientId, byte[] command) {
        nowNanos += random.chance(1, 4) ? 0 : random.below(2 * MEAN_STEP_NANOS);
        boolean firesTimers = areTimersInTime() || random.chance(1, 100);
        return new TimedInput(clientId, callerOf(clientId), nowNanos, firesTimers, command);
    }

    private String callerOf(long clientId) {
        if (!hasCallers || clientId < CLIENTS - 1) {
            return "";
        }
        if (clientId == OPERATOR) {
            return NODE;
        }
        return clientId == CLIENTS ? BOB : ANN;
    }

    /** The trader id that a client probably has. */
    private long traderOf(long clientId) {
        return callerOf(clientId).isEmpty() || random.chance(1, 3) ? clientId : -1 - random.below(2);
    }

    /** Timers are late half of the time, so that orders outlive their deadlines. */
    private boolean areTimersInTime() {
        return generated % (2 * LATE_INPUTS) < LATE_INPUTS;
    }

    private int client() {
        return 1 + random.below(CLIENTS);
    }

    private int symbol() {
        return 1 + Math.min(random.below(SYMBOLS), random.below(SYMBOLS));
    }

    private Command rare(int roll) {
        if (roll < 960) {
            AllOrders.Sent sent = orders.anySent();
            return new CancelFor(new OrderKey(traderOf(sent.clientId()), sent.orderId()));
        } else if (roll < 972) {
            return configure(symbol());
        } else if (roll < 984) {
            return new SetState(symbol(), random.chance(7, 8) ? SymbolState.OPEN : SymbolState.HALTED);
        } else if (roll == 984) {
            return new SetState(symbol(), SymbolState.CLOSED);
        } else if (roll < 987) {
            return massCancel(client(), symbol());
        }
        return invalid();
    }

    private Command configure(int symbol) {
        Feed feed = random.chance(2, 3) ? Feed.DEPTH : random.chance(1, 2) ? Feed.TOP : Feed.NONE;
        if (random.chance(1, 8)) {
            return new Configure(symbol, feed, 5, AllOrders.BASE_TICKS - 30, AllOrders.BASE_TICKS + 30);
        }
        return new Configure(symbol, feed, 1, 1 + random.below(50), Limits.MAX_PRICE_TICKS);
    }

    private Command ownMassCancel(int symbol) {
        return random.chance(1, 3)
                ? new MassCancel(CancelScope.OWN, MassCancel.NO_SYMBOL)
                : new MassCancel(CancelScope.OWN_IN_SYMBOL, symbol);
    }

    /** A mass cancel for an operator to send. */
    private Command massCancel(long clientId, int symbol) {
        return switch (random.below(3)) {
            case 0 -> new MassCancel(CancelScope.ALL_IN_SYMBOL, symbol);
            case 1 -> new MassCancelFor(traderOf(clientId), symbol);
            default -> new MassCancelFor(traderOf(clientId), MassCancel.NO_SYMBOL);
        };
    }

    /** Returns a command that is likely to be rejected. */
    private Command invalid() {
        int unknownSymbol = random.chance(1, 2) ? 0 : SYMBOLS + 1 + random.below(5);
        return switch (random.below(10)) {
            case 0 -> new AddSymbol(symbol(), "AGAIN");
            case 1 -> new SetState(unknownSymbol, SymbolState.HALTED);
            case 2 -> new Configure(unknownSymbol, Feed.NONE, 1, 1, 1);
            case 3 -> new Configure(symbol(), Feed.DEPTH, random.below(2), 10, 10 - random.below(2));
            case 4 -> new MassCancel(CancelScope.OWN_IN_SYMBOL, unknownSymbol);
            case 5 -> new MassCancel(CancelScope.OWN, symbol());
            case 6 -> new MassCancelFor(client(), unknownSymbol);
            case 7 ->
                new Replace(orders.anySent().orderId(), Limits.MAX_PRICE_TICKS + random.below(2), random.below(2));
            default -> orders.invalid(random.chance(1, 2) ? symbol() : unknownSymbol, nowNanos);
        };
    }

    /** Corrupts a command by truncating it, padding it, flipping bits or writing an almost valid code. */
    private byte[] garbled(byte[] command) {
        byte[] garbled = command.clone();
        switch (random.below(5)) {
            case 0 -> garbled = Arrays.copyOf(command, random.below(command.length));
            case 1 -> garbled = Arrays.copyOf(command, command.length + 1 + random.below(40));
            case 2 -> garbled[random.below(4)] = (byte) (random.below(9) - 1);
            default -> {
                for (int flips = random.below(3); flips >= 0; flips--) {
                    garbled[random.below(garbled.length)] ^= (byte) (1 << random.below(8));
                }
            }
        }
        return garbled;
    }

    /** Plans enough resting or stop orders at similar prices for the next command to reach a limit. */
    private void startBurst(Burst kind) {
        int symbol = symbol();
        plan(OPERATOR, new SetState(symbol, SymbolState.OPEN));
        plan(OPERATOR, new Configure(symbol, Feed.DEPTH, 1, 1, Limits.MAX_PRICE_TICKS));
        plan(OPERATOR, new MassCancel(CancelScope.ALL_IN_SYMBOL, symbol));
        switch (kind) {
            case SWEEP -> {
                planOrders(Limits.MAX_VISITS_BEFORE_TRIGGER + 200, () -> orders.ofBurst(symbol, nowNanos));
                planOrders(10, () -> orders.ofStopBurst(symbol));
                planSweeps(symbol);
            }
            case STOPS -> {
                planOrders(2 * Limits.MAX_TRIGGERS_PER_INPUT + 30, () -> orders.ofStopBurst(symbol));
                planSweeps(symbol);
            }
            case CLOSE -> planClose(symbol);
            case ICEBERGS -> {
                planOrders(60, () -> orders.ofIcebergBurst(symbol, nowNanos));
                planOrders(20, () -> orders.sweep(symbol));
            }
            case MASS_CANCEL -> planMassCancel(symbol);
        }
    }

    private void planOrders(int orderCount, Supplier<NewOrder> next) {
        for (int i = 0; i < orderCount; i++) {
            plan(client(), next.get());
        }
    }

    private void planSweeps(int symbol) {
        planOrders(3, () -> orders.sweep(symbol));
        plan(OPERATOR, new MassCancel(CancelScope.ALL_IN_SYMBOL, symbol));
    }

    private void planClose(int symbol) {
        planOrders(Limits.MAX_CANCELS_PER_INPUT + 200, () -> orders.ofBurst(symbol, nowNanos));
        plan(OPERATOR, new SetState(symbol, SymbolState.CLOSED));
        planBeforeTimers(OPERATOR, new SetState(symbol, SymbolState.OPEN));
        plan(OPERATOR, new SetState(symbol, SymbolState.OPEN));
    }

    /** One trader's orders, mostly in one symbol. Before they are all reported, it tries to use some of them. */
    private void planMassCancel(int symbol) {
        long owner = client();
        List<NewOrder> placed = new ArrayList<>();
        for (int i = 0; i < 2 * Limits.MAX_CANCELS_PER_INPUT + 200; i++) {
            placed.add(orders.ofWideBurst(random.chance(1, 10) ? symbol() : symbol, nowNanos));
            plan(owner, placed.get(i));
        }
        if (random.chance(1, 2)) {
            plan(owner, ownMassCancel(symbol));
        } else {
            plan(OPERATOR, massCancel(owner, symbol));
        }
        for (int i = 0; i < 3; i++) {
            NewOrder order = placed.get(random.below(placed.size()));
            planBeforeTimers(owner, new Cancel(order.orderId(), Cancel.ALL));
            planBeforeTimers(owner, order);
            planBeforeTimers(client(), orders.sweep(symbol));
        }
        planBeforeTimers(owner, new MassCancel(CancelScope.OWN, MassCancel.NO_SYMBOL));
    }

    private void plan(long clientId, Command command) {
        burst.add(input(clientId, command.encode()));
    }

    /** Plans an input that comes before the timer which continues an earlier one. */
    private void planBeforeTimers(long clientId, Command command) {
        burst.add(new TimedInput(clientId, callerOf(clientId), nowNanos, false, command.encode()));
    }
}
