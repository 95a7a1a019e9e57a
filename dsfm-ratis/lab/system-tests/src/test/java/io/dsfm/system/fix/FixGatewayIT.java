package io.dsfm.system.fix;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.sample.matching.domain.CancelFor;
import io.dsfm.sample.matching.domain.Event;
import io.dsfm.sample.matching.domain.Limits;
import io.dsfm.sample.matching.domain.OrderKey;
import io.dsfm.sample.matching.domain.SetState;
import io.dsfm.sample.matching.domain.SymbolState;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The gateway's rules, on real processes. The tests share them, but each has a symbol and traders of its own. */
@Timeout(300)
final class FixGatewayIT {

    private static final int MAX_TESTS = 28;

    @TempDir
    private static Path directory;

    private static FixVenue venue;
    private static int number;

    private final List<AutoCloseable> connections = new ArrayList<>();
    private String buy;
    private String sell;

    @BeforeAll
    static void start() throws Exception {
        List<String> traders = IntStream.rangeClosed(1, MAX_TESTS)
                .boxed()
                .flatMap(test -> Stream.of("ann" + test, "bob" + test, "cod" + test, "barred" + test))
                .toList();
        venue = new FixVenue(directory, traders, MAX_TESTS, "0.01");
    }

    @AfterAll
    static void stop() {
        if (venue != null) {
            venue.close();
        }
    }

    @BeforeEach
    void takeASymbol() throws Exception {
        if (!venue.isGatewayAlive()) {
            venue.startGateway();
        }
        number++;
        buy = " 55=S" + number + " 54=1";
        sell = " 55=S" + number + " 54=2";
    }

    @AfterEach
    void disconnect() throws Exception {
        for (AutoCloseable connection : connections) {
            connection.close();
        }
    }

    @Test
    void aReplacementAfterAFillCountsTheFilledLots() throws Exception {
        FixTrader ann = trader("ann");
        FixTrader bob = trader("bob");
        String order = ann.ask("35=D 11=a 38=100 40=2 44=10.5" + buy, "150=0 39=0 11=a 151=100 14=0 6=0")
                .get(37);
        bob.ask("35=D 11=a 38=60 40=1" + sell, "150=0");
        bob.expect("150=F 39=2 11=a 32=60 31=10.5 14=60 151=0");
        ann.expect("150=F 39=1 11=a 32=60 31=10.5 14=60 151=40 37=" + order);

        ann.ask("35=G 11=b 41=a 38=80 40=2 44=10.6" + buy, "150=5 39=1 11=b 41=a 38=80 14=60 151=20 37=" + order);
        bob.ask("35=D 11=b 38=15 40=2 44=10 59=4" + sell, "150=0");
        ann.expect("150=F 11=b 32=15 31=10.6 14=75 151=5 6=10.52");
        ann.ask("35=H 11=a 790=s" + buy, "150=I 39=1 11=b 14=75 151=5 790=s");
        ann.ask("35=G 11=c 41=b 38=70 40=2 44=10.6" + buy, "150=5 39=2 11=c 41=b 38=75 14=75 151=0");
        ann.ask("35=F 11=d 41=c" + buy, "35=9 102=0 434=1 39=2 11=d 41=c 37=" + order);
        ann.ask("35=H 11=c" + buy, "150=I 39=2 14=75 6=10.52");
        bob.expect("150=F 39=2");
        bob.ask("35=H 11=c" + buy, "150=I 39=8 103=5 37=NONE");
    }

    @Test
    void requestsForOneOrderCanBePipelined() throws Exception {
        FixTrader ann = trader("ann");
        ann.send("35=D 11=a 38=100 40=2 44=10" + buy);
        ann.send("35=G 11=b 41=a 38=90 40=2 44=10" + buy);
        ann.send("35=H 11=b" + buy);
        ann.send("35=F 11=c 41=b" + buy);

        ann.expect("150=0 11=a");
        ann.expect("150=5 11=b 41=a 151=90");
        ann.expect("150=I 11=b 39=0 151=90");
        ann.expect("150=4 39=4 11=c 41=b 151=0");
    }

