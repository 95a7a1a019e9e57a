package io.dsfm.sample.matching;

import io.dsfm.sample.matching.domain.AddSymbol;
import io.dsfm.sample.matching.domain.Answer;
import io.dsfm.sample.matching.domain.Cancel;
import io.dsfm.sample.matching.domain.CancelFor;
import io.dsfm.sample.matching.domain.CancelScope;
import io.dsfm.sample.matching.domain.Command;
import io.dsfm.sample.matching.domain.CommandType;
import io.dsfm.sample.matching.domain.Configure;
import io.dsfm.sample.matching.domain.Counters;
import io.dsfm.sample.matching.domain.Event;
import io.dsfm.sample.matching.domain.MassCancel;
import io.dsfm.sample.matching.domain.MassCancelFor;
import io.dsfm.sample.matching.domain.NewOrder;
import io.dsfm.sample.matching.domain.OrderKey;
import io.dsfm.sample.matching.domain.Replace;
import io.dsfm.sample.matching.domain.ReplaceTotal;
import io.dsfm.sample.matching.domain.Reply;
import io.dsfm.sample.matching.domain.Report;
import io.dsfm.sample.matching.domain.SetOperator;
import io.dsfm.sample.matching.domain.SetState;
import io.dsfm.sample.matching.domain.Side;
import io.dsfm.sample.matching.domain.Statistics;
import io.dsfm.sample.matching.domain.SymbolState;
import io.dsfm.sample.matching.domain.SymbolTerms;
import java.nio.ByteBuffer;
import java.util.List;

/** Formats commands, replies, events and query answers. Programs parse this text, so it must not change. */
final class ResultText {

    private ResultText() {}

    static String command(Command command) {
        if (command instanceof AddSymbol symbol) {
            return "add-symbol " + symbol.symbolId() + " " + symbol.name();
        }
        if (command instanceof Cancel cancel) {
            String lots = cancel.quantityLots() == Cancel.ALL ? "" : " " + cancel.quantityLots();
            return "cancel " + cancel.orderId() + lots;
        }
        if (command instanceof Configure configure) {
            return "configure " + terms(configure);
        }
        if (command instanceof SetState state) {
            return verb(state.state()) + " " + state.symbolId();
        }
        if (command instanceof Replace replace) {
            return "replace " + replace.orderId() + " " + replace.quantityLots() + "@" + replace.priceTicks();
        }
        if (command instanceof MassCancel cancel) {
            return "mass-cancel " + (cancel.scope() == CancelScope.ALL_IN_SYMBOL ? "all" : "own")
                    + (cancel.scope() == CancelScope.OWN ? "" : " " + cancel.symbolId());
        }
        if (command instanceof ReplaceTotal replace) {
            return "replace-total " + replace.orderId() + " " + replace.totalLots() + "@" + replace.priceTicks();
        }
        if (command instanceof CancelFor cancel) {
            return "cancel-for " + cancel.order().clientId() + " "
                    + cancel.order().orderId();
        }
        if (command instanceof MassCancelFor cancel) {
            return "mass-cancel-for " + cancel.traderId()
                    + (cancel.symbolId() == MassCancel.NO_SYMBOL ? "" : " " + cancel.symbolId());
        }
        if (command instanceof SetOperator set) {
            return (set.isOperator() ? "add-operator " : "remove-operator ") + set.caller();
        }
        NewOrder order = (NewOrder) command;
        return name(order.side()) + " " + order.symbolId() + " " + order.orderId() + " " + OrderText.terms(order);
    }

    private static String terms(Configure terms) {
        return terms.symbolId() + " step " + terms.stepTicks() + " band " + terms.lowestTicks() + "-"
                + terms.highestTicks() + " feed " + name(terms.feed());
    }

    private static String verb(SymbolState state) {
        return switch (state) {
            case OPEN -> "open";
            case HALTED -> "halt";
            case CLOSED -> "close";
        };
    }

    static String reply(ByteBuffer bytes) {
        Reply reply = Reply.decode(bytes);
        String what = reply.command() == null ? "unknown command" : name(reply.command());
        boolean isOfSymbol = reply.orderId() == 0;
        String subject = subject(reply);
        if (!reply.isAccepted()) {
            return "rejected " + what + " " + reply.code() + subject;
        }
        boolean cancelsMany = reply.command() == CommandType.MASS_CANCEL
                || reply.command() == CommandType.MASS_CANCEL_FOR
                || reply.command() == CommandType.SET_STATE;
        if (cancelsMany) {
            String more = reply.restingLots() == 0 ? "" : " more-to-cancel";
            return "accepted " + what + subject + " cancelled-orders=" + reply.cancelledLots() + more;
        }
        String lots = " filled=" + reply.filledLots() + " resting=" + reply.restingLots() + " cancelled="
                + reply.cancelledLots();
        return "accepted " + what + subject + (isOfSymbol ? "" : lots);
    }

