package io.dsfm.ratis.cli.pairs;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.dsfm.ratis.LoggedLines;
import io.dsfm.ratis.node.calls.Introductions;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two deployments have the same group names, and the test deployment's {@code a} has the address of the live {@code b}. */
@Tag("slow")
@Timeout(600)
final class TwoDeploymentsTest {
    @TempDir
    private Path liveFolder;

    @TempDir
    private Path testFolder;

    private Tellers live;
    private Tellers test;

    @AfterEach
    void stop() {
        live.close();
        test.close();
    }

    @Test
    void aShardCallsOnlyTheShardsWithWhichItWasOpened() throws Exception {
        create(true);
        start();

        payWithWrongAddress("belong to different deployments");

        assertThat(live.pairs("b").getPairsList()).isEmpty();
        assertThat(Tellers.run(2, "calls", "--shards=" + test.map()).err()).contains("different deployments");

        test.listed.put("b", List.of(live.address("b"), test.address("b")));
        test.start("a");
        test.awaitJournal("b", "credited7");
        assertThat(live.pairs("b").getPairsList()).isEmpty();
    }

    @Test
    void aReceiverAcceptsAFirstCallOnlyFromTheGroupAtTheAddressesThatItLists() throws Exception {
        create(false);
        start();

        payWithWrongAddress("does not find group id");

        live.pay("a", "b", 1);
        live.awaitJournal("b", "credited1");
    }

    @Test
    @Tag("extended")
    void withoutThoseAddressesEarlierCallsOfEitherSideTellTheGroupsApart() throws Exception {
        create(false);
        live.listed.put("a", List.of());
        start();
        test.pay("a", "b", 1);
        test.awaitJournal("a", "paid1");

        payWithWrongAddress("the sender has calls with another group named b");

        live.pay("a", "b", 2);
        test.awaitWarning("a", "the receiver has calls with another group named a");
        live.pay("a", "b", 3);
        live.awaitJournal("b", "credited2 credited3");
        assertThat(test.pairs("a").getPairs(0).getStopped()).isEmpty();
    }

    @Test
    void aReceiverWarnsOfAFirstCallWhoseSenderItCannotIdentify() throws Exception {
        create(false);
        live.listed.put("a", List.of());
        live.start("a", "b");
        try (LoggedLines warnings = new LoggedLines(Introductions.class, Level.WARN)) {
            live.pay("a", "b", 1);
            live.awaitJournal("b", "credited1");

            assertThat(warnings.lines())
                    .singleElement()
                    .asString()
                    .contains("name=a, groupId=", "list the sender's addresses");
        }
    }

    private void create(boolean areShards) {
        live = new Tellers(liveFolder, areShards, "a", "b");
        test = new Tellers(testFolder, areShards, "a", "b");
    }

    private void start() throws Exception {
        live.start("a", "b");
        test.start("a", "b");
        for (Tellers groups : List.of(live, test)) {
            groups.awaitJournal("a", "");
            groups.awaitJournal("b", "");
        }
    }

    private void payWithWrongAddress(String warning) throws Exception {
        test.listed.put("b", List.of(live.address("b")));
        test.start("a");
        test.pay("a", "b", 7);
        test.awaitWarning("a", warning);
    }
}
