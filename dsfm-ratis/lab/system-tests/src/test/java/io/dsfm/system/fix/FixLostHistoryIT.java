package io.dsfm.system.fix;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.sample.matching.domain.CancelFor;
import io.dsfm.sample.matching.domain.OrderKey;
import io.dsfm.sample.matching.domain.SetState;
import io.dsfm.sample.matching.domain.SymbolState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Reverted disks stand in for a revocation, which needs a faulty variant. Both give a report's number to another report. */
@Timeout(300)
final class FixLostHistoryIT {

    @TempDir
    private Path directory;

    @Test
    void aGatewayThatWasDownWhileResultsChangedSaysSoAndSendsTheNewReports() throws Exception {
        try (FixVenue venue = new FixVenue(directory, List.of("ann"), 1, "0.01")) {
            venue.startGateway();
            try (RawTrader ann = new RawTrader("ann", venue.port).logOn(300)) {
                ann.send("35=D 11=a 38=10 40=2 44=10 55=S1 54=1");
                long orderId = ann.expect("150=0").number(37);
                restartNodes(venue, FileTree::copy);
                venue.operate(new CancelFor(new OrderKey(venue.traderId("ann"), orderId)));
                ann.expect("150=4 11=a 58=OPERATOR");
                venue.gateway().kill();
            }
            restartNodes(venue, (data, copy) -> {
                FileTree.delete(data);
                Files.move(copy, data);
            });
            venue.reconnectOperator();
            venue.operate(new SetState(1, SymbolState.CLOSED));

            venue.startGateway();

            assertThat(venue.gateway().output()).contains("reconcile their fills");
            try (RawTrader withoutReset = new RawTrader("ann", venue.port)) {
                withoutReset.send("35=A 34=3 98=0 108=30 554=" + FixVenue.password("ann"));
                assertThat(withoutReset.readToEnd()).contains("ResetSeqNumFlag=Y");
            }
            try (RawTrader ann = new RawTrader("ann", venue.port).logOn(300)) {
                ann.expect("150=0 11=a 97=Y");
                ann.expect("150=4 11=a 58=SYMBOL_CLOSED 97=Y");
            }

            venue.gateway().kill();
            venue.startGateway();
            assertThat(venue.gateway().output()).doesNotContain("reconcile their fills");
        }
    }

    private interface DiskChange {
        void apply(Path data, Path copy) throws IOException;
    }

    private void restartNodes(FixVenue venue, DiskChange whileStopped) throws IOException {
        venue.cluster.nodes().forEach(NodeProcess::kill);
        for (NodeProcess node : venue.cluster.nodes()) {
            whileStopped.apply(node.config().dataDirectory(), directory.resolve("copy-of-" + node.id()));
        }
        venue.cluster.nodes().forEach(NodeProcess::restart);
        venue.cluster.awaitReady(FixVenue.TIMEOUT);
    }
}
