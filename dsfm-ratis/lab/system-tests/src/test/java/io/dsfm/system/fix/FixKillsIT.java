package io.dsfm.system.fix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dsfm.demo.ColdNodes;
import io.dsfm.demo.SharedData;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.system.fix.FixAudit.Transcript;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Twenty QuickFIX/J initiators send real order flow through the gateway, while it and the leader are killed, its
 * directory is deleted, and a frozen gateway is replaced and then returns.
 */
@ExtendWith(ColdNodes.class)
final class FixKillsIT {

    private static final Path FLOW = SharedData.lobster().resolve("AAPL_2012-06-21_34200000_37800000_message_50.csv");
    private static final int MESSAGES_OF_THE_HOUR = 91_997;
    private static final BigDecimal TICK = new BigDecimal("0.0001");
    private static final long SEED = Long.getLong("dsfm.seed", 1);
    /** Per trader. Keeps the flow close to its original order, and every kill in the middle of work. */
    private static final int MAX_UNANSWERED = 20;

    /** Two of them have cancel-on-disconnect. */
    private static final List<String> NAMES = IntStream.range(0, 20)
            .mapToObj(number -> (number < 2 ? "cod" : "trader") + number)
            .toList();

    private enum Victim {
        GATEWAY,
        LEADER,
        BOTH,
        DIRECTORY,
        FROZEN_GATEWAY
    }

    private record Resting(String clOrdId, long totalLots) {}

    @TempDir
    private Path directory;

    private FixVenue venue;
    private int extraMessages;
    private final List<FixTrader> traders = new ArrayList<>();
    /** By the order id in the file. */
    private final Map<Long, Resting> resting = new HashMap<>();

    @AfterEach
    void stop() {
        traders.parallelStream().forEach(FixTrader::close);
        if (venue != null) {
            venue.close();
        }
    }

    @Test
    @Timeout(600)
    void partOfTheHourIsExecutedAndReportedExactlyOnce() throws Exception {
        tradeThroughKills(8_000, 5);
    }

    @Test
    @Tag("extended")
    @Timeout(1_800)
    void theWholeHourIsExecutedAndReportedExactlyOnce() throws Exception {
        tradeThroughKills(MESSAGES_OF_THE_HOUR, 20);
    }

    private void tradeThroughKills(int messages, int kills) throws Exception {
        assumeTrue(Files.exists(FLOW), "no real order flow: " + FLOW + " is missing");
        List<String> lines = Files.readAllLines(FLOW);
        assertThat(lines).hasSize(MESSAGES_OF_THE_HOUR);
        start();
        Random random = new Random(SEED);
        int stride = messages / (kills + 1);
        int next = 0;
        for (int kill = 0; kill < kills; kill++) {
            NodeProcess leader = venue.cluster.awaitLeader(FixVenue.TIMEOUT);
            for (int end = (kill + 1) * stride + random.nextInt(stride / 2); next < end; next++) {
                send(next, lines.get(next));
            }
            kill(Victim.values()[(kill + 2) % Victim.values().length], leader);
        }
        for (; next < messages; next++) {
            send(next, lines.get(next));
        }

        List<Transcript> transcripts = finish();
        FixAudit audit = new FixAudit(venue.results(), TICK);
        audit.check(transcripts);
        assertThat(transcripts.stream().mapToInt(each -> each.sent().size()).sum())
                .isEqualTo(messages + extraMessages);
        assertThat(audit.trades()).isGreaterThan(messages / 50);
        assertThat(venue.cluster.deaths()).isEmpty();
        assertCatchesPlantedFaults(audit, transcripts);
    }

    private void start() throws Exception {
        venue = new FixVenue(directory, NAMES, 1, TICK.toPlainString());
        venue.startGateway();
        for (String name : NAMES) {
            traders.add(new FixTrader(name, venue.port));
        }
        for (FixTrader trader : traders) {
            trader.awaitLogon();
        }
    }

    private void kill(Victim victim, NodeProcess leader) throws Exception {
        assertThat(venue.gateway().process().isAlive())
                .as(venue.gateway().output())
                .isTrue();
        switch (victim) {
            case DIRECTORY -> loseDirectory();
            case FROZEN_GATEWAY -> replaceFrozenGateway();
            default -> killProcesses(victim, leader);
        }
    }

    private void loseDirectory() throws Exception {
        venue.gateway().kill();
        FixVenue.delete(venue.gatewayDirectory());
        traders.forEach(FixTrader::resetAtNextLogon);
        venue.startGateway();
        recoverTraders();
    }