    @Test
    void reportsUnsolicitedCancels() throws Exception {
        FixTrader ann = trader("ann");
        ann.ask("35=D 11=ioc 38=5 40=2 44=10 59=3" + buy, "150=0");
        ann.expect("150=4 39=4 11=ioc 151=0 58=IMMEDIATE_OR_CANCEL");
        long orderId = ann.ask("35=D 11=a 38=5 40=2 44=10" + buy, "150=0").number(37);
        ann.ask("35=D 11=b 38=5 40=2 44=10" + buy, "150=0");

        venue.operate(new CancelFor(new OrderKey(venue.traderId("ann" + number), orderId)));
        ann.expect("150=4 39=4 11=a 151=0 58=OPERATOR");
        venue.operate(new SetState(number, SymbolState.CLOSED));
        ann.expect("150=4 39=4 11=b 151=0 58=SYMBOL_CLOSED");
        ann.ask("35=D 11=late 38=1 40=2 44=9" + buy, "150=8 103=2");
    }

    @Test
    void reportsTheLargestSweepAndAMassCancelOfSeveralInputs() throws Exception {
        int swept = Limits.MAX_VISITS_PER_ORDER;
        int orders = swept + Limits.MAX_CANCELS_PER_INPUT + 1;
        FixTrader cod = trader("cod");
        for (int order = 0; order < orders; order++) {
            cod.send("35=D 11=" + order + " 38=1 40=2 44=10" + sell);
        }
        for (int order = 0; order < orders; order++) {
            cod.expect("150=0 11=" + order);
        }

        FixTrader ann = trader("ann");
        ann.ask("35=D 11=a 40=1 38=" + orders + buy, "150=0");
        for (int order = 0; order < swept; order++) {
            ann.expect("150=F 32=1 14=" + (order + 1));
            cod.expect("150=F 39=2 11=" + order);
        }
        ann.expect("150=4 151=0 58=FILL_LIMIT 14=" + swept);
        cod.ask("35=H 11=0" + sell, "150=I 39=2");

        cod.close();
        FixTrader again = trader("cod", "ResetOnLogon=Y");
        again.send("35=D 11=later 38=1 40=2 44=10" + sell);
        again.awaitUnanswered(0);
        assertThat(again.received())
                .filteredOn(report -> report.has("150=4 58=MASS_CANCEL"))
                .hasSize(orders - swept);
        assertThat(again.received()).last().matches(report -> report.has("150=0 11=later"));
    }

    @Test
    void acceptsFieldsThatDoNotChangeAnOrder() throws Exception {
        String usual = " 1=desk 15=USD 21=3 22=4 48=US0378331005 100=XNAS 167=CS 207=XNAS 528=A 58=note";
        RawTrader ann = raw("ann").logOn(30);

        ann.sendWithGroup(
                "35=D 11=a 38=10.0 40=2 44=10.500" + usual + buy, 453, "2 448=x 447=D 452=1 448=y 447=D 452=3");
        ann.expect("150=0 11=a 38=10 44=10.5 1=desk 59=0");
        ann.send("35=G 11=b 41=a 38=9 40=2 44=10 59=0 60=20200101-00:00:00.123456" + usual + buy);
        ann.expect("150=5 11=b 151=9");
        ann.send("35=D 11=c 38=1 40=1 44=0 60=20200101-00:00:00.123456789 354=2 355=ok" + buy);
        ann.expect("150=0 11=c");
    }

    @Test
    void aTraderWithoutPermissionStopsNobody() throws Exception {
        trader("barred").ask("35=D 11=a 38=10 40=2 44=10" + buy, "150=8 39=8 103=99");

        trader("ann").ask("35=D 11=a 38=10 40=2 44=10" + buy, "150=0");
    }

    @Test
    void logsOutATraderThatKeepsAskingForResends() throws Exception {
        int reports = 1_000;
        RawTrader ann = raw("ann").logOn(300);
        for (int report = 0; report < reports; report++) {
            ann.send("35=H 11=" + report + buy);
        }
        for (int report = 0; report < reports; report++) {
            ann.expect("150=I");
        }

        for (int request = 0; request < 22; request++) {
            ann.send("35=2 7=1 16=0");
        }

        venue.gateway().awaitOutput("too many ResendRequests");
        raw("bob").logOn(30);
    }

