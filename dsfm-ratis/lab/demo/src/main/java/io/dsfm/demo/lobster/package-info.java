/**
 * Converts LOBSTER files to matching engine commands. A message file lists the events of a NASDAQ order book, and an
 * orderbook file has one row per message that shows the book after it. This package depends on the engine's domain and
 * flow interface, but on no variant. Prices are ticks of a hundredth of a cent, and shares are lots.
 *
 * <h2>Messages</h2>
 *
 * <ul>
 *   <li>Type 1 (new order) becomes a limit order.
 *   <li>Types 2 (partial cancellation) and 3 (deletion) become cancellations.
 *   <li>Type 4 (execution of a visible order) becomes an immediate-or-cancel order on the other side, of the same size,
 *       at the resting order's price. If that is not the best price, the incoming order would match a better one, so
 *       the lots are cancelled instead and the message is counted.
 *   <li>Types 5 (hidden execution), 6 (cross trade) and 7 (halt) do not change the visible book and are skipped.
 * </ul>
 *
 * <p>In a cross, the resting price differs from the message's price. For an order with a known id, the converter
 * remembers the resting price until the file reports the order's end, even if the engine has matched its lots out of
 * turn. For other orders it compares the rows, and looks for a level that lost exactly the message's lots: at the
 * message's price, or else at exactly one other price.
 *
 * <h2>The opening book</h2>
 *
 * The files give no ids for the orders that rest before the first message. The converter derives them from the first
 * row by undoing the first message, and submits one <em>anonymous</em> order per level. The orderbook file must be in
 * the same directory as the message file, and have the same name with the last {@code message} replaced by {@code
 * orderbook}.
 *
 * <p>An anonymous order is <em>doubtful</em>: it stands for several orders that cannot be told apart. A message with an
 * unknown order id applies to the doubtful orders at its price, oldest first. If there are none, the message is skipped
 * and counted. Without an orderbook file, that happens for all orders older than the first message.
 *
 * <h2>Limited depth</h2>
 *
 * A row shows only a fixed number of levels. When a deeper level comes into view, and its size differs from what the
 * converter knows, its orders are replaced by one anonymous order. So after each message, every visible level matches
 * its row as long as the book is uncrossed. Levels that stay in view are never corrected from the rows: they match
 * because the engine produces them. Levels out of view keep their last known state.
 *
 * <p>Orders can change unseen while out of view, so all orders of a level that comes back into view are doubtful, even
 * if their total is unchanged. The same holds for a level where an order traded without time priority: the engine
 * matches the first order instead, so the total is right but the individual orders are not.
 *
 * <h2>Crossed books</h2>
 *
 * While trading is halted, a row can show a bid at or above an ask, which no engine allows. A crossing order is held
 * back while the rows are locked or crossed. Messages about it still apply, and its remainder is submitted when a row
 * is uncrossed again. Until then the book differs from the rows, and those messages are counted. Without an orderbook
 * file, nothing is held back.
 *
 * <p>{@code docs/lobster.md} in this module lists the accepted file dialects.
 */
@NullMarked
package io.dsfm.demo.lobster;

import org.jspecify.annotations.NullMarked;
