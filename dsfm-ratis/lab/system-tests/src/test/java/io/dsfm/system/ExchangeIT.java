package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dsfm.demo.ColdNodes;
import io.dsfm.demo.SharedData;
import io.dsfm.demo.lobster.LobsterFlow;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.ResultStream;
import io.dsfm.ratis.client.StreamEndedException;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.cluster.Certificates;
import io.dsfm.ratis.cluster.ClusterOptions;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.Permission;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.stream.ResultFilter;
import io.dsfm.ratis.stream.StreamResult;
import io.dsfm.ratis.tls.ClientTls;
import io.dsfm.sample.matching.domain.AddSymbol;
import io.dsfm.sample.matching.domain.Answer;
import io.dsfm.sample.matching.domain.Answer.Level;
import io.dsfm.sample.matching.domain.Cancel;
import io.dsfm.sample.matching.domain.Command;
import io.dsfm.sample.matching.domain.CommandDecoder;
import io.dsfm.sample.matching.domain.Configure;
import io.dsfm.sample.matching.domain.Event;
import io.dsfm.sample.matching.domain.Feed;
import io.dsfm.sample.matching.domain.Limits;
import io.dsfm.sample.matching.domain.NewOrder;
import io.dsfm.sample.matching.domain.Query;
import io.dsfm.sample.matching.domain.RejectCode;
import io.dsfm.sample.matching.domain.Side;
import io.dsfm.sample.matching.flow.GeneratedFlow;
import io.dsfm.sample.matching.flow.OrderFlow;
import io.dsfm.system.ReferenceBook.Fill;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two traders and a market data reader use the matching engine on three processes, whose leader is killed. Each has its own
 * certificate, and none may follow the whole result stream.
 */
