package io.dsfm.system.fix;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.stream.StreamResult;
import io.dsfm.sample.matching.domain.CancelReason;
import io.dsfm.sample.matching.domain.Event;
import io.dsfm.sample.matching.domain.NewOrder;
import io.dsfm.sample.matching.domain.OrderKey;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Compares what the traders sent and received with the group's complete result stream. It shares no code with the gateway,
 * and takes the fills from FILLED, an event that the gateway cannot see.
 */
final class FixAudit {

    /** All messages of one trader, without status requests and their answers. */
    record Transcript(String caller, List<Fields> sent, List<Fields> received) {}

    private static final class EngineOrder {
        String caller;
        long totalLots;
        long filledLots;
        long filledTicks;
    }

    private final BigDecimal tickSize;
    private final Map<Long, EngineOrder> orders = new HashMap<>();
    /** By caller: what its execution reports must say, in order. */
    private final Map<String, List<String>> expected = new HashMap<>();
    /** By caller: the side, quantity and price of each new order that the engine has accepted. */
    private final Map<String, List<String>> accepted = new HashMap<>();
    /** By order: the cancels and replacements that the engine has rejected. */
    private final Map<Long, Integer> rejections = new HashMap<>();

    private long trades;

    FixAudit(List<StreamResult> results, BigDecimal tickSize) {
        this.tickSize = tickSize;
        for (StreamResult result : results) {
            for (StreamResult.Event event : result.events()) {
                apply(Event.decode(event.type(), ByteBuffer.wrap(event.payload())), event);
            }
        }
    }

    long trades() {
        return trades;
    }

    private void apply(Event event, StreamResult.Event raw) {
        if (event instanceof Event.Accepted placed) {
            NewOrder terms = placed.order();
            EngineOrder order = new EngineOrder();
            order.caller = raw.audience().recipients().get(0).caller();
            order.totalLots = terms.quantityLots();
            assertThat(orders.put(terms.orderId(), order))
                    .as("executed twice: %s", terms)
                    .isNull();
            of(accepted, order.caller).add(terms.side().code() + " " + terms.quantityLots() + " " + terms.priceTicks());
            expect(terms.orderId(), "0", terms.quantityLots(), "");
        } else if (event instanceof Event.Filled trade) {
            trades++;
            fill(trade.maker(), trade);
            fill(trade.taker(), trade);
        } else if (event instanceof Event.Replaced replaced) {
            replace(replaced.order(), replaced.quantityLots());
        } else if (event instanceof Event.Cancelled cancelled && cancelled.reason() == CancelReason.TOTAL_FILLED) {
            replace(cancelled.order(), 0);
        } else if (event instanceof Event.Cancelled cancelled) {
            expect(cancelled.order().orderId(), "4", cancelled.leftLots(), "");
        } else if (event instanceof Event.Rejected rejected && rejected.order().orderId() != 0) {
            rejections.merge(rejected.order().orderId(), 1, Integer::sum);
        }
    }

    private void fill(OrderKey key, Event.Filled trade) {
        EngineOrder order = orders.get(key.orderId());
        order.filledLots += trade.lots();
        order.filledTicks += trade.lots() * trade.priceTicks();
        expect(key.orderId(), "F", order.totalLots - order.filledLots, trade.lots() + "@" + trade.priceTicks());
    }

    private void replace(OrderKey key, long leftLots) {
        EngineOrder order = orders.get(key.orderId());
        order.totalLots = order.filledLots + leftLots;
        expect(key.orderId(), "5", leftLots, "");
    }

    private void expect(long orderId, String execType, long leftLots, String fill) {
        EngineOrder order = orders.get(orderId);
        String open = leftLots == 0 ? "2" : order.filledLots == 0 ? "0" : "1";
        String status = execType.equals("4") ? "4" : open;
        of(expected, order.caller)
                .add(line(orderId, execType, status, order.totalLots, order.filledLots, leftLots, fill));
    }

    private static String line(long id, String type, String status, long total, long filled, long left, String fill) {
        return "order=%d ExecType=%s OrdStatus=%s total=%d filled=%d left=%d %s"
                .formatted(id, type, status, total, filled, left, fill);
    }

    void check(List<Transcript> transcripts) {
        assertThat(transcripts).extracting(Transcript::caller).containsAll(expected.keySet());
        assertThat(transcripts.stream()
                        .flatMap(transcript -> reports(transcript).stream())
                        .map(report -> report.get(17)))
                .as("ExecIDs")
                .doesNotHaveDuplicates();
        for (Transcript transcript : transcripts) {
            checkReports(transcript);
            checkNewOrders(transcript);
            checkAnswers(transcript);
            checkAverages(transcript);
        }
    }

    /** Every event reached its owner, and nobody else, once and in order. */
    private void checkReports(Transcript transcript) {
        List<String> lines = new ArrayList<>();
        for (Fields report : reports(transcript)) {
            String fill = report.has("150=F") ? report.get(32) + "@" + ticks(report.get(31)) : "";
            lines.add(line(
                    report.number(37),
                    report.get(150),
                    report.get(39),
                    report.number(38),
                    report.number(14),
                    report.number(151),
                    fill));
        }
        assertSame("reports of " + transcript.caller(), lines, of(expected, transcript.caller()));
    }