    /**
     * The frozen gateway has unread orders in its sockets, and executes none when it thaws. The traders know only its port,
     * so it takes over again when the standby stops.
     */
    private void replaceFrozenGateway() throws Exception {
        FixVenue.Gateway old = venue.gateway();
        FixVenue.Gateway standby =
                venue.launch(venue.standby("standby", FreePorts.find(1).get(0)));
        standby.awaitOutput("stands by");
        old.signal("STOP");
        for (FixTrader trader : traders) {
            trader.send("35=D 11=frozen" + venue.gatewaysStarted() + " 55=S1 54=1 40=2 44=1 38=1 59=3");
            extraMessages++;
        }
        standby.awaitOutput("accepts logons");
        traders.forEach(FixTrader::resetAtNextLogon);
        old.signal("CONT");
        old.awaitOutputAfter("no longer serves", "stands by");
        standby.stop();
        recoverTraders();
    }

    private void recoverTraders() throws InterruptedException {
        for (FixTrader trader : traders) {
            trader.recover();
        }
    }

    private void killProcesses(Victim victim, NodeProcess leader) throws Exception {
        if (victim != Victim.GATEWAY) {
            leader.kill();
        }
        if (victim != Victim.LEADER) {
            venue.gateway().kill();
            venue.startGateway();
        }
        if (victim != Victim.GATEWAY) {
            leader.restart();
        }
    }

    /** The columns are time, type, order id, size, price and side. An execution becomes the IOC order that caused it. */
    private void send(int number, String line) throws InterruptedException {
        String[] columns = line.split(",", -1);
        int type = Integer.parseInt(columns[1]);
        long id = Long.parseLong(columns[2]);
        long lots = Long.parseLong(columns[3]);
        boolean isExecution = type > 3;
        boolean isBuy = columns[5].equals("1") != isExecution;
        FixTrader trader = traders.get((int) ((isExecution ? number : id) % traders.size()));
        // An order from before the hour is unknown, so the gateway rejects its changes.
        Resting order = resting.getOrDefault(id, new Resting("earlier", lots + 1));
        String clOrdId = "m" + number;
        String names = " 11=" + clOrdId + " 55=S1 54=" + (isBuy ? 1 : 2);
        String limit = " 40=2 44=" + TICK.multiply(new BigDecimal(columns[4])).toPlainString();
        trader.awaitUnanswered(MAX_UNANSWERED);
        switch (type) {
            case 1 -> {
                resting.put(id, new Resting(clOrdId, lots));
                trader.send("35=D" + names + limit + " 38=" + lots);
            }
            case 2 -> {
                resting.put(id, new Resting(clOrdId, order.totalLots() - lots));
                trader.send("35=G" + names + limit + " 41=" + order.clOrdId() + " 38=" + (order.totalLots() - lots));
            }
            case 3 -> trader.send("35=F" + names + " 41=" + order.clOrdId());
            default -> trader.send("35=D" + names + limit + " 59=3 38=" + lots);
        }
    }

    /** The answer to a status request follows all earlier reports. */
    private List<Transcript> finish() throws InterruptedException {
        for (FixTrader trader : traders) {
            trader.awaitUnanswered(0);
        }
        List<Transcript> transcripts = new ArrayList<>();
        for (FixTrader trader : traders) {
            List<Fields> sent = trader.sent();
            trader.send("35=H 11=end 55=S1 54=1");
            trader.awaitUnanswered(0);
            List<Fields> received = trader.received();
            transcripts.add(
                    new Transcript(FixVenue.caller(trader.name), sent, received.subList(0, received.size() - 1)));
        }
        return transcripts;
    }

    private static void assertCatchesPlantedFaults(FixAudit audit, List<Transcript> transcripts) {
        Transcript victim = transcripts.get(5);
        Fields fill = firstFill(victim);
        Fields foreignFill = firstFill(transcripts.get(6));
        List<Consumer<List<Fields>>> faults = List.of(
                received -> received.remove(fill),
                received -> received.add(received.indexOf(fill), fill),
                received -> received.add(foreignFill));
        for (Consumer<List<Fields>> fault : faults) {
            List<Fields> received = new ArrayList<>(victim.received());
            fault.accept(received);
            List<Transcript> planted = new ArrayList<>(transcripts);
            planted.set(5, new Transcript(victim.caller(), victim.sent(), received));
            assertThatThrownBy(() -> audit.check(planted)).isInstanceOf(AssertionError.class);
        }
    }

    private static Fields firstFill(Transcript transcript) {
        return transcript.received().stream()
                .filter(message -> message.has("150=F"))
                .findFirst()
                .orElseThrow();
    }
}
