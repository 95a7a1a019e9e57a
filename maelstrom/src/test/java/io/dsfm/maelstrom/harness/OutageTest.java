package io.dsfm.maelstrom.harness;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.TextNode;
import io.dsfm.maelstrom.check.HistoryEvent;
import io.dsfm.maelstrom.harness.fault.Nemesis;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class OutageTest {

    private final List<HistoryEvent> history = new ArrayList<>();

    @Test
    void countsFromTheLastSuccessOrFault() {
        ok(1);
        fault(2, "kill", "[n0]");
        fault(6, "restart", "[n0]");
        ok(7);
        fault(8, "kill", "[n1]");
        ok(11);
        assertThat(Outage.longest(history)).isEqualTo(new Outage(Duration.ofSeconds(5), "restart [n0]"));
    }

    @Test
    void leavesOutTheTimeWithoutAQuorum() {
        ok(1);
        fault(3, "kill", "[n0, n1, n2]");
        fault(3, Nemesis.NO_QUORUM, "");
        ok(4); // what a node had said before it died
        fault(30, "restart", "[n0, n1, n2]");
        fault(30, Nemesis.QUORUM, "");
        ok(34);
        fault(35, "start-partition", "isolated [n0] | [n1, n2]"); // after n2 was removed
        fault(35, Nemesis.NO_QUORUM, "");
        fault(70, "stop-partition", "");
        fault(70, Nemesis.QUORUM, "");
        ok(71);
        assertThat(Outage.longest(history)).isEqualTo(new Outage(Duration.ofSeconds(4), "restart [n0, n1, n2]"));
    }

    @Test
    void startsWithTheFirstSuccess() {
        fault(1, "kill", "[n0]");
        fault(2, "restart", "[n0]");
        ok(20);
        assertThat(Outage.longest(history)).isEqualTo(Outage.NONE);
    }

    private void ok(int second) {
        add(HistoryEvent.Type.OK, 0, second, "read", "1");
    }

    private void fault(int second, String function, String nodes) {
        add(HistoryEvent.Type.INFO, HistoryEvent.NEMESIS, second, function, nodes);
    }

    private void add(HistoryEvent.Type type, int process, int second, String function, String value) {
        history.add(new HistoryEvent(
                history.size(), type, process, function, TextNode.valueOf(value), second * 1_000_000_000L, null));
    }
}