    /** The engine executed every new order once and in order. */
    private void checkNewOrders(Transcript transcript) {
        Set<String> withdrawn = withdrawn(transcript);
        List<String> sent = transcript.sent().stream()
                .filter(request -> request.has("35=D") && !withdrawn.contains(request.get(11)))
                .map(request -> request.get(54) + " " + request.get(38) + " " + ticks(request.get(44)))
                .toList();
        assertSame("new orders of " + transcript.caller(), of(accepted, transcript.caller()), sent);
    }

    /** Every request got one answer, about the order that it named. Only a request for an order that was gone may fail. */
    private void checkAnswers(Transcript transcript) {
        Map<String, Fields> unanswered = new HashMap<>();
        transcript.sent().forEach(request -> unanswered.put(request.get(11), request));
        Map<String, String> orderIds = new HashMap<>();
        Map<String, Integer> cancelRejects = new HashMap<>();
        Set<String> open = new HashSet<>();
        for (Fields message : transcript.received()) {
            String orderId = message.get(37);
            if (isWithdrawn(message)) {
                assertThat(transcript.caller()).as("%s", message).startsWith("cod");
                assertThat(unanswered.remove(message.get(11)))
                        .as("the request for %s", message)
                        .isNotNull();
                orderIds.put(message.get(11), orderId);
                continue;
            }
            if (message.has("150=0") || !message.get(41).isEmpty()) {
                Fields request = unanswered.remove(message.get(11));
                assertThat(request).as("the request for %s", message).isNotNull();
                checkAnswer(request, message, orderIds.getOrDefault(request.get(41), "NONE"));
                orderIds.put(message.get(11), orderId);
            }
            assertThat(orderIds.get(message.get(11))).as("%s", message).isEqualTo(orderId);
            if (message.has("35=9")) {
                assertThat(open.contains(orderId))
                        .as("open despite %s", message)
                        .isFalse();
                cancelRejects.merge(orderId, 1, Integer::sum);
            } else if (message.number(151) > 0) {
                open.add(orderId);
            } else {
                open.remove(orderId);
            }
        }
        assertThat(unanswered).as("requests without an answer").isEmpty();
        rejections.forEach((orderId, count) -> {
            if (orders.get(orderId).caller.equals(transcript.caller())) {
                assertThat(count)
                        .as("a command for order %d was repeated", orderId)
                        .isLessThanOrEqualTo(cancelRejects.getOrDefault(orderId.toString(), 0));
            }
        });
    }

    private static void checkAnswer(Fields request, Fields answer, String namedOrderId) {
        if (request.has("35=D")) {
            assertThat(answer.get(150)).isEqualTo("0");
            return;
        }
        assertThat(answer.get(37)).as("%s", answer).isEqualTo(namedOrderId);
        if (answer.has("35=8")) {
            assertThat(answer.get(150)).isEqualTo(request.has("35=F") ? "4" : "5");
        }
        if (answer.has("150=5")) {
            assertThat(answer.number(38)).isEqualTo(Math.max(request.number(38), answer.number(14)));
        }
    }

    private void checkAverages(Transcript transcript) {
        Map<Long, Fields> last = new HashMap<>();
        reports(transcript).forEach(report -> last.put(report.number(37), report));
        last.forEach((orderId, report) -> {
            EngineOrder order = orders.get(orderId);
            BigDecimal amount = tickSize.multiply(BigDecimal.valueOf(order.filledTicks));
            BigDecimal average =
                    amount.divide(BigDecimal.valueOf(Math.max(1, order.filledLots)), MathContext.DECIMAL128);
            assertThat(average.subtract(new BigDecimal(report.get(6))).abs())
                    .as("AvgPx of %s", report)
                    .isLessThan(tickSize.movePointLeft(3));
        });
    }

    /** Names the first difference, because the lists are long. */
    private static void assertSame(String what, List<String> actual, List<String> wanted) {
        for (int i = 0; i < Math.max(actual.size(), wanted.size()); i++) {
            assertThat(i < actual.size() ? actual.get(i) : "nothing")
                    .as("%s, number %d", what, i)
                    .isEqualTo(i < wanted.size() ? wanted.get(i) : "nothing");
        }
    }

    private static List<Fields> reports(Transcript transcript) {
        return transcript.received().stream()
                .filter(message -> message.has("35=8") && !isWithdrawn(message))
                .toList();
    }

    /** The ClOrdIDs of the requests that cancel-on-disconnect has overtaken. */
    private static Set<String> withdrawn(Transcript transcript) {
        return transcript.received().stream()
                .filter(FixAudit::isWithdrawn)
                .map(message -> message.get(11))
                .collect(Collectors.toSet());
    }

    private static boolean isWithdrawn(Fields message) {
        return message.get(58).startsWith("cancel-on-disconnect");
    }

    private long ticks(String price) {
        return new BigDecimal(price).divide(tickSize, MathContext.DECIMAL128).longValueExact();
    }

    private static List<String> of(Map<String, List<String>> byCaller, String caller) {
        return byCaller.computeIfAbsent(caller, name -> new ArrayList<>());
    }
}