@Timeout(300)
@ExtendWith(ColdNodes.class)
final class ExchangeIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String GROUP = "local";
    private static final int SYMBOL = 1;
    /** The traders race within a batch. A small one keeps the flow close to its original order. */
    private static final int BATCH = 20;
    /** Changes the book, so that every stream has the last sequence. */
    private static final NewOrder LAST_ORDER = NewOrder.limit(SYMBOL, Long.MAX_VALUE, Side.BUY, 1, 1);

    private static final List<Permission> PERMISSIONS = List.of(
            new Permission("ann", Set.of(Right.SUBMIT)),
            new Permission("bob", Set.of(Right.SUBMIT)),
            new Permission("reader", Set.of(Right.QUERY)));
    private static final Set<Class<?>> MARKET_DATA = Set.of(
            Event.SymbolAdded.class,
            Event.Configured.class,
            Event.PublicTrade.class,
            Event.Depth.class,
            Event.TopOfBook.class);

    private record Trader(long id, GroupClient client, ResultStream stream) implements AutoCloseable {
        @Override
        public void close() {
            stream.close();
            client.close();
        }
    }

    private record Sent(long clientId, Command command, CompletableFuture<Result> result) {
        long sequence() {
            return result.join().sequence();
        }
    }

    private record Received(long sequence, Event event) {}

    @TempDir
    private Path directory;

    private Certificates certificates;
    private LocalCluster cluster;
    private final List<Sent> sent = new ArrayList<>();

    @AfterEach
    void stopNodes() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void realFlowGivesPrivateFillsAndAnExactBook() throws Exception {
        Path messages = SharedData.lobster().resolve("AAPL_2012-06-21_message_50_head.csv");
        assumeTrue(Files.exists(messages), "no real order flow: " + messages + " is missing");
        try (LobsterFlow flow = LobsterFlow.open(messages, SYMBOL, "AAPL")) {
            tradeThroughALeaderKill(ordersAndCancels(flow));
        }
    }

    @Test
    @Tag("extended")
    void generatedFlowGivesPrivateFillsAndAnExactBook() throws Exception {
        tradeThroughALeaderKill(ordersAndCancels(new GeneratedFlow(1, 3_000, 1, 200)));
    }

    private void tradeThroughALeaderKill(List<Command> flow) throws Exception {
        startNodes();
        int joinAt = flow.size() / 3;
        int killAt = flow.size() / 2;
        addSymbol();
        try (Trader ann = trader("ann", 1);
                Trader bob = trader("bob", 2);
                GroupClient reader = connect("reader", 3)) {
            List<Trader> traders = List.of(ann, bob);
            trade(traders, flow.subList(0, joinAt));

            // The book changes during the query, and again before the subscription.
            CompletableFuture<Answer.Depth> query = depth(reader);
            trade(traders, flow.subList(joinAt, joinAt + BATCH));
            Answer.Depth joined = query.join();
            trade(traders, flow.subList(joinAt + BATCH, joinAt + 2 * BATCH));
            try (ResultStream feed = subscribe("reader", joined.sequence() + 1, ResultFilter.OWN)) {
                long lastBeforeKill = trade(traders, flow.subList(joinAt + 2 * BATCH, killAt));
                killLeaderDuring(traders, flow.subList(killAt, killAt + 4 * BATCH));
                trade(traders, flow.subList(killAt + 4 * BATCH, flow.size()));
                long last = trade(traders, List.of(LAST_ORDER));

                assertOwnFills(ann, lastBeforeKill, last);
                assertOwnFills(bob, lastBeforeKill, last);
                assertSameBook(joined, read(feed, last), depth(reader).join());
            }
        }
        assertNobodyMayFollow();
        assertThat(cluster.deaths()).isEmpty();
    }

    /** The leader is at work on the first half of the commands. It is frozen for the second half, so it cannot answer them. */
    private void killLeaderDuring(List<Trader> traders, List<Command> commands) {
        NodeProcess leader = cluster.awaitLeader(TIMEOUT);
        send(traders, commands.subList(0, commands.size() / 2));
        leader.suspend();
        send(traders, commands.subList(commands.size() / 2, commands.size()));
        leader.kill();
    }

    private void assertOwnFills(Trader trader, long lastBeforeKill, long last) throws InterruptedException {
        List<Received> streamed = read(trader.stream(), last);
        List<Fill> fills = new ArrayList<>();
        for (Received each : streamed) {
            if (each.event() instanceof Event.OwnFill fill) {
                fills.add(new Fill(each.sequence(), fill.order(), fill.priceTicks(), fill.lots(), fill.leftLots()));
            }
        }
        assertThat(fills)
                .containsExactlyElementsOf(referenceAt(last).fillsOf(trader.id()))
                .anyMatch(fill -> fill.sequence() <= lastBeforeKill)
                .anyMatch(fill -> fill.sequence() > lastBeforeKill);
        assertThat(streamed).allMatch(each -> isVisibleTo(trader.id(), each.event()));
        assertThat(streamed)
                .as("the results of its own commands reveal nothing more")
                .containsAll(eventsInResults(trader));
    }

    private List<Received> eventsInResults(Trader trader) {
        return sent.stream()
                .filter(each -> each.clientId() == trader.id())
                .map(each -> each.result().join())
                .flatMap(result ->
                        result.events().stream().map(event -> decode(result.sequence(), event.type(), event.payload())))
                .toList();
    }

    private static boolean isVisibleTo(long clientId, Event event) {
        if (event instanceof Event.Accepted accepted) {
            return accepted.clientId() == clientId;
        }
        if (event instanceof Event.OwnFill fill) {
            return fill.order().clientId() == clientId;
        }
        if (event instanceof Event.Cancelled cancelled) {
            return cancelled.order().clientId() == clientId;
        }
        if (event instanceof Event.Rejected rejected) {
            return rejected.order().clientId() == clientId;
        }
        return MARKET_DATA.contains(event.getClass());
    }

    private void assertSameBook(Answer.Depth joined, List<Received> feed, Answer.Depth engine) {
        assertThat(feed).allMatch(each -> MARKET_DATA.contains(each.event().getClass()));
        for (Answer.Depth answer : List.of(joined, engine)) {
            ReferenceBook reference = referenceAt(answer.sequence());
            assertThat(answer.bids()).isNotEmpty().isEqualTo(reference.levels(Side.BUY));
            assertThat(answer.asks()).isNotEmpty().isEqualTo(reference.levels(Side.SELL));
        }
        assertThat(updated(joined.bids(), Side.BUY, feed)).containsExactlyInAnyOrderElementsOf(engine.bids());
        assertThat(updated(joined.asks(), Side.SELL, feed)).containsExactlyInAnyOrderElementsOf(engine.asks());
    }

    private static List<Level> updated(List<Level> initial, Side side, List<Received> feed) {
        Map<Long, Level> levels = new HashMap<>();
        initial.forEach(level -> levels.put(level.priceTicks(), level));
        for (Received each : feed) {
            if (each.event() instanceof Event.Depth depth && depth.side() == side) {
                levels.put(depth.level().priceTicks(), depth.level());
            }
        }
        return levels.values().stream().filter(level -> level.orders() > 0).toList();
    }

    private void assertNobodyMayFollow() throws ConfigException {
        for (Permission participant : PERMISSIONS) {
            try (ResultStream everything = subscribe(participant.name(), 1, ResultFilter.ALL)) {
                assertThatThrownBy(everything::take)
                        .isInstanceOf(StreamEndedException.class)
                        .hasMessageContaining("follow");
            }
        }
    }

    /** Takes only the order of the commands from the group. */
    private ReferenceBook referenceAt(long sequence) {
        ReferenceBook book = new ReferenceBook();
        sent.stream()
                .filter(each -> each.sequence() <= sequence)
                .sorted(Comparator.comparingLong(Sent::sequence))
                .forEachOrdered(each -> book.execute(each.sequence(), each.clientId(), each.command()));
        return book;
    }

    /** Waits for all results, and returns the highest sequence. */
    private long trade(List<Trader> traders, List<Command> commands) {
        long last = 0;
        for (int from = 0; from < commands.size(); from += BATCH) {
            send(traders, commands.subList(from, Math.min(from + BATCH, commands.size())));
            last = sent.stream().mapToLong(Sent::sequence).max().orElseThrow();
        }
        return last;
    }

    /** The order id selects the trader, so a cancel comes from the order's owner. */
    private void send(List<Trader> traders, List<Command> commands) {
        for (Command command : commands) {
            long orderId = command instanceof NewOrder order ? order.orderId() : ((Cancel) command).orderId();
            Trader trader = traders.get(Math.floorMod(orderId, traders.size()));
            sent.add(new Sent(trader.id(), command, trader.client().submit(command.encode())));
        }
    }

    private static List<Command> ordersAndCancels(OrderFlow flow) {
        List<Command> commands = new ArrayList<>();
        CommandDecoder decoder = new CommandDecoder();
        for (byte[] input = flow.next(); input != null; input = flow.next()) {
            if (decoder.decode(ByteBuffer.wrap(input)) == RejectCode.NONE) {
                commands.add(decoder.toCommand());
            }
        }
        return commands.stream()
                .filter(command ->
                        command instanceof Cancel || (command instanceof NewOrder order && order.symbolId() == SYMBOL))
                .toList();
    }

    private static List<Received> read(ResultStream stream, long last) throws InterruptedException {
        List<Received> received = new ArrayList<>();
        for (long sequence = 0; sequence < last; ) {
            StreamResult result = stream.take();
            assertThat(result.sequence()).isGreaterThan(sequence);
            assertThat(result.clientId()).as("the submitter is hidden").isZero();
            assertThat(result.reply()).isEmpty();
            result.events().forEach(event -> received.add(decode(result.sequence(), event.type(), event.payload())));
            sequence = result.sequence();
        }
        return received;
    }

    private static Received decode(long sequence, int type, byte[] payload) {
        return new Received(sequence, Event.decode(type, ByteBuffer.wrap(payload)));
    }

    private static CompletableFuture<Answer.Depth> depth(GroupClient reader) {
        return reader.query(new Query.Depth(SYMBOL, Query.Depth.ALL_LEVELS).encode())
                .thenApply(answer -> (Answer.Depth) Answer.decode(ByteBuffer.wrap(answer)));
    }

    private void startNodes() {
        certificates = Certificates.in(directory.resolve("tls"));
        PERMISSIONS.forEach(participant -> certificates.client(participant.name()));
        Map<String, NodeConfig.Tls> tls = new HashMap<>();
        for (String node : List.of("n1", "n2", "n3")) {
            tls.put(
                    node,
                    certificates
                            .node(GROUP, node, NodeConfig.ClientCertificates.REQUIRED)
                            .with(PERMISSIONS));
        }
        List<List<String>> variants = List.of(List.of("tree", "ladder"), List.of("tree"), List.of("ladder"));
        cluster = LocalCluster.start(ClusterOptions.of("matching-engine", directory.resolve("cluster"), variants)
                .withHeapMegabytes(256)
                .withConfiguration(config -> config.with(tls.get(config.node()))
                        .with(config.network().withCallers(true, null))));
        cluster.awaitReady(TIMEOUT);
    }

    /** A node's certificate is an operator's until one is named. */
    private void addSymbol() throws ConfigException {
        try (GroupClient operator = connect("n1", 4)) {
            operator.submit(new AddSymbol(SYMBOL, "AAPL").encode()).join();
            operator.submit(new Configure(SYMBOL, Feed.DEPTH, 1, 1, Limits.MAX_PRICE_TICKS).encode())
                    .join();
        }
    }

    /** Connects a trader, and registers it with an order that finds the book empty. */
    private Trader trader(String name, long clientId) throws ConfigException {
        GroupClient client = connect(name, clientId);
        Result result =
                client.submit(NewOrder.market(SYMBOL, 1, Side.BUY, 1).encode()).join();
        Event.Accepted accepted = (Event.Accepted) Event.decode(
                result.events().get(0).type(),
                ByteBuffer.wrap(result.events().get(0).payload()));
        return new Trader(accepted.clientId(), client, subscribe(name, 1, ResultFilter.OWN));
    }

    private GroupClient connect(String name, long clientId) throws ConfigException {
        return GroupClient.connect(
                new ClientOptions(cluster.clientAddresses(), GROUP, clientId, 256, TIMEOUT).with(tlsOf(name)));
    }

    /** Reads from the leader, so that the kill interrupts the stream. */
    private ResultStream subscribe(String name, long from, ResultFilter filter) throws ConfigException {
        return ResultStream.open(StreamOptions.builder(cluster.clientAddresses())
                .group(GROUP)
                .from(from)
                .filter(filter)
                .source(StreamOptions.Source.LEADER)
                .tls(tlsOf(name))
                .build());
    }

    private ClientTls tlsOf(String name) throws ConfigException {
        return ClientTls.builder(certificates.trust())
                .certificate(certificates.certificate(name))
                .key(certificates.key(name))
                .build();
    }
}