    @Test
    void rejectsWhatItCannotDoExactly() throws Exception {
        FixTrader ann = trader("ann");
        List<String> unsupported =
                List.of("18=6", "110=5", "111=2", "99=9", "59=1", "40=1", "40=4", "54=5", "115=other");
        for (String field : unsupported) {
            ann.ask("35=D 11=" + field + " 38=10 40=2 44=10" + buy + " " + field, "150=8 39=8 103=11 37=NONE");
        }
        ann.ask("35=D 11=tick 38=10 40=2 44=10.001" + buy, "150=8 103=99");
        ann.ask("35=D 11=huge 38=10 40=2 44=" + "9".repeat(40) + buy, "150=8 103=99");
        ann.ask("35=D 11=half 38=1.5 40=2 44=10" + buy, "150=8 103=13");
        ann.ask("35=D 11=less 38=-1 40=2 44=10" + buy, "150=8 103=13");
        ann.ask("35=D 11=what 38=10 40=2 44=10 55=NONE 54=1", "150=8 103=1");
        ann.ask("35=D 11=free 38=10 40=2" + buy, "35=j 380=5");
        ann.ask("35=D 11=text 38=ten 40=2 44=10" + buy, "35=3 371=38 373=6");
        ann.ask("35=D 11=none 38=10 44=10" + buy, "35=3 371=40 373=1");
        ann.ask("35=D 11=" + "x".repeat(256) + " 38=10 40=2 44=10" + buy, "35=3 371=11 373=5");
        ann.ask("35=D 11=size 40=2 44=10" + buy, "35=j 380=5");
        ann.ask("35=AF 584=all 585=7", "35=j 372=AF 380=3");

        ann.ask("35=D 11=a 38=10 40=2 44=10" + buy, "150=0");
        ann.ask("35=G 11=side 41=a 38=10 40=2 44=10" + sell, "35=9 434=2 102=99 39=0");
        ann.ask("35=G 11=type 41=a 38=10 40=1" + buy, "35=9 102=99");
        ann.ask("35=G 11=time 41=a 38=10 40=2 44=10 59=3" + buy, "35=9 102=99");
        ann.ask("35=G 11=min 41=a 38=10 40=2 44=10 110=5" + buy, "35=9 102=99");
        trader("bob").ask("35=F 11=b 41=a" + buy, "35=9 102=1 37=NONE");
        ann.ask("35=H 11=a" + buy, "150=I 39=0 38=10 44=10");
    }

    @Test
    void neverExecutesAClOrdIdTwice() throws Exception {
        FixTrader ann = trader("ann");
        String order = ann.ask("35=D 11=a 38=10 40=2 44=10" + buy, "150=0").get(37);
        ann.ask("35=D 11=a 38=20 40=2 44=10" + buy, "150=8 103=6");
        ann.ask("35=D 97=Y 11=a 38=10 40=2 44=10" + buy, "150=I 39=0 37=" + order);
        ann.ask("35=F 11=a 41=a" + buy, "35=9 102=6");
        ann.ask("35=D 97=Y 11=b 38=1 40=2 44=10" + buy, "150=0");

        FixTrader bob = trader("bob");
        bob.ask("35=D 11=a 38=100 40=1" + sell, "150=0");
        bob.expect("150=F 32=10");
        bob.expect("150=F 32=1");
        bob.expect("150=4 14=11");
    }

    @Test
    void aWrongPasswordChangesNothingInTheSession() throws Exception {
        RawTrader ann = raw("ann").logOn(30);
        ann.send("35=D 11=a 38=10 40=2 44=10" + buy);
        ann.expect("150=0");
        ann.drop();

        for (String password : List.of(" 554=wrong", " 554=" + FixVenue.password("bob" + number), "")) {
            RawTrader stranger = raw("ann");
            stranger.send("35=A 98=0 108=30 141=Y" + password);
            assertThat(stranger.readToEnd()).isEmpty();
        }

        RawTrader again = raw("ann");
        again.send("35=A 34=3 98=0 108=30 554=" + FixVenue.password("ann" + number));
        again.expect("35=A");
        again.write("garbage\0018=FIX.4.4\0019=5\00135=D\00110=000\001");
        again.send("35=2 34=4 7=2 16=2");
        again.expect("150=0 11=a 43=Y 34=2");
    }

    @Test
    void onePasswordOpensNoOtherSession() throws Exception {
        String logon = "35=A 98=0 141=Y 554=" + FixVenue.password("bob" + number);
        RawTrader twoNames = raw("bob");
        twoNames.sendWithSecondSender(logon + " 108=30", "ann" + number);
        assertThat(twoNames.readToEnd()).isEmpty();

        RawTrader twoLogons = raw("bob");
        twoLogons.send(logon + " 108=soon");
        twoLogons.send(logon + " 108=30 34=1 49=ann" + number);
        assertThat(twoLogons.readToEnd()).isEmpty();
    }

