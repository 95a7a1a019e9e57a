package io.dsfm.sample.matching.orderentry;

import io.dsfm.sample.matching.domain.Event;
import io.dsfm.sample.matching.domain.Side;
import io.dsfm.sample.matching.domain.TimeInForce;
import io.dsfm.sample.matching.harness.Engine;
import io.dsfm.sample.matching.harness.Result;
import io.dsfm.sample.matching.orderentry.Request.Kind;
import io.dsfm.statemachine.StateMachine;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Plays a gateway against an engine that has the symbol 1. */
final class TestGateway {

    static final String OPERATOR = "dsfm:group/n1";
    static final Instrument INSTRUMENT = new Instrument("S", 1, new BigDecimal("0.5"));
    static final long SECOND = 1_000_000_000;

    final Engine engine;
    Grant grant = Grant.NONE;

    private final String name;
    private final Map<String, Long> nextSteps = new HashMap<>();

    TestGateway(Engine engine, String name) {
        this.engine = engine;
        this.name = name;
    }

    static Engine venue(StateMachine machine) {
        Engine engine = new Engine(machine);
        engine.as(OPERATOR).submit(1, "add-symbol 1 S");
        return engine;
    }

    static Request request(Kind kind, String clOrdId, String original, Side side, long lots, long ticks) {
        Terms terms = new Terms(INSTRUMENT, side, TimeInForce.DAY, ticks, lots);
        Labels labels = new Labels("S", side == Side.BUY ? "1" : "2", "desk", "0");
        return new Request(kind, clOrdId, original, "", labels, "", false, terms, null);
    }

    static Step order(String clOrdId, Side side, long lots, long ticks) {
        return new Step.Execute(request(Kind.NEW, clOrdId, "", side, lots, ticks), 1, 1, false);
    }

    static Step change(Kind kind, String clOrdId, String original) {
        return new Step.Execute(request(kind, clOrdId, original, Side.BUY, 9, 20), 1, 1, false);
    }

    static Outcome outcomeOf(Result result) {
        return Outcome.decode(ByteBuffer.wrap(result.given().reply()));
    }

    Outcome.Status submit(String caller, EntryInput input) {
        return outcomeOf(engine.as(caller).execute(1, input.encode())).status();
    }

    Outcome.Status claim(String holder, long token, boolean isRestart) {
        Outcome outcome =
                outcomeOf(engine.as(name).execute(1, new EntryInput.Claim(holder, token, isRestart).encode()));
        if (outcome.isDone()) {
            grant = new Grant(outcome.value(), token);
        }
        return outcome.status();
    }

    Outcome.Status renew() {
        return submit(name, new EntryInput.Renew(grant));
    }

    byte[] next(String trader, Step step) {
        if (step instanceof Step.Attach || step instanceof Step.StartImport) {
            nextSteps.remove(trader);
        }
        return new EntryInput.ForTrader(grant, nextSteps.merge(trader, 1L, Long::sum) - 1, step).encode();
    }

    Result execute(String trader, Step step) {
        return engine.as(trader).execute(1, next(trader, step));
    }

    Outcome.Status step(String trader, Step step) {
        return outcomeOf(execute(trader, step)).status();
    }

    /** Executes the step, and returns the last report that it has caused. */
    String ask(String trader, Step step) {
        List<Event.FixReport> reports = execute(trader, step).events(Event.FixReport.class);
        return readable(reports.get(reports.size() - 1).text());
    }

    AccountView view(String trader, long firstReport) {
        return AccountView.decode(
                ByteBuffer.wrap(engine.machine().query(trader, ByteBuffer.wrap(AccountView.query(firstReport)))));
    }

    List<String> reports(String trader) {
        return view(trader, 0).reports().values().stream()
                .map(TestGateway::readable)
                .toList();
    }

    private static String readable(String report) {
        return " " + report.replace(FixText.SEPARATOR, ' ');
    }
}
