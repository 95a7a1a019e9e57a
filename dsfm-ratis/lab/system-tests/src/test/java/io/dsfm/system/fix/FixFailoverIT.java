package io.dsfm.system.fix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.sample.matching.domain.CancelFor;
import io.dsfm.sample.matching.domain.OrderKey;
import io.dsfm.system.fix.FixVenue.Gateway;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One gateway replaces another: a standby, a gateway that returns, and one that reads the journal of DSFM 1.2. */
@Timeout(300)
final class FixFailoverIT {

    /** The gateway of DSFM 1.2, ported to the present QuickFIX/J. */
    private static final String OLD_GATEWAY = "5b29b8a8f";

    private static final String SOURCES = "sample-matching-engine/fix-gateway/src/main/java";
    private static final String BUY = " 55=S1 54=1";
    private static final String SELL = " 55=S1 54=2";

    @TempDir
    private Path directory;

    private FixVenue venue;
    private final List<AutoCloseable> connections = new ArrayList<>();

    @BeforeEach
    void start() throws Exception {
        venue = new FixVenue(directory, List.of("ann", "bob", "cod"), 1, "0.01");
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable connection : connections) {
            connection.close();
        }
        if (venue != null) {
            venue.close();
        }
    }

    @Test
    void aStandbyOnAnEmptyDiskRepeatsNoOrderAndLosesNoFill() throws Exception {
        venue.startGateway();
        int standbyPort = FreePorts.find(1).get(0);
        Gateway standby = venue.launch(venue.standby("standby", standbyPort));
        standby.awaitOutput("stands by");
        RawTrader ann = raw("ann", venue.port).logOn(30);
        ann.send("35=D 11=a 38=10 40=2 44=10" + BUY);
        ann.expect("150=0");
        RawTrader bob = raw("bob", venue.port).logOn(30);
        bob.send("35=D 11=b 38=4 40=1" + SELL);
        String execId = ann.expect("150=F").get(17);

        venue.gateway().kill();
        venue.promote(standby);

        RawTrader withoutReset = raw("ann", standbyPort);
        withoutReset.send("35=A 34=3 98=0 108=30 554=" + FixVenue.password("ann"));
        assertThat(withoutReset.readToEnd()).contains("ResetSeqNumFlag=Y");
        FixTrader again = trader("ann", standbyPort, "ResetOnLogon=Y");
        again.expect("150=0 11=a 97=Y");
        again.expect("150=F 32=4 97=Y 17=" + execId);
        again.ask("35=D 97=Y 11=a 38=10 40=2 44=10" + BUY, "150=I 14=4 151=6");

        // The old gateway returns, here with a certificate of its own.
        String spare = Files.readString(venue.settings).replaceAll("(?m)/gateway(\\.\\w+)$", "/spare$1");
        Gateway returned = venue.launch(Files.writeString(directory.resolve("spare.cfg"), spare));
        returned.awaitOutput("another gateway serves a trader");
        again.ask("35=F 11=c 41=a" + BUY, "150=4 14=4");
        assertThat(returned.output()).doesNotContain("accepts logons");
        standby.stop();
        venue.promote(returned);
        raw("bob", venue.port).logOn(30).expect("150=0 11=b 97=Y");
    }

    @Test
    void aStandbyChecksItsSettingsFirstAndCancelsForATraderThatItLacks() throws Exception {
        venue.startGateway();
        int standbyPort = FreePorts.find(1).get(0);
        Path settings = venue.standby("standby", standbyPort);
        String text = "\uFEFF" + Files.readString(settings).replace(FixVenue.session("cod"), "");
        assertThat(venue.launch(Files.writeString(settings, text + "CheckLatency=yes\n"))
                        .awaitExit())
                .isEqualTo(2);
        Gateway edited = venue.launch(Files.writeString(settings, text));
        edited.awaitOutput("stands by");
        Files.writeString(settings, text + "CheckLatency=yes\n");
        assertThat(edited.awaitExit()).isEqualTo(2);
        Gateway standby = venue.launch(Files.writeString(settings, text));
        trader("cod", venue.port).ask("35=D 11=a 38=10 40=2 44=10" + BUY, "150=0");

        venue.gateway().kill();
        venue.promote(standby);

        FixTrader bob = trader("bob", standbyPort);
        bob.ask("35=D 11=b 38=4 40=1" + SELL, "150=0");
        bob.expect("150=4 14=0");
    }

    @Test
    @Tag("extended")
    void theJournalOfAnOlderGatewayIsReadOnce() throws Exception {
        Gateway old = venue.launch(
                compileOldGateway() + File.pathSeparator + System.getProperty("java.class.path"), venue.settings);
        old.awaitOutput("accepts logons");
        FixTrader ann = trader("ann", venue.port);
        String orderId = ann.ask("35=D 11=a 38=10 40=2 44=10" + BUY, "150=0").get(37);
        long cancelled = ann.ask("35=D 11=b 38=10 40=2 44=9" + BUY, "150=0").number(37);
        ann.ask("35=D 11=bad 38=10 40=2 44=9.001" + BUY, "150=8");
        RawTrader bob = raw("bob", venue.port).logOn(30);
        bob.send("35=D 11=b 38=4 40=1" + SELL);
        bob.expect("150=0");
        bob.drop();
        ann.expect("150=F 32=4");
        old.stop();
        venue.operate(new CancelFor(new OrderKey(venue.traderId("ann"), cancelled)));

        venue.startGateway();

        ann.expect("150=4 11=b 58=OPERATOR");
        ann.ask("35=D 11=bad 38=10 40=2 44=9" + BUY, "150=8 103=6");
        ann.ask("35=G 11=c 41=a 38=8 40=2 44=10" + BUY, "150=5 14=4 151=4 6=10 37=" + orderId);
        RawTrader again = raw("bob", venue.port).logOn(30);
        again.expect("150=0 11=b 97=Y");
        again.expect("150=F 11=b 32=4");
        assertThat(venue.gatewayDirectory().resolve("journal")).doesNotExist();
    }

    private Path compileOldGateway() throws Exception {
        Path old = Files.createDirectories(directory.resolve("old"));
        Process export = new ProcessBuilder(
                        "bash",
                        "-c",
                        "set -o pipefail; git archive \"$1\" \"$2\" | tar -x -C \"$3\"",
                        "export",
                        OLD_GATEWAY,
                        SOURCES,
                        old.toString())
                .directory(new File("../../.."))
                .redirectErrorStream(true)
                .start();
        assumeTrue(export.waitFor() == 0, "this checkout lacks the history");
        List<String> arguments = new ArrayList<>(
                List.of("-proc:none", "-cp", System.getProperty("java.class.path"), "-d", old.toString()));
        try (Stream<Path> files = Files.walk(old)) {
            files.map(Path::toString).filter(name -> name.endsWith(".java")).forEach(arguments::add);
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
        return old;
    }

    private FixTrader trader(String name, int port, String... settings) throws Exception {
        FixTrader trader = new FixTrader(name, port, settings);
        connections.add(trader);
        return trader.awaitLogon();
    }

    private RawTrader raw(String name, int port) throws IOException {
        RawTrader trader = new RawTrader(name, port);
        connections.add(trader);
        return trader;
    }
}