    @Test
    void aGracefulShutdownCancelsBeforeItExits() throws Exception {
        FixTrader cod = trader("cod");
        long orderId = cod.ask("35=D 11=a 38=10 40=2 44=10" + buy, "150=0").number(37);

        venue.gateway().process().destroy();

        assertThat(venue.gateway().awaitExit()).isZero();
        assertThat(venue.results().stream().flatMap(result -> result.events().stream()))
                .map(event -> Event.decode(event.type(), ByteBuffer.wrap(event.payload())))
                .anyMatch(event -> event instanceof Event.Cancelled cancelled
                        && cancelled.order().orderId() == orderId);
        venue.startGateway();
        cod.expect("150=4 11=a");
    }

    @Test
    void aResetRepeatsOnlyTheUnconfirmedReportsAndMarksThem() throws Exception {
        RawTrader ann = raw("ann").logOn(30);
        ann.send("35=D 11=confirmed 38=10 40=2 44=10" + buy);
        ann.expect("150=0");
        ann.send("35=0 112=" + ann.expect("35=1").get(112));
        ann.send("35=D 11=unconfirmed 38=10 40=2 44=9" + buy);
        String execId = ann.expect("150=0").get(17);
        ann.drop();
        FixTrader bob = trader("bob");
        bob.ask("35=D 11=a 38=4 40=1" + sell, "150=0");
        bob.expect("150=F");

        RawTrader again = raw("ann").logOn(30);

        again.expect("150=0 11=unconfirmed 97=Y 17=" + execId);
        assertThat(again.expect("150=F 11=confirmed 32=4").get(97)).isEmpty();
    }

    @Test
    void cancelsWhenTheHeartbeatsStop() throws Exception {
        RawTrader silent = raw("cod").logOn(1);
        silent.send("35=D 11=a 38=10 40=2 44=10" + buy);
        silent.readToEnd();

        FixTrader again = trader("cod", "ResetOnLogon=Y");

        again.expect("150=0 11=a");
        again.expect("150=4 11=a 58=MASS_CANCEL");
    }

    @Test
    void cancelOnDisconnectRejectsQueuedOrdersEvenWithoutALeaderButSparesLaterOnes() throws Exception {
        int queued = 200;
        RawTrader cod = raw("cod").logOn(30);
        cod.send("35=D 11=before 38=10 40=2 44=10" + buy);
        cod.expect("150=0");
        List<NodeProcess> majority = venue.cluster.nodes().subList(0, 2);
        majority.forEach(NodeProcess::kill);
        for (int order = 0; order < queued; order++) {
            cod.send("35=D 11=" + order + " 38=1 40=2 44=10" + buy);
        }
        cod.send("35=F 11=cancel 41=before 60=20200101-00:00:00" + buy);
        cod.send("35=1 112=received");
        cod.expect("35=0 112=received");
        cod.drop();

        FixTrader again = trader("cod", "ResetOnLogon=Y");
        again.expect("150=0 11=before 97=Y");
        again.send("35=D 11=after 38=10 40=2 44=10" + buy);
        majority.forEach(NodeProcess::restart);
        again.awaitUnanswered(0);

        List<Fields> reports = again.received();
        long accepted =
                reports.stream().filter(report -> report.has("150=0 38=1")).count();
        assertThat(accepted).isLessThanOrEqualTo(64);
        assertThat(reports).filteredOn(report -> report.has("150=8 38=1")).hasSize(queued - (int) accepted);
        assertThat(reports)
                .filteredOn(report -> report.has("150=4 58=MASS_CANCEL"))
                .hasSize((int) accepted);
        assertThat(reports).anyMatch(report -> report.has("150=4 11=cancel"));
        assertThat(reports).last().matches(report -> report.has("150=0 11=after"));
    }

    @Test
    void aRestartAfterAKillCancelsForTheTradersThatWereConnected() throws Exception {
        FixTrader cod = trader("cod");
        cod.ask("35=D 11=a 38=10 40=2 44=10" + buy, "150=0");

        venue.gateway().kill();
        venue.startGateway();

        cod.expect("150=4 11=a 58=MASS_CANCEL");
    }

    @Test
    void anOperatorBarsATraderAtOnce() throws Exception {
        FixTrader ann = trader("ann");
        ann.ask("35=D 11=a 38=10 40=2 44=10" + buy, "150=0");

        venue.bar("ann" + number, true);

        ann.expect("150=4 11=a");
        ann.ask("35=D 11=b 38=10 40=2 44=10" + buy, "150=8 103=99");
        venue.bar("ann" + number, false);
        ann.ask("35=D 11=c 38=10 40=2 44=10" + buy, "150=0");
    }

