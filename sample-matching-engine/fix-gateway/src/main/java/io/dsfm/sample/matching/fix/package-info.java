/**
 * A FIX 4.4 order entry gateway for the matching engine, as an example to copy. It uses QuickFIX/J, DSFM's public client
 * API and the engine's codecs.
 *
 * <p>The gateway is itself a small state machine. Everything that happens to it is an {@link
 * io.dsfm.sample.matching.fix.Entry} in one journal, and its state is a deterministic function of those entries. The
 * journal is also QuickFIX/J's message store, so no two files can disagree after a crash.
 *
 * <pre>{@code
 * trader --> FixAdapter --Received--> +---------+ --commands--> GroupLink --> group
 *                                     | Journal |                               |
 * trader <-- FixSession <--reports--- +---------+ <--Results--- GroupLink <-----+
 * }</pre>
 *
 * <ul>
 *   <li>One entry stores a request and consumes its FIX sequence number. After a crash, either the gateway has the request
 *       or the trader resends it.
 *   <li>One entry stores the engine's events, the stream's position and thereby the reports that follow from them.
 *   <li>One entry gives a report its FIX sequence number, and takes it off the list of unsent reports.
 *   <li>A restart fences the old process and reads the stream to its end. A command that is then still unanswered was never
 *       executed, so it is submitted again. This needs neither idempotency keys nor the old session.
 * </ul>
 *
 * <p>Start reading at {@code Trader}, which has the rules of order entry.
 */
@NullMarked
package io.dsfm.sample.matching.fix;

import org.jspecify.annotations.NullMarked;