    private static String subject(Reply reply) {
        if (reply.command() == CommandType.ADD_OPERATOR || reply.command() == CommandType.REMOVE_OPERATOR) {
            return "";
        }
        return reply.orderId() == 0 ? " symbol=" + reply.symbolId() : " order=" + reply.orderId();
    }

    static String event(int type, ByteBuffer bytes) {
        Event event = Event.decode(type, bytes);
        if (event instanceof Event.SymbolAdded added) {
            return "symbol-added " + added.symbolId() + " " + added.name();
        }
        if (event instanceof Event.Accepted accepted) {
            NewOrder order = accepted.order();
            return "accepted " + accepted.clientId() + "/" + order.orderId() + " " + name(order.side()) + " symbol="
                    + order.symbolId() + " " + OrderText.terms(order);
        }
        if (event instanceof Event.Filled filled) {
            return "filled #" + filled.tradeNumber() + " " + filled.lots() + "@" + filled.priceTicks() + " symbol="
                    + filled.symbolId() + " maker=" + key(filled.maker()) + " left=" + filled.makerLeftLots()
                    + " taker=" + key(filled.taker()) + " " + name(filled.takerSide());
        }
        if (event instanceof Event.OwnFill fill) {
            return "own-fill #" + fill.tradeNumber() + " " + fill.lots() + "@" + fill.priceTicks() + " symbol="
                    + fill.symbolId() + " order=" + key(fill.order()) + " " + name(fill.side()) + " left="
                    + fill.leftLots() + (fill.isMaker() ? " maker" : " taker");
        }
        if (event instanceof Event.PublicTrade trade) {
            return "public-trade #" + trade.tradeNumber() + " " + trade.lots() + "@" + trade.priceTicks() + " symbol="
                    + trade.symbolId() + " " + name(trade.takerSide());
        }
        if (event instanceof Event.Cancelled cancelled) {
            return "cancelled " + key(cancelled.order()) + " " + name(cancelled.side()) + " symbol="
                    + cancelled.symbolId() + " lots=" + cancelled.takenLots() + " left=" + cancelled.leftLots() + " "
                    + name(cancelled.reason());
        }
        if (event instanceof Event.Rejected rejected) {
            String what = rejected.command() == null ? "unknown command" : name(rejected.command());
            return "rejected " + key(rejected.order()) + " " + what + " " + rejected.code();
        }
        if (event instanceof Event.Triggered triggered) {
            return "triggered " + key(triggered.order()) + " " + name(triggered.side()) + " symbol="
                    + triggered.symbolId();
        }
        if (event instanceof Event.Replaced replaced) {
            return "replaced " + key(replaced.order()) + " " + name(replaced.side()) + " symbol=" + replaced.symbolId()
                    + " " + replaced.quantityLots() + "@" + replaced.priceTicks()
                    + (replaced.keepsPlace() ? " keeps-place" : "");
        }
        if (event instanceof Event.MassCancelled mass) {
            return "mass-cancelled by=" + mass.senderId() + " owner=" + (mass.ownerId() == 0 ? "all" : mass.ownerId())
                    + " symbol=" + (mass.symbolId() == MassCancel.NO_SYMBOL ? "all" : mass.symbolId()) + " orders="
                    + mass.orders();
        }
        if (event instanceof Event.OperatorSet set) {
            return "operator-set by=" + set.senderId() + (set.isOperator() ? " added " : " removed ") + set.caller();
        }
        if (event instanceof Event.FixReport report) {
            return OrderEntryText.report(report);
        }
        if (event instanceof Event.StateSet set) {
            return "state-set " + set.symbolId() + " " + name(set.state());
        }
        if (event instanceof Event.Configured configured) {
            return "configured " + terms(configured.terms());
        }
        if (event instanceof Event.Depth depth) {
            return "depth symbol=" + depth.symbolId() + " " + (depth.side() == Side.BUY ? "bid " : "ask ")
                    + level(depth.level());
        }
        Event.TopOfBook top = (Event.TopOfBook) event;
        return "top-of-book symbol=" + top.symbolId() + " bid=" + top.bidLots() + "@" + top.bidTicks() + " ask="
                + top.askLots() + "@" + top.askTicks();
    }