    @Test
    void anAddedTraderHasItsOwnTradingDay() throws Exception {
        LocalTime end = LocalTime.now(ZoneOffset.UTC).plusSeconds(12);
        String schedule = "EndTime=" + end.format(DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT)) + "\n";
        Files.writeString(venue.settings, FixVenue.session("day" + number) + schedule, StandardOpenOption.APPEND);
        venue.gateway().awaitOutput("added the session");
        RawTrader today = raw("day").logOn(30);
        today.send("35=D 11=a 38=10 40=2 44=10" + buy);
        today.expect("150=0");
        today.send("35=0 112=" + today.expect("35=1").get(112));

        assertThat(today.readToEnd()).as("a trader that ignores the Logout").contains("\00135=5\001");

        FixTrader bob = trader("bob");
        bob.ask("35=D 11=a 38=10 40=1" + sell, "150=0");
        bob.expect("150=4 14=0");
        RawTrader tomorrow = raw("day").logOn(30);
        tomorrow.expect("150=C 39=C 11=a 151=0");
        tomorrow.send("35=D 43=Y 122=20200101-00:00:00 11=a 38=10 40=2 44=10" + buy);
        tomorrow.expect("35=3 371=122");
        tomorrow.send("35=D 11=a 38=7 40=2 44=10" + sell);
        tomorrow.expect("150=0 11=a 38=7");
    }

    @Test
    void refusesAnotherTickWhileASymbolHasOrders() throws Exception {
        trader("ann").ask("35=D 11=a 38=10 40=2 44=10" + buy, "150=0");
        String symbol = "S" + number + ":" + number + ":";
        String text = Files.readString(venue.standby("ticks", venue.port)).replace(symbol + "0.01", symbol + "0.005");

        assertStops(Files.writeString(directory.resolve("ticks.cfg"), text), 2, "is 0.005, accepted: 0.01");
        assertStops(venue.settings, 1, "another gateway is using the directory");
    }

    @Test
    void theAnswerToAResetPrecedesAllReports() throws Exception {
        RawTrader ann = raw("ann").logOn(30);
        ann.send("35=D 11=a 38=1000000 40=2 44=10" + buy);
        ann.expect("150=0");
        FixTrader bob = trader("bob");

        for (int reset = 0; reset < 40; reset++) {
            for (int order = 0; order < 10; order++) {
                bob.send("35=D 11=" + reset + "-" + order + " 38=1 40=1" + sell);
            }
            assertThat(ann.resetAgain().get(34)).isEqualTo("1");
        }
    }

    @Test
    void acceptsSubIdsAndResendsRejects() throws Exception {
        RawTrader ann = raw("ann");
        ann.send("35=A 50=desk 98=0 108=30 141=Y 554=" + FixVenue.password("ann" + number));
        ann.expect("35=A");
        ann.send("35=D 50=desk 11=no-price 38=1 40=2" + buy);
        ann.expect("35=j");
        ann.send("35=D 50=desk 11=text 38=ten 40=2 44=1" + buy);
        ann.expect("35=3");

        ann.send("35=2 7=2 16=0");

        ann.expect("35=j 43=Y 34=2");
        ann.expect("35=3 43=Y 34=3");
    }

    @Test
    void aTraderThatDoesNotReadStallsNobodyAndLosesNothing() throws Exception {
        int orders = 6_000;
        RawTrader slow = raw("ann").logOn(300);
        for (int order = 0; order < orders; order++) {
            slow.send("35=H 11=" + order + buy);
        }
        trader("bob").ask("35=D 11=a 38=1 40=2 44=10" + sell, "150=0");
        slow.drop();

        FixTrader again = trader("ann", "ResetOnLogon=Y");

        for (int order = 0; order < orders; order++) {
            again.expect("150=I 11=" + order);
        }
    }

    @Test
    void stopsOnAFullDiskAndLosesNothing() throws Exception {
        venue.gateway().kill();
        long limitKib = 50;
        venue.startGateway(venue.settings, "bash", "-c", "ulimit -f " + limitKib + " && exec \"$@\"", "limited");
        FixTrader ann = trader("ann");
        int sent = 0;
        for (; venue.isGatewayAlive(); sent++) {
            ann.send("35=D 11=" + sent + " 38=1 40=2 44=10" + buy);
            venue.gateway().process().waitFor(1, TimeUnit.MILLISECONDS);
        }
        assertThat(venue.gateway().awaitExit()).isEqualTo(1);
        assertThat(venue.gateway().output()).contains("cannot write a session's files");

        venue.startGateway();

        for (int order = 0; order < sent; order++) {
            ann.expect("150=0 11=" + order);
        }
        ann.ask("35=H 11=0" + buy, "150=I 39=0");
    }

    @Test
    void aDamagedCacheCostsOnlyAReset() throws Exception {
        RawTrader ann = raw("ann").logOn(30);
        ann.send("35=D 11=a 38=10 40=2 44=10" + buy);
        ann.expect("150=0");
        RawTrader bob = raw("bob").logOn(30);
        bob.send("35=D 11=b 38=10 40=2 44=9" + buy);
        bob.expect("150=0");
        venue.gateway().kill();
        for (Path numbers : cacheFiles("ann", "senderseqnums")) {
            Files.write(numbers, new byte[0]);
        }
        for (Path index : cacheFiles("bob", "header")) {
            ByteBuffer entries = ByteBuffer.wrap(Files.readAllBytes(index));
            for (int length = 12; length < entries.limit(); length += 16) {
                entries.putInt(length, 1 << 30); // more than the gateway's heap
            }
            Files.write(index, entries.array());
        }

        venue.startGateway();

        raw("bob").logOn(30).expect("150=0 11=b 97=Y");
        RawTrader withoutReset = raw("ann");
        withoutReset.send("35=A 34=3 98=0 108=30 554=" + FixVenue.password("ann" + number));
        assertThat(withoutReset.readToEnd()).contains("ResetSeqNumFlag=Y");
        raw("ann").logOn(30).expect("150=0 11=a 97=Y");
    }

    @Test
    void aTraderThatReconnectsRightAfterARefusalStaysConnected() throws Exception {
        for (int round = 0; round < 300; round++) {
            try (RawTrader refused = new RawTrader("ann" + number, venue.port)) {
                refused.send("35=A 98=0 141=Y 108=0 554=" + FixVenue.password("ann" + number));
                refused.readToEnd();
            }

            RawTrader ann = raw("ann").logOn(30);

            ann.send("35=1 112=alive");
            ann.expect("35=0 112=alive");
            ann.send("35=5");
            ann.readToEnd();
            ann.close();
        }
    }

    @Test
    void servesTradersOverTls() throws Exception {
        String store = directory.resolve("fix.jks").toString();
        String options = "-genkeypair -keyalg EC -dname CN=venue -storetype JKS -storepass secret -keypass secret";
        List<String> keytool = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/keytool"));
        keytool.addAll(List.of(options.split(" ", -1)));
        keytool.addAll(List.of("-keystore", store));
        assertThat(new ProcessBuilder(keytool).start().waitFor()).isZero();
        String tls = "SocketUseSSL=Y\nSocketKeyStore=" + store + "\nSocketKeyStorePassword=secret\n";
        String settings = Files.readString(venue.settings).replace("[DEFAULT]\n", "[DEFAULT]\n" + tls);
        venue.gateway().kill();
        venue.startGateway(Files.writeString(directory.resolve("tls.cfg"), settings));
        connections.add(venue.gateway()::kill);

        FixTrader ann = trader("ann", "SocketUseSSL=Y", "SocketTrustStore=" + store, "SocketTrustStorePassword=secret");

        ann.ask("35=D 11=a 38=10 40=2 44=10" + buy, "150=0");
    }

    private static List<Path> cacheFiles(String name, String extension) throws Exception {
        try (Stream<Path> files = Files.walk(venue.gatewayDirectory())) {
            return files.filter(file -> file.toString().endsWith("-" + name + number + "." + extension))
                    .toList();
        }
    }

    private static void assertStops(Path settings, int exitCode, String message) throws Exception {
        FixVenue.Gateway gateway = venue.launch(settings);
        assertThat(gateway.awaitExit()).as(gateway.output()).isEqualTo(exitCode);
        assertThat(gateway.output()).contains(message);
    }

    private FixTrader trader(String name, String... settings) throws Exception {
        FixTrader trader = new FixTrader(name + number, venue.port, settings);
        connections.add(trader);
        return trader.awaitLogon();
    }

    private RawTrader raw(String name) throws Exception {
        RawTrader trader = new RawTrader(name + number, venue.port);
        connections.add(trader);
        return trader;
    }
}