    static String answer(ByteBuffer bytes) {
        Answer answer = Answer.decode(bytes);
        if (answer instanceof Answer.Depth depth) {
            StringBuilder text = new StringBuilder("symbol " + depth.symbolId());
            if (depth.sequence() != Answer.Depth.NO_SEQUENCE) {
                text.append(" sequence=").append(depth.sequence());
            }
            levels(text, "bid", depth.bids());
            levels(text, "ask", depth.asks());
            return text.toString();
        }
        if (answer instanceof Answer.Order order) {
            return order(order);
        }
        if (answer instanceof Answer.OpenOrders page) {
            return openOrders(page);
        }
        if (answer instanceof Answer.Trader trader) {
            return "trader " + trader.traderId();
        }
        if (answer instanceof Answer.Operators operators) {
            StringBuilder text =
                    new StringBuilder("operators named=" + operators.callers().size());
            operators.callers().forEach(caller -> text.append('\n').append(caller));
            return text.toString();
        }
        if (answer instanceof Report report) {
            return report(report);
        }
        if (answer instanceof Counters counters) {
            return "symbols=" + counters.symbols() + " resting=" + counters.restingOrders() + " accepted="
                    + counters.acceptedOrders() + " trades=" + counters.trades() + " traded-lots="
                    + counters.tradedLots() + " placings=" + unlessWithheld(counters.placings());
        }
        return "rejected query " + ((Answer.Rejected) answer).code();
    }

    private static String unlessWithheld(long number) {
        return number == Answer.WITHHELD ? "withheld" : Long.toString(number);
    }

    private static String order(Answer.Order order) {
        return "order " + key(order.key()) + " " + name(order.side()) + " symbol=" + order.symbolId() + " "
                + order.leftLots() + "@" + order.priceTicks() + OrderText.rest(order);
    }

    private static String openOrders(Answer.OpenOrders page) {
        StringBuilder text = new StringBuilder("orders trader=" + page.traderId() + " sequence=" + page.sequence()
                + " listed=" + page.orders().size() + (page.isDisplayedPart() ? " displayed-part-only" : ""));
        for (Answer.OpenOrder open : page.orders()) {
            text.append('\n').append(order(open.order())).append(" type=").append(name(open.type()));
            text.append(
                    open.filledLots() == Answer.OpenOrder.UNKNOWN_LOTS
                            ? " total=unknown filled=unknown"
                            : " total=" + open.totalLots() + " filled=" + open.filledLots());
        }
        if (page.hasMore()) {
            text.append("\nmore: ").append(QueryParser.format(page.nextPage()));
        }
        return text.toString();
    }

    private static void levels(StringBuilder text, String side, List<Answer.Level> levels) {
        for (Answer.Level level : levels) {
            text.append('\n').append(side).append(' ').append(level(level));
        }
    }

    private static String level(Answer.Level level) {
        return level.lots() + "@" + level.priceTicks() + " orders=" + level.orders();
    }

    private static String report(Report report) {
        SymbolTerms terms = report.terms();
        Statistics traded = report.statistics();
        return "symbol " + report.symbolId() + " " + report.name() + " " + name(terms.state())
                + "\nterms step=" + terms.stepTicks() + " band=" + terms.lowestTicks() + "-" + terms.highestTicks()
                + " feed=" + name(terms.feed())
                + "\ntraded trades=" + traded.trades() + " lots=" + traded.tradedLots() + " first="
                + traded.firstTicks() + " last=" + traded.lastTicks() + " high=" + traded.highTicks() + " low="
                + traded.lowTicks()
                + "\nbids orders=" + report.bids() + " best " + level(report.bestBid())
                + "\nasks orders=" + report.asks() + " best " + level(report.bestAsk())
                + "\nwaiting buys=" + unlessWithheld(report.waitingBuys()) + " sells="
                + unlessWithheld(report.waitingSells());
    }

    private static String key(OrderKey key) {
        return key.clientId() + "/" + key.orderId();
    }

    /** Converts {@code UPPER_SNAKE} to {@code lower-kebab}, independently of the locale. */
    static String name(Enum<?> constant) {
        StringBuilder name = new StringBuilder();
        for (char c : constant.name().toCharArray()) {
            name.append(c == '_' ? '-' : (char) (c + ('a' - 'A')));
        }
        return name.toString();
    }
}
